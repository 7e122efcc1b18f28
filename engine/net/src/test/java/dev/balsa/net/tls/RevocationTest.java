package dev.balsa.net.tls;

import static dev.balsa.net.tls.TestCertificate.CA;
import static dev.balsa.net.tls.TestCertificate.HOST;
import static dev.balsa.net.tls.TestCertificate.issue;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the configured revocation lists alone decide whether a certificate is revoked. */
class RevocationTest {
  private final Instant now = Instant.now();
  private final Instant tomorrow = now.plusSeconds(86_400);
  private final TestCertificate root;

  RevocationTest() throws GeneralSecurityException {
    root = issue(null, "root", tomorrow, CA);
  }

  @Test
  void neverDownloadsARevocationList() throws Exception {
    try (ServerSocketChannel server = ServerSocketChannel.open()) {
      server
          .bind(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0))
          .configureBlocking(false);
      String url = "http://127.0.0.1:" + server.socket().getLocalPort();
      byte[] point = Der.of(0xa0, Der.of(0xa0, Der.ascii(AlternativeName.URI_NAME, url)));
      byte[] points = TestCertificate.extension("2.5.29.31", Der.sequence(Der.sequence(point)));
      X509Certificate[] chain = {issue(root, "leaf", tomorrow, points).certificate()};
      verifier().checkClientTrusted(chain, "EC");
      assertThat(server.accept()).as("a connection to the distribution point").isNull();
    }
  }

  @Test
  void rejectsRevokedIntermediate() throws Exception {
    TestCertificate middle = issue(root, "middle", tomorrow, CA);
    X509Certificate[] chain = {
      issue(middle, "leaf", tomorrow, HOST).certificate(), middle.certificate()
    };
    X509CRL unrelated = middle.revoke(BigInteger.ZERO);
    verifier(unrelated, root.revoke(BigInteger.ZERO)).checkClientTrusted(chain, "EC");
    ChainVerifier revoking = verifier(unrelated, root.revoke(chain[1].getSerialNumber()));
    assertThatThrownBy(() -> revoking.checkClientTrusted(chain, "EC"))
        .hasMessageContaining("revoked");
  }

  private ChainVerifier verifier(X509CRL... lists) {
    return new ChainVerifier(
        List.of(root.certificate()), List.of(lists), TlsRules.defaults(false), () -> now);
  }
}
