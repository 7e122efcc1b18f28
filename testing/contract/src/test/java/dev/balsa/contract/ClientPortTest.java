package dev.balsa.contract;

import static dev.balsa.contract.Deployment.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.core.Bytes;
import dev.balsa.etcd.auth.Permission;
import dev.balsa.etcd.client.ClientSettings;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.AuthRoleAddRequest;
import dev.balsa.etcd.rpc.AuthRoleGrantPermissionRequest;
import dev.balsa.etcd.rpc.AuthUserAddRequest;
import dev.balsa.etcd.rpc.AuthUserGrantRoleRequest;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.RejectedException.Reason;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.net.tls.SelfSignedCa;
import dev.balsa.recipes.Delivery;
import dev.balsa.server.ClientPort;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the contracts on clients of an embedded member. */
@SystemTest
class ClientPortTest extends ContractSuite {
  private List<BalsaMember> members = List.of();

  @Override
  List<InetSocketAddress> start(Path directory) {
    members = startMembers(1, directory);
    return List.of(openPort(members.getFirst()));
  }

  @Override
  public boolean has(Feature feature) {
    return true;
  }

  @Test
  void memberSeesCommandsAndWritesOfClient() {
    BalsaMember member = members.getFirst();
    long balance = first().machine("Ledger", Long.class, Long.class).apply(7L);
    assertThat(member.machine(Ledger.class).read(Ledger::save)).isEqualTo(balance);
    String name = Deployment.newName();
    first().counter(name).add(3);
    assertThat(member.counter(name).get()).isEqualTo(3);
  }

  @Test
  void userNeedsOnlyPermissionsOnItsOwnKeys(@TempDir Path directory) throws Exception {
    InetSocketAddress port = openPort(startMembers(1, directory).getFirst());
    enableAuthentication(
        port, "/lease/", "/counter/a", "/queue/a/", "/taken/a/", "/lock/a/", "/machine/Ledger");
    try (Balsa ann = client(List.of(port)).credentials("ann", "secret").connect()) {
      assertThat(ann.counter("a").add(1)).isEqualTo(1);
      assertRejected(Reason.PERMISSION_DENIED, () -> ann.counter("b").add(1));
      assertRejected(Reason.PERMISSION_DENIED, () -> ann.counter("b").get());
      assertRejected(Reason.PERMISSION_DENIED, () -> ann.lock("b").acquire());
      assertRejected(Reason.PERMISSION_DENIED, () -> ann.queue("b", Long.class).take());
      assertRejected(
          Reason.PERMISSION_DENIED, () -> ann.machine("Other", Long.class, Long.class).apply(1L));
      assertThat(ann.machine("Ledger", Long.class, Long.class).apply(2L)).isEqualTo(2);
      ann.queue("a", Long.class).put(3L);
      try (var _ = ann.lock("a").acquire();
          Delivery<Long> delivery = ann.queue("a", Long.class).receive()) {
        assertThat(ann.lock("a").tryAcquire(BRIEFLY)).isNull();
        assertThat(delivery.value()).isEqualTo(3);
        delivery.done();
      }
    }
  }

  /** Adds the user ann, who may read and write the keys with the given prefixes. */
  private static void enableAuthentication(InetSocketAddress port, String... prefixes) {
    try (var operator =
        new EtcdClient(port, ClientSettings.DEFAULT.withRequestTimeout(Await.TIMEOUT))) {
      BiConsumer<String, Message.Builder> auth =
          (method, request) ->
              operator.call(
                  Rpc.write("etcdserverpb.Auth/" + method, Empty.getDefaultInstance()),
                  request.build());
      for (String name : List.of("root", "ann")) {
        auth.accept("UserAdd", AuthUserAddRequest.newBuilder().setName(name).setPassword("secret"));
        auth.accept("RoleAdd", AuthRoleAddRequest.newBuilder().setName(name));
        auth.accept(
            "UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name));
      }
      for (String prefix : prefixes) {
        Permission.Builder range =
            Permission.newBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(ByteString.copyFromUtf8(prefix))
                .setRangeEnd(ByteString.copyFrom(KeyRange.prefixEnd(Bytes.utf8(prefix)).toArray()));
        auth.accept(
            "RoleGrantPermission",
            AuthRoleGrantPermissionRequest.newBuilder().setName("ann").setPerm(range));
      }
      auth.accept("AuthEnable", Empty.newBuilder());
    }
  }

  @Test
  void insecurePortListensOnAnyAddress() {
    try (var port = ClientPort.openInsecurePlaintext(members.getFirst(), new InetSocketAddress(0));
        Balsa client = client(List.of(port.address())).connect()) {
      assertThat(port.address().getAddress().isAnyLocalAddress()).isTrue();
      assertThat(client.counter(Deployment.newName()).add(1)).isEqualTo(1);
    }
  }

  @Test
  void tlsPortRequiresCertificateAndTakesUserFromIt(@TempDir Path directory) throws Exception {
    Instant now = Instant.now();
    var authority = SelfSignedCa.create("test", now.minusSeconds(3600), now.plusSeconds(3600));
    Path ca = directory.resolve("ca.crt");
    authority.write(ca);
    for (String name : List.of("port", "ann")) {
      authority.issue(name, "", List.of("127.0.0.1")).write(directory, name);
    }
    BalsaMember member = startMembers(1, directory).getFirst();
    enableAuthentication(openPort(member), "/lease/", "/machine/Ledger");
    Path certificate = directory.resolve("port.crt");
    var anyPort = new InetSocketAddress(0);
    assertThatExceptionOfType(UncheckedIOException.class)
        .isThrownBy(() ->
            ClientPort.openTls(member, anyPort, certificate, directory.resolve("missing.key"), ca));

    try (var port =
            ClientPort.openTls(member, anyPort, certificate, directory.resolve("port.key"), ca);
        Balsa ann =
            client(List.of(port.address()))
                .tls(directory.resolve("ann.crt"), directory.resolve("ann.key"), ca)
                .connect()) {
      assertThat(ann.machine("Ledger", Long.class, Long.class).apply(2L)).isEqualTo(2);
      assertRejected(Reason.PERMISSION_DENIED, () -> ann.counter("b").add(1));
      var withoutCertificate =
          client(List.of(port.address()))
              .tls(ca)
              .credentials("root", "secret")
              .requestTimeout(Duration.ofSeconds(1));
      assertThatExceptionOfType(BalsaStartException.class).isThrownBy(withoutCertificate::connect);
    }
  }

  @Test
  void plaintextPortMustBeOnLoopback() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ClientPort.open(members.getFirst(), new InetSocketAddress(0)));
  }

  @Test
  void closedMemberIsRejected(@TempDir Path directory) {
    BalsaMember member = startMembers(1, directory).getFirst();
    member.close();
    assertThatIllegalStateException().isThrownBy(() -> openPort(member));
  }
}
