package dev.balsa.net.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.net.NetEvent.Direction;
import dev.balsa.net.NetLimits;
import dev.balsa.net.NetSettings;
import dev.balsa.net.Security;
import dev.balsa.net.TestCa;
import dev.balsa.net.tls.CertificateFilesException;
import dev.balsa.net.tls.TlsFailure;
import dev.balsa.net.tls.TlsFiles;
import dev.balsa.net.tls.TlsSockets;
import dev.balsa.node.admission.RejectionReason;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests peers with an unsupported TLS version, an expired certificate, or a stalled handshake. */
@SystemTest
class TlsPeersTest {
  private static final String TLS_1_2 = "TLSv1.2";

  private final Members members = new Members(2);
  @TempDir Path directory;
  private TestCa ca;

  @BeforeEach
  void makeCa() {
    ca = new TestCa(directory);
  }

  private NetSettings settings(TlsFiles files) {
    return members.settings(1, files, TestCa.CLUSTER);
  }

  private Node one(TlsFiles files) {
    return new Node(settings(files)).start();
  }

  private Node hasty() {
    return new Node(settings(ca.member(1)).withLimits(Members.quick(Members.handshakeTimeout(100))))
        .start();
  }

  /** Dials a member with a JDK TLS socket. */
  private SSLSocket dial(TlsFiles files) throws IOException, CertificateFilesException {
    InetSocketAddress address = members.address(1);
    return secured(
        (SSLSocket)
            TlsSockets.context(ca.file("ca.crt"), files.certificate(), files.key())
                .getSocketFactory()
                .createSocket(address.getAddress(), address.getPort()));
  }

  /** Accepts a member's connection with a JDK TLS socket. */
  private SSLSocket accept(ServerSocket server, TlsFiles files)
      throws IOException, CertificateFilesException {
    Socket plain = server.accept();
    SSLSocket socket =
        (SSLSocket)
            TlsSockets.context(ca.file("ca.crt"), files.certificate(), files.key())
                .getSocketFactory()
                .createSocket(plain, "member", plain.getPort(), true);
    socket.setUseClientMode(false);
    return secured(socket);
  }

  private static SSLSocket secured(SSLSocket socket) throws IOException {
    socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
    return socket;
  }

  private static TlsFiles allowing12(TlsFiles files) {
    return new TlsFiles(files.certificate(), files.key(), files.trusted(), null, true);
  }

  private static void only12(SSLSocket socket) {
    socket.setEnabledProtocols(new String[] {TLS_1_2});
  }

  /** With TLS 1.3, the client's handshake completes before its certificate is verified. */
  private static void handshakeAndRead(SSLSocket socket) throws IOException {
    socket.startHandshake();
    assertThat(socket.getInputStream().read()).isNegative();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void optionalTlsReachesEitherKindOfPeer(boolean isTls) throws IOException {
    Security optional = new Security.OptionalTls(ca.member(1));
    try (Node one = new Node(members.settings(1, optional, TestCa.CLUSTER)).start();
        Node two =
            new Node(
                    isTls ? members.settings(2, ca.member(2), TestCa.CLUSTER) : members.settings(2))
                .start()) {
      one.awaitConnected(2);
      two.awaitConnected(1);
      InetSocketAddress to = members.address(2);
      PeerCalls calls = new PeerCalls(optional, 1);
      Bytes id =
          calls.call(to.getHostString(), to.getPort(), PeerCalls.BOOTSTRAP_ID, Await.LONG_MILLIS);
      assertThat(id.length()).isEqualTo(Long.BYTES);
    }
  }

  @Test
  void callerWithoutCertificateCanOnlyConfirmTheOrigin() throws IOException {
    try (Node one = one(ca.member(1))) {
      String host = members.address(1).getHostString();
      int port = members.address(1).getPort();
      int millis = Await.LONG_MILLIS;
      Bytes reply =
          new PeerCalls(new Security.Tls(ca.member(2)), 2)
              .call(host, port, PeerCalls.BOOTSTRAP_ID, millis);
      long id = ByteBuffer.wrap(reply.toArray()).getLong();
      PeerCalls stranger = new PeerCalls(new Security.LoopbackOnly(), 0);
      for (int bit = 0; bit < Long.SIZE; bit += 9) {
        long other = id ^ (1L << bit);
        assertThat(stranger.hasOrigin(host, port, other, millis))
            .as("bit %s", bit)
            .isEqualTo(Bootstrap.haveSameOrigin(id, other));
      }
      assertThatThrownBy(() -> stranger.call(host, port, PeerCalls.BOOTSTRAP_ID, millis))
          .isInstanceOf(IOException.class);
      one.awaitRejection(Direction.INBOUND, false, RejectionReason.NOT_TRUSTED);
    }
  }

  @Test
  void rejectsInboundTls12() throws Exception {
    try (Node one = one(ca.member(1));
        SSLSocket old = dial(ca.member(2))) {
      only12(old);
      assertThatThrownBy(old::startHandshake)
          .isInstanceOf(SSLHandshakeException.class)
          .hasMessageContaining("protocol_version");
      assertThat(one.awaitRejection(Direction.INBOUND, false, RejectionReason.NOT_TRUSTED).text())
          .startsWith("no common TLS version (")
          .contains(TLS_1_2)
          .endsWith("TLS 1.3 is required unless 1.2 is enabled with --tls-min-version");
    }
  }

  @Test
  void rejectsOutboundTls12() throws Exception {
    try (ServerSocket server = RawPeer.listen(members.address(2));
        Node one = one(ca.member(1));
        SSLSocket old = accept(server, ca.member(2))) {
      only12(old);
      assertThatThrownBy(old::startHandshake).isInstanceOf(SSLException.class);
      assertThat(one.awaitRejection(Direction.OUTBOUND, false, RejectionReason.NOT_TRUSTED).text())
          .startsWith("no common TLS version (");
    }
  }

  @Test
  void acceptsBothVersionsIfTls12IsAllowed() throws Exception {
    try (Node one = one(allowing12(ca.member(1)));
        SSLSocket old = dial(ca.member(2));
        SSLSocket now = dial(ca.member(2))) {
      only12(old);
      old.startHandshake();
      assertThat(old.getSession().getProtocol()).isEqualTo(TLS_1_2);
      now.startHandshake();
      assertThat(now.getSession().getProtocol()).isEqualTo("TLSv1.3");
      assertThat(one.count("refused")).isZero();
    }
  }

  @Test
  void rejectsExpiredClientCertificate() throws Exception {
    try (Node one = one(ca.member(1));
        SSLSocket late = dial(ca.files(ca.expired(2)))) {
      assertThatThrownBy(() -> handshakeAndRead(late)).isInstanceOf(IOException.class);
      assertThat(one.awaitRejection(Direction.INBOUND, false, RejectionReason.NOT_TRUSTED).text())
          .startsWith("the remote certificate has expired (")
          .endsWith("; renew it");
    }
  }

  @Test
  void rejectsExpiredServerCertificate() throws Exception {
    try (ServerSocket server = RawPeer.listen(members.address(2));
        Node one = one(ca.member(1));
        SSLSocket late = accept(server, ca.files(ca.expired(2)))) {
      assertThatThrownBy(() -> handshakeAndRead(late)).isInstanceOf(IOException.class);
      assertThat(one.awaitRejection(Direction.OUTBOUND, false, RejectionReason.NOT_TRUSTED).text())
          .startsWith("the remote certificate has expired (")
          .endsWith("; renew it");
    }
  }

  @Test
  void remoteAlertReportsExpiredLocalCertificate() {
    SSLException rejected = new SSLHandshakeException("Received fatal alert: certificate_unknown");
    assertThat(TlsFailure.text(rejected, ca.expired(2).certificate()))
        .startsWith("the remote side rejected the local certificate, which is valid only from ")
        .endsWith("; renew it or check the clock");
    assertThat(TlsFailure.text(rejected, ca.issue(2).certificate()))
        .startsWith("the remote side rejected the local certificate or TLS settings (");
    assertThat(TlsFailure.text(rejected, null)).contains("certificate_unknown");
  }

  @Test
  void timesOutIfTlsNeverStarts() throws IOException {
    try (Node one = hasty();
        RawPeer silent = RawPeer.dial(members.address(1))) {
      assertThat(one.awaitRejection(Direction.INBOUND, false, RejectionReason.TIMEOUT).text())
          .isEqualTo("no handshake within 100 ms");
      silent.awaitEnd();
    }
  }

  @Test
  void timesOutIfTlsHandshakeStalls() throws IOException {
    try (Node one = hasty();
        RawPeer slow = RawPeer.dial(members.address(1))) {
      // The header of a 512-byte handshake record, and its first byte.
      slow.sendBytes(new byte[] {0x16, 3, 1, 2, 0, 1});
      assertThat(one.awaitRejection(Direction.INBOUND, false, RejectionReason.TIMEOUT).text())
          .isEqualTo("no handshake within 100 ms");
      slow.awaitEnd();
    }
  }

  @Test
  void limitsPendingHandshakesPerAddress() throws IOException {
    NetSettings few =
        settings(ca.member(1)).withLimits(Members.quick(new NetLimits.Handshakes(10, 2)));
    try (Node one = new Node(few).start();
        RawPeer first = RawPeer.dial(members.address(1));
        RawPeer second = RawPeer.dial(members.address(1));
        RawPeer third = RawPeer.dial(members.address(1))) {
      assertThat(one.awaitRejection(Direction.INBOUND, false, RejectionReason.TOO_MANY).text())
          .isEqualTo("more than 2 connections from one address have a pending handshake");
      first.awaitEnd();
      assertThat(second).isNotSameAs(third);
    }
  }
}
