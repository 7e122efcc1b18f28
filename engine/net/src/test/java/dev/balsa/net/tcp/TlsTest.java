package dev.balsa.net.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.net.InsecureListenException;
import dev.balsa.net.NetEvent.Direction;
import dev.balsa.net.NetLimits;
import dev.balsa.net.NetSettings;
import dev.balsa.net.PeerConnectionStatus;
import dev.balsa.net.Security;
import dev.balsa.net.TestCa;
import dev.balsa.net.tls.CertificateFilesException;
import dev.balsa.net.tls.CertificateNames;
import dev.balsa.net.tls.SelfSignedCa;
import dev.balsa.net.tls.TlsFiles;
import dev.balsa.node.admission.RejectionReason;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests mutual TLS between members, and that both sides report why a certificate is rejected. */
@SystemTest
class TlsTest {
  private final Members members = new Members(3);
  @TempDir Path directory;
  private TestCa ca;

  @BeforeEach
  void makeCa() {
    ca = new TestCa(directory);
  }

  private NetSettings settings(long member, TlsFiles files) {
    return members.settings(member, files, TestCa.CLUSTER);
  }

  private static TlsFiles revoking(TlsFiles files, Path revoked) {
    return new TlsFiles(files.certificate(), files.key(), files.trusted(), revoked, false);
  }

  private Node node(long member, TlsFiles files) {
    return new Node(settings(member, files)).start();
  }

  @Test
  void membersExchangeMessagesOverTls() {
    try (Node one = node(1, ca.member(1));
        Node two = node(2, ca.member(2))) {
      one.awaitConnected(2);
      two.awaitConnected(1);
      one.send(2, Members.heartbeat(1, 2, 1));
      one.send(2, Members.bulk(1, 2, 2, 3_000_000));
      two.send(1, Members.heartbeat(2, 1, 3));
      two.awaitMessages(2);
      one.awaitMessages(1);
      assertThat(two.messages())
          .containsExactlyInAnyOrder(Members.heartbeat(1, 2, 1), Members.bulk(1, 2, 2, 3_000_000));
      one.await("a ping response", node -> node.link(2).roundTripMicros() >= 0);
    }
  }

  @Test
  void startFailsWithAnotherMembersCertificate() {
    NetSettings asTwo = members.settings(2, ca.member(3), TestCa.CLUSTER);
    assertThatThrownBy(() -> new Node(asTwo).start())
        .isInstanceOf(UncheckedIOException.class)
        .hasMessageContaining("is issued for [balsa://my%20lab/member/3]")
        .hasMessageContaining(
            "this member's certificate must be issued for balsa://my%20lab/member/2");
  }

  /** The peer has a valid certificate, but for a member of another cluster. */
  @Test
  void certificateMustMatchHandshakeIdentity() {
    SelfSignedCa.Issued both =
        ca.selfSigned().issue("2", "balsa://other/member/2", List.of("localhost"));
    TlsFiles files = ca.files(both);
    NetSettings otherCluster = members.settings(2, files, "other");
    try (Node one = node(1, ca.member(1));
        Node two = new Node(otherCluster).start()) {
      String text =
          "expected a certificate for balsa://my%20lab/member/2, got "
              + "[balsa://other/member/2]; issue a certificate for member 2 of cluster my lab";
      assertThat(
              one.awaitRejection(Direction.INBOUND, false, RejectionReason.WRONG_CERTIFICATE)
                  .text())
          .isEqualTo(text);
      assertThat(
              two.awaitRejection(Direction.OUTBOUND, true, RejectionReason.WRONG_CERTIFICATE)
                  .text())
          .isEqualTo(text);
      assertThat(
              one.awaitRejection(Direction.OUTBOUND, true, RejectionReason.WRONG_CERTIFICATE)
                  .text())
          .contains("expected a certificate for balsa://other/member/1");
      assertThat(one.transport().isConnected(2)).isFalse();
    }
  }

  @Test
  void rejectsUntrustedCa() throws IOException {
    Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
    TestCa other = new TestCa(elsewhere);
    TlsFiles foreign = other.member(2);
    TlsFiles files = TlsFiles.of(foreign.certificate(), foreign.key(), ca.file("ca.crt"));
    try (Node one = node(1, ca.member(1));
        Node two = node(2, files)) {
      assertThat(one.awaitRejection(Direction.INBOUND, false, RejectionReason.NOT_TRUSTED).text())
          .isEqualTo(
              "the remote certificate is not signed by a trusted CA; compare the "
                  + "trusted CA files");
      assertThat(one.awaitRejection(Direction.OUTBOUND, false, RejectionReason.NOT_TRUSTED).text())
          .contains("is not signed by a trusted CA");
      assertThat(two.awaitRejection(Direction.INBOUND, false, RejectionReason.NOT_TRUSTED).text())
          .startsWith("the remote side rejected the local certificate or TLS settings (");
      assertThat(one.transport().isConnected(2)).isFalse();
    }
  }

  @Test
  void expiredCertificateFailsStartButKeepsConnections() {
    TlsFiles good = ca.member(2);
    String name = good.certificate().getFileName().toString().replace(".crt", "");
    try (Node one = node(1, ca.member(1));
        Node two = node(2, good)) {
      one.awaitConnected(2);
      two.awaitConnected(1);
      SelfSignedCa.Issued expired = ca.expired(2);
      ca.replace(name, expired);
      two.transport().peers(Map.of(1L, members.address(1)));
      assertThat(two.link(1).state()).isEqualTo(PeerConnectionStatus.State.CONNECTED);
    }
    assertThatThrownBy(() -> node(2, good))
        .hasCauseInstanceOf(CertificateFilesException.class)
        .hasMessageContaining("; renew it or check the clock");
  }

  @Test
  void bothSidesReportTlsMismatch() {
    try (Node one = node(1, ca.member(1));
        Node two = members.node(2).start()) {
      assertThat(one.awaitRejection(Direction.INBOUND, false, RejectionReason.NOT_TRUSTED).text())
          .isEqualTo("the remote side does not use TLS; enable TLS on both sides or on neither");
      assertThat(two.awaitRejection(Direction.INBOUND, false, RejectionReason.MALFORMED).text())
          .isEqualTo(
              "the remote side uses TLS, but this member does not; enable TLS on all "
                  + "members or on none");
      assertThat(one.transport().isConnected(2)).isFalse();
    }
  }

  @Test
  void reloadsCertificatesWithoutDisconnecting() {
    TlsFiles files = ca.member(2);
    String name = files.certificate().getFileName().toString().replace(".crt", "");
    try (Node one = node(1, ca.member(1));
        Node two = node(2, files)) {
      one.awaitConnected(2);
      two.awaitConnected(1);
      SelfSignedCa.Issued renewed = ca.issue(2);
      ca.replace(name, renewed);
      try (Node three = node(3, ca.member(3))) {
        three.awaitConnected(2);
        two.awaitEvent(
            "certificates loaded loaded new certificates; the local certificate is valid until");
        two.awaitConnected(3);
      }
      one.send(2, Members.heartbeat(1, 2, 1));
      two.awaitMessages(1);
      assertThat(one.count("disconnected 2")).isZero();
      assertThat(two.count("disconnected 1")).isZero();
    }
  }

  @Test
  void failedReloadKeepsOldCertificatesAndIsReportedOnce() throws IOException {
    TlsFiles files = ca.member(2);
    try (Node two = node(2, files)) {
      replace(files.key(), "nonsense");
      try (Node one = node(1, ca.member(1))) {
        one.awaitConnected(2);
        two.awaitConnected(1);
      }
      try (Node three = node(3, ca.member(3))) {
        three.awaitConnected(2);
        two.awaitConnected(3);
      }
      assertThat(two.events().stream().filter(event -> event.startsWith("certificates")))
          .containsExactly(
              "certificates kept "
                  + files.key()
                  + " contains no private key; expected PEM with BEGIN PRIVATE KEY; the "
                  + "previous certificates remain in use");
    }
  }

  @Test
  void rejectsRevokedCertificate() throws IOException {
    SelfSignedCa.Issued stolen = ca.issue(2);
    Instant now = Instant.now();
    Path list = ca.file("revoked.pem");
    Files.writeString(
        list, ca.selfSigned().revoke(List.of(), now.minusSeconds(60), now.plusSeconds(3600)));
    try (Node one = node(1, revoking(ca.member(1), list))) {
      try (Node two = node(2, ca.files(stolen))) {
        two.awaitConnected(1);
        one.awaitConnected(2);
      }
      replace(
          list,
          ca.selfSigned()
              .revoke(List.of(stolen.certificate()), now.minusSeconds(30), now.plusSeconds(3600)));
      try (Node two = node(2, ca.files(stolen))) {
        assertThat(one.awaitRejection(Direction.INBOUND, false, RejectionReason.NOT_TRUSTED).text())
            .contains("was revoked");
        assertThat(
                one.awaitRejection(Direction.OUTBOUND, false, RejectionReason.NOT_TRUSTED).text())
            .contains("was revoked");
        assertThat(two.transport().isConnected(1)).isFalse();
      }
      try (Node two = node(2, ca.member(2))) {
        two.awaitConnected(1);
        one.awaitConnected(2);
      }
    }
  }

  @Test
  void failedTlsHandshakeReleasesPendingSlot() throws IOException {
    NetSettings few =
        settings(1, ca.member(1)).withLimits(Members.quick(new NetLimits.Handshakes(2, 2)));
    try (Node one = new Node(few).start();
        RawPeer first = RawPeer.dial(members.address(1));
        RawPeer second = RawPeer.dial(members.address(1));
        RawPeer third = RawPeer.dial(members.address(1))) {
      one.awaitRejection(Direction.INBOUND, false, RejectionReason.TOO_MANY);
      first.awaitEnd();
      second.sendBytes(new byte[100]);
      one.awaitRejection(Direction.INBOUND, false, RejectionReason.NOT_TRUSTED);
      second.awaitEnd();
      try (Node two = node(2, ca.member(2))) {
        two.awaitConnected(1);
      }
      assertThat(third).isNotNull();
    }
  }

  @Test
  void rejectsInvalidFilesAtStartup() throws IOException {
    TlsFiles good = ca.member(1);
    TlsFiles other = ca.member(1);
    rejected(TlsFiles.of(ca.file("none"), good.key(), ca.file("ca.crt")), ": no such file");
    rejected(
        TlsFiles.of(good.certificate(), other.key(), ca.file("ca.crt")),
        other.key() + " does not match the certificate " + good.certificate());
    rejected(
        TlsFiles.of(good.key(), good.key(), ca.file("ca.crt")),
        good.key() + " contains no certificate");
    rejected(
        TlsFiles.of(good.certificate(), good.certificate(), ca.file("ca.crt")),
        good.certificate() + " contains no private key");
    rejected(
        TlsFiles.of(good.certificate(), good.key(), good.key()),
        good.key() + " contains no certificate");
    rejected(
        revoking(good, good.certificate()), good.certificate() + " contains no revocation list");
    Path old = ca.file("old.key");
    Files.writeString(
        old, "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n");
    rejected(
        TlsFiles.of(good.certificate(), old, ca.file("ca.crt")), "openssl pkcs8 -topk8 -nocrypt");
    Path huge = ca.file("huge");
    Files.write(huge, new byte[TlsFiles.FILE_BYTES_MAX + 1]);
    rejected(
        TlsFiles.of(huge, good.key(), ca.file("ca.crt")), huge + " is larger than 1048576 bytes");
  }

  private void rejected(TlsFiles files, String text) {
    assertThatThrownBy(() -> node(1, files))
        .isInstanceOf(UncheckedIOException.class)
        .hasCauseInstanceOf(CertificateFilesException.class)
        .hasMessageContaining(text);
  }

  @Test
  void keyFilesAreOwnerOnly() throws IOException {
    TlsFiles files = ca.member(1);
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(files.key())))
          .isEqualTo("rw-------");
    }
    assertThat(Files.readString(files.key())).startsWith("-----BEGIN PRIVATE KEY-----\n");
    assertThat(CertificateNames.member("a/b*c", 7)).isEqualTo("balsa://a%2Fb%2Ac/member/7");
  }

  @Test
  void nonLoopbackAddressRequiresTlsOrUnsafePlaintext() {
    InetSocketAddress everywhere = new InetSocketAddress(0);
    assertThatThrownBy(() -> NetSettings.of(Members.identity(1, 1), everywhere, Map.of()))
        .isInstanceOf(InsecureListenException.class)
        .hasMessageContaining("cannot listen for peers on 0.0.0.0:0");
    NetSettings unsafe =
        NetSettings.of(
            Members.identity(1, 1), everywhere, Map.of(), new Security.UnsafePlaintext(), "c");
    try (Node node = new Node(unsafe).start()) {
      assertThat(node.transport().boundAddress().getPort()).isPositive();
    }
    Security tls = new Security.Tls(ca.member(1));
    try (Node node =
        new Node(NetSettings.of(Members.identity(1, 1), everywhere, Map.of(), tls, TestCa.CLUSTER))
            .start()) {
      assertThat(node.transport().boundAddress().getPort()).isPositive();
    }
    InetSocketAddress here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Node node = new Node(NetSettings.of(Members.identity(1, 1), here, Map.of())).start()) {
      assertThat(node.transport().boundAddress().getPort()).isPositive();
    }
    TlsFiles oneSided = new TlsFiles(directory, directory, null, null, false);
    assertThatThrownBy(() -> members.settings(1, oneSided, "c"))
        .hasMessageContaining("specify a trusted CA file");
    assertThatThrownBy(() -> members.settings(1, ca.member(1), ""))
        .hasMessageContaining("requires the cluster name");
    assertThatThrownBy(() -> new TlsFiles(directory, directory, null, directory, false))
        .hasMessageContaining("requires the CA that issued it");
  }

  @Test
  void selfSignedCaSupportsDatesAfter2050() {
    Instant far = Instant.parse("2060-01-02T03:04:05Z");
    SelfSignedCa old = SelfSignedCa.create("old", Instant.now().minus(Duration.ofDays(1)), far);
    assertThat(old.certificate().getNotAfter().toInstant()).isEqualTo(far);
    assertThat(old.issue("a", "", List.of("localhost", "127.0.0.1", "::1")).certificate())
        .satisfies(issued -> assertThat(issued.getExtendedKeyUsage()).hasSize(2))
        .satisfies(issued -> assertThat(issued.getSubjectAlternativeNames()).hasSize(3));
  }

  /** Replaces a file atomically, because a running member may read it at any time. */
  private static void replace(Path file, String content) throws IOException {
    Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".next"), content);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
