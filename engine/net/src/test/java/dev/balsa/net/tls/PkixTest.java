package dev.balsa.net.tls;

import static dev.balsa.net.tls.TestCertificate.CA;
import static dev.balsa.net.tls.TestCertificate.HOST;
import static dev.balsa.net.tls.TestCertificate.extension;
import static dev.balsa.net.tls.TestCertificate.issue;
import static dev.balsa.net.tls.TestCertificate.permits;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a path must also pass the JDK's validator, except for the waived rules. */
class PkixTest {
  private final Instant now = Instant.now();
  private final Instant tomorrow = now.plusSeconds(86_400);
  private final TestCertificate root;

  PkixTest() throws GeneralSecurityException {
    root = issue(null, "root", tomorrow, CA);
  }

  @Test
  void rejectsPathThatOnlyPkixRejects() throws Exception {
    assertRejected(issue(constrainedCa(root), "leaf", tomorrow, HOST));
  }

  @Test
  void waiverOfCommonNameLeavesTheRestOfThePathChecked() throws Exception {
    TestCertificate upper = issue(root, "upper", tomorrow, CA, permits("member"));
    verify(issue(issue(upper, "lower", tomorrow, CA), "leaf", tomorrow, HOST));
    assertRejected(issue(constrainedCa(upper), "leaf", tomorrow, HOST));
  }

  @Test
  void uriConstraintPermitsSubdomains() throws Exception {
    byte[] subtree = Der.sequence(Der.ascii(AlternativeName.URI_NAME, "a.test"));
    byte[] constraint = extension("2.5.29.30", Der.sequence(Der.of(0xa0, subtree)));
    byte[] uri = Der.ascii(AlternativeName.URI_NAME, "spiffe://x.a.test/y");
    byte[] names =
        extension("2.5.29.17", Der.sequence(Der.ascii(AlternativeName.DNS_NAME, "x"), uri));
    verify(issue(issue(root, "middle", tomorrow, CA, constraint), "leaf", tomorrow, names));
  }

  @Test
  void waiverDoesNotBypassPolicyConstraints() throws Exception {
    byte[] policyRequired = extension("2.5.29.36", Der.sequence(Der.of(0x80, new byte[] {1})));
    TestCertificate middle = issue(root, "middle", tomorrow, CA, permits("member"), policyRequired);
    assertRejected(issue(middle, "leaf", tomorrow, TestCertificate.KEY_ENCIPHERMENT));
  }

  /** The JDK throws an unchecked exception when it compares two names of this kind. */
  @Test
  void rejectsConstraintThatPkixCannotEvaluate() throws Exception {
    byte[] other = Der.of(0xa0, Der.oid("1.2.3"), Der.of(0xa0, Der.utf8("x")));
    byte[] constraint = extension("2.5.29.30", Der.sequence(Der.of(0xa1, Der.sequence(other))));
    TestCertificate middle = issue(root, "middle", tomorrow, CA, constraint);
    assertRejected(issue(middle, "leaf", tomorrow, extension("2.5.29.17", Der.sequence(other))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void renewedRootKeepsItsCertificatesValid(boolean namesSerialNumber) throws Exception {
    TestCertificate expired = issue(null, "ca", now.minusSeconds(60), CA, keyIdentifier(1));
    TestCertificate renewed = issue(null, expired.keys(), "ca", tomorrow, CA, keyIdentifier(2));
    X509Certificate old = expired.certificate();
    byte[] reference =
        namesSerialNumber
            ? Der.sequence(
                Der.of(0xa1, Der.of(0xa4, old.getIssuerX500Principal().getEncoded())),
                Der.of(0x82, old.getSerialNumber().toByteArray()))
            : Der.sequence(Der.of(0x80, new byte[] {1}));
    byte[] authority = extension("2.5.29.35", reference);

    verify(issue(expired, "leaf", tomorrow, HOST, authority), renewed);
    verify(
        issue(issue(expired, "middle", tomorrow, CA, authority), "leaf", tomorrow, HOST), renewed);

    TestCertificate leaf = issue(expired, "leaf", tomorrow, HOST, authority);
    for (TestCertificate unsuited :
        List.of(
            expired,
            issue(null, "ca", tomorrow, CA, keyIdentifier(1)),
            issue(null, expired.keys(), "ca", tomorrow, CA, permits("other")),
            issue(null, expired.keys(), "ca", tomorrow, keyIdentifier(1)))) {
      assertThatThrownBy(() -> verify(leaf, unsuited)).isInstanceOf(CertificateException.class);
    }
  }

  private static byte[] keyIdentifier(int value) {
    return extension("2.5.29.14", Der.of(Der.OCTET_STRING, new byte[] {(byte) value}));
  }

  /** Returns a CA with a noncritical constraint on directory names, which Go ignores. */
  private TestCertificate constrainedCa(TestCertificate issuer) throws GeneralSecurityException {
    byte[] name = root.certificate().getSubjectX500Principal().getEncoded();
    byte[] permitted = Der.sequence(Der.of(0xa0, Der.sequence(Der.of(0xa4, name))));
    return issue(issuer, "constrained", tomorrow, CA, extension("2.5.29.30", permitted));
  }

  private void assertRejected(TestCertificate leaf) {
    assertThatThrownBy(() -> verify(leaf))
        .isInstanceOf(CertificateException.class)
        .hasMessageContaining("PKIX validator rejects");
  }

  private void verify(TestCertificate leaf) throws CertificateException {
    verify(leaf, root);
  }

  private void verify(TestCertificate leaf, TestCertificate trusted) throws CertificateException {
    X509Certificate[] chain =
        Stream.iterate(leaf, Objects::nonNull, TestCertificate::issuer)
            .map(TestCertificate::certificate)
            .toArray(X509Certificate[]::new);
    new ChainVerifier(List.of(trusted.certificate()), null, TlsRules.defaults(false), () -> now)
        .checkClientTrusted(chain, "EC");
  }
}
