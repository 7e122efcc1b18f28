package dev.balsa.internal.builder;

import static dev.balsa.testing.OptionModel.fields;
import static dev.balsa.testing.OptionModel.fluentMethods;
import static dev.balsa.testing.OptionModel.read;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Clusters;
import dev.balsa.Machine;
import dev.balsa.Member;
import dev.balsa.MemberBuilder;
import dev.balsa.codec.Codec;
import dev.balsa.internal.backup.Backups;
import dev.balsa.internal.kubernetes.StatefulSet;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.log.directory.Volume;
import dev.balsa.net.Security;
import dev.balsa.net.tls.CertificateNames;
import dev.balsa.net.tls.SelfSignedCa;
import dev.balsa.net.tls.TlsContext;
import dev.balsa.net.tls.TlsSockets;
import dev.balsa.node.Build;
import dev.balsa.node.sessions.SessionCommand;
import dev.balsa.testing.Await;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.OptionModel;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@CampaignPart("models")
class MemberOptionsTest {
  private static final int SEEDS = Effort.choose(2, 2, 500);
  private static final Volume LARGE = new Volume(1L << 40, false);

  /** Too small for the default quota, so that an explicit quota differs from the default. */
  private static final Volume SMALL = new Volume(4L << 30, false);

  enum Start {
    NEW,
    RESTARTED,
    JOINING,
    REJOINING,
    RESTORED
  }

  record Echo() implements Machine<Integer, Integer, Integer> {
    @Override
    public Integer apply(Integer command) {
      return command;
    }

    @Override
    public Integer save() {
      return 0;
    }

    @Override
    public void load(Integer saved) {}
  }

  private final OptionModel<Consumer<MemberBuilder>> model = new OptionModel<>();

  @TempDir Path root;

  /** Adds the options that do not determine which member starts, or how. */
  @BeforeEach
  void addSettings() throws IOException {
    Path ca = root.resolve("ca.crt");
    Path certificate = root.resolve("m.crt");
    Path key = root.resolve("m.key");
    Instant now = Instant.now();
    var authority = SelfSignedCa.create("ca", now.minusSeconds(3600), now.plusSeconds(86_400));
    authority.write(ca);
    authority.issue("m", CertificateNames.member("orders", 1), List.of()).write(root, "m");
    SSLContext context = TlsSockets.context(ca, certificate, key);

    model.add("clusterName", b -> b.clusterName("orders"), "name=orders");
    model.add("listen", b -> b.listen("127.0.0.1:0"), "listen=127.0.0.1:0");
    model.add("insecurePlaintext", b -> b.insecurePlaintext(), "security=UnsafePlaintext");
    model.add(
        "tls",
        b -> b.tls(certificate, key, ca),
        "security=Tls certificate=m.crt key=m.key trusted=ca.crt");
    model.add("sslContext", b -> b.sslContext(context), "security=Tls source=TlsContext");
    model.alternatives("tls", "sslContext");
    model.add(
        "electionTimeout", b -> b.electionTimeout(ofSeconds(2)), "electionTimeoutMillis=2000");
    model.add("heartbeatInterval", b -> b.heartbeatInterval(ofMillis(70)), "heartbeatMillis=70");
    model.add(
        "requestTimeout", b -> b.requestTimeout(ofSeconds(200)), "requestTimeoutMillis=200000");
    model.add("leaseTtl", b -> b.leaseTtl(ofSeconds(301)), "leaseSeconds=301");
    model.add("namespace", b -> b.namespace("shop"), "namespace=shop");
    model.add("quotaBytes", b -> b.quotaBytes(9_000_000), "storeBytesMax=9000000");
    model.add("memoryQuotaBytes", b -> b.memoryQuotaBytes(8_000_000), "memoryQuotaBytes=8000000");
    model.add("storeMemoryBytes", b -> b.storeMemoryBytes(7_000_000), "memoryBytes=7000000");
    model.add("storeCacheBytes", b -> b.storeCacheBytes(6_000_000), "cacheBytes=6000000");
    model.add(
        "maxRequestBytes",
        b -> b.maxRequestBytes(5_000_000),
        "commandBytesMax=5000000 valueBytesMax=5000000"
            + " segmentBytes recordBytesMax messageBytesMax bulkBytesMax");
    model.add("maxTxnOps", b -> b.maxTxnOps(500), "txnOpsMax=500");
    model.add("leaderPriority", b -> b.leaderPriority(3), "priority=3");
    model.add("machine", b -> b.machine(Echo::new), "machines");
  }

  @Test
  void builderOptionsAreIndependent() throws Exception {
    model.add("members", b -> b.members("a:1", "4=b:2"), "members");
    model.add("id", b -> b.id(4), "id=4");
    model.add(
        "statefulSet",
        b -> b.statefulSet("pods", 7, 5),
        "statefulSet serviceDomain=pods port=7 initialMembers=5");
    model.add("directory", b -> b.directory(Path.of("data")), "directory=data");
    model.add("join", b -> b.join(), "joins=true");
    model.add("rejoin", b -> b.rejoin(), "rejoins=true");
    model.add("formWithMajority", b -> b.formWithMajority(), "formsWithMajority=true");

    assertThat(model.names())
        .containsExactlyInAnyOrderElementsOf(fluentMethods(MemberBuilder.class));
    assertThat(new EmbeddedMemberBuilder().config()).isEqualTo(MemberConfig.at("localhost:1"));
    model.check(SEEDS, List.of(build(LARGE), build(SMALL)));
  }

  private static OptionModel.Subject<Consumer<MemberBuilder>> build(Volume volume) {
    return options -> {
      var builder = new EmbeddedMemberBuilder();
      options.forEach(option -> option.accept(builder));
      Map<String, String> fields = fields("config", builder.config(volume));
      fields.putAll(fields("id", read(builder, "id")));
      fields.putAll(fields("formsWithMajority", read(builder, "formsWithMajority")));
      fields.putAll(fields("statefulSet", read(builder, "statefulSet")));
      return fields;
    };
  }

  @Test
  void copiesOfTheConfigurationAreIndependent() throws Exception {
    var copies = new OptionModel<UnaryOperator<MemberConfig>>();
    var tls = new TlsContext(SSLContext.getDefault());
    MemberSettings settings = MemberSettings.DEFAULT.withLeaseSeconds(7);
    copies.add("members", c -> c.members(List.of(Member.of(2, "b:2"))), "members");
    copies.add("name", c -> c.name("orders"), "name=orders");
    copies.add("directory", c -> c.directory(Path.of("data")), "directory=data");
    copies.add("listen", c -> c.listen("c:3"), "listen=c:3");
    copies.add("settings", c -> c.settings(settings), "leaseSeconds=7");
    copies.add("observer", c -> c.observer(event -> {}), "observers");
    copies.add("observing", c -> c.observing(log -> event -> {}), "observers");
    copies.alternatives("observer", "observing");
    copies.add("netListener", c -> c.netListener(event -> {}), "listener");
    copies.add("tls", c -> c.tls(tls), "security=Tls");
    copies.add("security", c -> c.security(new Security.Tls(tls)), "security=Tls");
    copies.add("unsafeWithoutTls", MemberConfig::unsafeWithoutTls, "security=UnsafePlaintext");
    copies.alternatives("tls", "security", "unsafeWithoutTls");
    copies.add("joining", MemberConfig::joining, "joins=true");
    copies.add("addedAs", c -> c.addedAs(9), "addedId=9");
    copies.add("rejoining", MemberConfig::rejoining, "rejoins=true");
    copies.add("formingWithAll", MemberConfig::formingWithAll, "formsWithAll=true");
    copies.add("machine", c -> c.machine(Echo::new), "machines");
    copies.add("build", c -> c.build(new Build("9.9", 1)), "build version=9.9");
    copies.add("aliases", c -> c.aliases(List.of(5L)), "aliases=[5]");
    copies.add("namespace", c -> c.namespace("shop"), "namespace=shop");

    assertThat(copies.names())
        .containsExactlyInAnyOrderElementsOf(fluentMethods(MemberConfig.class));
    copies.check(
        SEEDS,
        List.of(options -> {
          MemberConfig config = MemberConfig.at("a:1");
          for (UnaryOperator<MemberConfig> option : options) {
            config = option.apply(config);
          }
          return fields("config", config);
        }));
  }

  @Test
  void initialAndLaterPodsKeepTheOptions() throws Exception {
    var set = new StatefulSet("pods", 2380, 3);
    model.check(SEEDS, List.of(build(LARGE), pod(set, "a-0"), pod(set, "a-3")));
  }

  private static OptionModel.Subject<Consumer<MemberBuilder>> pod(StatefulSet set, String host) {
    return options -> {
      var builder = new EmbeddedMemberBuilder();
      options.forEach(option -> option.accept(builder));
      return fields("config", set.config(builder.config(), set.pod(host)));
    };
  }

  @SystemTest
  @ParameterizedTest
  @EnumSource
  void everyStartPassesTheOptionsToTheComponents(Start start) throws Exception {
    for (List<Consumer<MemberBuilder>> options : model.sequences(Effort.choose(1, 1, 10))) {
      Path directory = Files.createTempDirectory(root, "member").resolve("data");
      var builder = (EmbeddedMemberBuilder) Clusters.builder();
      builder.clusterName("orders").id(1).directory(directory);
      prepare(start, builder, directory);
      options.forEach(option -> option.accept(builder));
      MemberConfig config = builder.config(Volume.of(directory));
      MemberSettings settings = config.memberSettings();

      try (var member = (EmbeddedMember) builder.start()) {
        assertThat(member.startedBlank())
            .isEqualTo(start != Start.RESTARTED && start != Start.RESTORED);
        assertThat(read(member, "cluster")).isEqualTo(config);
        assertThat(read(member, "namespace")).isEqualTo(config.part().namespace());
        assertThat(read(member, "recipes.lease.ttlSeconds")).isEqualTo(settings.leaseSeconds());
        int payloadBytes = settings.store().commandBytesMax() - SessionCommand.OVERHEAD_BYTES;
        assertThat(read(member, "backend.limits"))
            .isEqualTo(settings.store().withCommandBytesMax(payloadBytes));
        assertThat(read(member, "member.machines.types").toString().contains("Echo"))
            .isEqualTo(!config.part().machines().isEmpty());
        assertThat(member.raftNode().settings())
            .extracting("consensus", "limits", "snapshots", "scrub")
            .containsExactly(
                settings.consensus(), settings.node(), settings.snapshots(), settings.scrub());
        assertThat(read(member, "member.transport.settings"))
            .extracting("limits", "security", "cluster", "bind.port")
            .containsExactly(
                settings.net(),
                config.network().security(),
                "orders",
                config.network().listen() == null ? config.member(1).port() : 0);
        assertThat(read(member, "member.log.settings"))
            .usingRecursiveComparison()
            .ignoringFields("owner")
            .isEqualTo(settings.log());
        assertThat(read(member, "member.store.tables.settings"))
            .extracting("memoryBytes", "cache.capacityBytes")
            .containsExactly(settings.memory().memoryBytes(), settings.memory().cacheBytes());
      }
    }
  }

  @Test
  @SystemTest
  void maxRequestBytesAdmitsOneValueOfAlmostThatSize() {
    byte[] value = new byte[4_900_000];
    MemberBuilder builder = Clusters.builder().members(Clusters.addresses(1).getFirst());
    try (var member = builder.directory(root.resolve("data")).maxRequestBytes(5_000_000).start()) {
      var map = member.map("m", Codec.utf8(), Codec.bytes());
      map.put("key", value);
      assertThat(map.get("key")).isEqualTo(value);
      map.put("key", value);
      map.remove("key");
    }
  }

  /** Leaves the directory as an earlier run with the default options would. */
  private static void prepare(Start start, EmbeddedMemberBuilder builder, Path directory)
      throws Exception {
    boolean hasPeer = start == Start.JOINING || start == Start.REJOINING;
    builder.members(Clusters.addresses(hasPeer ? 2 : 1).toArray(String[]::new));
    switch (start) {
      case NEW -> {}
      case JOINING -> builder.join();
      case REJOINING -> {
        builder.start().close();
        Files.delete(directory.resolve("identity.a"));
        Files.delete(directory.resolve("identity.b"));
        builder.rejoin();
      }
      case RESTARTED, RESTORED -> {
        Path backup = directory.resolveSibling("backup");
        Path earlier = start == Start.RESTORED ? directory.resolveSibling("former") : directory;
        try (EmbeddedMember member = builder.config().directory(earlier).start(1)) {
          assertThat(member.waitUntilReady(Await.TIMEOUT)).isTrue();
          member.backUp(backup);
        }
        if (start == Start.RESTORED) {
          Backups.restore(backup, builder.config(), 1);
        }
      }
    }
  }
}
