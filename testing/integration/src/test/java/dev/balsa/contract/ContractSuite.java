package dev.balsa.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.ClientBuilder;
import dev.balsa.MemberBuilder;
import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.etcd.auth.Permission;
import dev.balsa.etcd.client.ClientSettings;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.AuthRoleAddRequest;
import dev.balsa.etcd.rpc.AuthRoleGrantPermissionRequest;
import dev.balsa.etcd.rpc.AuthUserAddRequest;
import dev.balsa.etcd.rpc.AuthUserGrantRoleRequest;
import dev.balsa.etcd.rpc.CompactionRequest;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.LocalMember;
import dev.balsa.faults.MemberCommand;
import dev.balsa.internal.builder.EmbeddedMemberBuilder;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.internal.settings.StoreMemory;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.net.tls.CertificateNames;
import dev.balsa.net.tls.SelfSignedCa;
import dev.balsa.net.tls.TlsSockets;
import dev.balsa.node.Build;
import dev.balsa.server.ClientPort;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.Seeds;
import dev.balsa.testing.TestConfiguration;
import dev.balsa.testing.TinyTables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the short part of the contract on one cluster, which a subclass starts. A subclass that
 * implements {@link WholeContract} runs the rest too.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ContractSuite
    implements DataContract,
        TransactionContract,
        LockContract,
        StateContract,
        CallbackContract,
        DecodingContract,
        AsyncContract,
        ThreadsContract {
  static final String PASSWORD = "secret";

  static final ClientSettings OPERATOR =
      ClientSettings.DEFAULT.withRequestTimeout(Await.LONG_TIMEOUT);
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final int MEMBERS_MAX = 3;

  final TestConfiguration configuration;

  private final List<AutoCloseable> resources = new ArrayList<>();
  private final List<LocalCluster> serverClusters = new ArrayList<>();
  private Path directory = Path.of("");
  private List<Balsa> instances = List.of();
  private List<InetSocketAddress> ports = List.of();
  private List<Integer> tlsPorts = List.of();

  /**
   * Each deployment adds another offset to the seed, so that one run has several configurations.
   */
  ContractSuite(int seedOffset) {
    this(TestConfiguration.of(Seeds.FIRST + seedOffset));
  }

  ContractSuite(TestConfiguration configuration) {
    this.configuration = configuration;
  }

  /** Starts a cluster, and returns the addresses of its client ports. */
  abstract List<InetSocketAddress> start() throws Exception;

  /** Returns two instances that use the cluster. */
  List<Balsa> twoInstances() throws Exception {
    // The second client is older than the servers' processes.
    for (LocalCluster cluster : serverClusters) {
      cluster.kill(cluster.ids().stream().mapToLong(Long::longValue).toArray());
    }
    Balsa lazy = closeLater(configuredClient(ports).lazy(true).connect());
    for (LocalCluster cluster : serverClusters) {
      cluster.startAll();
    }
    return List.of(newInstance(), lazy);
  }

  @BeforeAll
  final void startCluster(@TempDir Path temporary) throws Exception {
    directory = temporary;
    if (configuration.tls()) {
      issueCertificates();
    }
    ports = start();
    if (configuration.authentication()) {
      try (EtcdClient operator = operator()) {
        enableAuthentication(operator, "");
      }
    }
    instances = twoInstances();
    for (Balsa instance : instances) {
      assertThat(instance.waitUntilReady(Await.TIMEOUT)).isTrue();
    }
  }

  @AfterAll
  final void stopCluster() throws Exception {
    for (AutoCloseable resource : resources.reversed()) {
      resource.close();
    }
  }

  @Override
  public final TestConfiguration configuration() {
    return configuration;
  }

  @Override
  public final Balsa first() {
    return instances.getFirst();
  }

  @Override
  public final Balsa second() {
    return instances.getLast();
  }

  @Override
  public Balsa newInstance() {
    return closeLater(configuredClient(ports).connect());
  }

  @Override
  public final void compact(long revision) {
    try (EtcdClient operator = operator()) {
      if (configuration.authentication()) {
        operator.login("root", PASSWORD);
      }
      operator.call(Rpc.COMPACT, CompactionRequest.newBuilder().setRevision(revision).build());
    }
    // Watches and reads of an earlier revision are served by a member that may lag. After a
    // linearizable read, that member has applied the compaction.
    instances.forEach(instance -> instance.counter(Deployment.newName()).get());
  }

  private EtcdClient operator() {
    if (!configuration.tls()) {
      return new EtcdClient(ports, OPERATOR);
    }
    try {
      SSLContext tls = TlsSockets.context(file("ca.crt"), file("ann.crt"), file("ann.key"));
      return new EtcdClient(ports, OPERATOR.withTls(tls));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void issueCertificates() throws IOException {
    Instant now = Instant.now();
    var ca = SelfSignedCa.create("test", now.minusSeconds(3600), now.plusSeconds(3600));
    ca.write(file("ca.crt"));
    ca.issue("ann", "", List.of()).write(directory, "ann");
    ca.issue("server", "", List.of("127.0.0.1", "localhost")).write(directory, "server");
    for (int id = 1; id <= MEMBERS_MAX; id++) {
      String uri = CertificateNames.member(MemberConfig.NAME_DEFAULT, id);
      ca.issue("member" + id, uri, List.of()).write(directory, "member" + id);
    }
  }

  final Path file(String name) {
    return directory.resolve(name);
  }

  /**
   * Enables authentication without TLS; see {@link #enableAuthentication(EtcdClient, String...)}.
   */
  static void enableAuthentication(InetSocketAddress port, String... prefixes) {
    try (var operator = new EtcdClient(port, OPERATOR)) {
      enableAuthentication(operator, prefixes);
    }
  }

  /** Adds root and the user ann, who may read and write the keys with the given prefixes. */
  private static void enableAuthentication(EtcdClient operator, String... prefixes) {
    BiConsumer<String, Message.Builder> auth =
        (method, request) ->
            operator.call(
                Rpc.write("etcdserverpb.Auth/" + method, Empty.getDefaultInstance()),
                request.build());
    for (String name : List.of("root", "ann")) {
      auth.accept("UserAdd", AuthUserAddRequest.newBuilder().setName(name).setPassword(PASSWORD));
      auth.accept("RoleAdd", AuthRoleAddRequest.newBuilder().setName(name));
      auth.accept(
          "UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name));
    }
    for (String prefix : prefixes) {
      Permission.Builder range =
          Permission.newBuilder()
              .setPermType(Permission.Type.READWRITE)
              .setKey(ByteString.copyFromUtf8(prefix.isEmpty() ? "\0" : prefix))
              .setRangeEnd(ByteString.copyFrom(KeyRange.prefixEnd(Bytes.utf8(prefix)).toArray()));
      auth.accept(
          "RoleGrantPermission",
          AuthRoleGrantPermissionRequest.newBuilder().setName("ann").setPerm(range));
    }
    auth.accept("AuthEnable", Empty.newBuilder());
  }

  /** Registers a resource to be closed after the last test. */
  final <T extends AutoCloseable> T closeLater(T resource) {
    resources.add(resource);
    return resource;
  }

  /**
   * Starts a cluster of members in this process, each with a {@link Ledger}. They run until the
   * last test has ended, so their files must not be in the temporary directory of one test.
   */
  final List<BalsaMember> startMembers(int size) {
    String[] addresses =
        Ports.reserve(size).stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new);
    List<BalsaMember> members = new ArrayList<>();
    for (int id = 1; id <= size; id++) {
      members.add(
          closeLater(
              builder(id)
                  .members(addresses)
                  .id(id)
                  .directory(directory.resolve(UUID.randomUUID().toString()))
                  .requestTimeout(Await.LONG_TIMEOUT)
                  .machine(Ledger::new)
                  .start()));
    }
    if (configuration.upgraded()) {
      Await.until(
          "all members are connected",
          () -> members.stream().allMatch(each -> each.status().versions().size() == size));
      assertThat(members.getFirst().upgrade()).isEqualTo(ClusterLevel.TEST);
    }
    return members;
  }

  /** Opens a port without TLS. */
  final InetSocketAddress openPort(BalsaMember member) {
    return closeLater(ClientPort.open(member, ANY_PORT)).address();
  }

  /** Opens a port for a {@link #configuredClient}. */
  final InetSocketAddress openConfiguredPort(BalsaMember member) {
    if (!configuration.tls()) {
      return openPort(member);
    }
    return closeLater(
            ClientPort.openTls(
                member, ANY_PORT, file("server.crt"), file("server.key"), file("ca.crt")))
        .address();
  }

  private MemberBuilder builder(int id) {
    // The memory quota is also the budget of a read.
    MemberSettings settings =
        MemberSettings.DEFAULT.withStore(
            MemberSettings.DEFAULT.store().withMemoryQuotaBytes(16 << 20));
    MemberConfig config = MemberConfig.at("localhost:1").settings(settings);
    if (configuration.tables()) {
      var memory = new StoreMemory(0, TinyTables.CACHE_BYTES, TinyTables.SPILL_BYTES);
      config = config.settings(settings.withMemory(memory));
    }
    if (configuration.upgraded()) {
      config = config.build(new Build(Build.current().version(), ClusterLevel.TEST));
    }
    MemberBuilder builder = new EmbeddedMemberBuilder(config);
    return configuration.tls()
        ? builder.tls(file("member" + id + ".crt"), file("member" + id + ".key"), file("ca.crt"))
        : builder;
  }

  /**
   * Starts a cluster of servers in child processes. With TLS, each advertises a second client port,
   * because {@link LocalCluster} uses the first without TLS.
   */
  final LocalCluster startServers(int size, List<String> program, List<String> flags)
      throws Exception {
    tlsPorts = Ports.reserve(size);
    MemberCommand command =
        MemberCommand.etcd(program, flags, configuration.tls() ? this::addTls : (_, _) -> {});
    serverClusters.add(closeLater(LocalCluster.start(size, command, directory)));
    return serverClusters.getLast();
  }

  private void addTls(ProcessBuilder process, LocalMember member) {
    String url = "https://127.0.0.1:" + port(member).getPort();
    process
        .command()
        .replaceAll(word ->
            switch (word.split("=", 2)[0]) {
              case "--listen-client-urls" -> word + "," + url;
              case "--advertise-client-urls" -> "--advertise-client-urls=" + url;
              default -> word.replace("http://", "https://");
            });
    for (String prefix : List.of("--", "--peer-")) {
      process.command().add(prefix + "cert-file=" + file("server.crt"));
      process.command().add(prefix + "key-file=" + file("server.key"));
      process.command().add(prefix + "trusted-ca-file=" + file("ca.crt"));
      process.command().add(prefix + "client-cert-auth");
    }
  }

  /** Returns the port of a server for a {@link #configuredClient}. */
  final InetSocketAddress port(LocalMember member) {
    return configuration.tls()
        ? new InetSocketAddress(
            InetAddress.getLoopbackAddress(), tlsPorts.get((int) member.id() - 1))
        : member.clientAddress();
  }

  final List<InetSocketAddress> ports(LocalCluster cluster) {
    return cluster.members().stream().map(this::port).toList();
  }

  /** Returns a client of the cluster that {@link #start} started, with its TLS and its login. */
  final ClientBuilder configuredClient(List<InetSocketAddress> endpoints) {
    ClientBuilder builder = client(endpoints);
    if (configuration.tls()) {
      builder.tls(file("ann.crt"), file("ann.key"), file("ca.crt"));
    }
    return configuration.authentication() ? builder.credentials("ann", PASSWORD) : builder;
  }

  static ClientBuilder client(List<InetSocketAddress> ports) {
    String[] endpoints =
        ports.stream().map(port -> "127.0.0.1:" + port.getPort()).toArray(String[]::new);
    return Balsa.client(endpoints).requestTimeout(Await.LONG_TIMEOUT);
  }
}
