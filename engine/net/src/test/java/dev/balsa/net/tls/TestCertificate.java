package dev.balsa.net.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A certificate with arbitrary dates and extensions, which {@link SelfSignedCa} cannot issue. */
record TestCertificate(
    X509Certificate certificate, KeyPair keys, @Nullable TestCertificate issuer) {
  static final byte[] CA = extension("2.5.29.19", Der.sequence(Der.booleanTrue()));
  static final byte[] CA_WITHOUT_INTERMEDIATES =
      extension("2.5.29.19", Der.sequence(Der.booleanTrue(), Der.integer(BigInteger.ZERO)));
  static final byte[] KEY_ENCIPHERMENT = extension("2.5.29.15", Der.flags(0b0011_0000));
  static final byte[] CODE_SIGNING =
      extension("2.5.29.37", Der.sequence(Der.oid("1.3.6.1.5.5.7.3.3")));
  static final byte[] HOST = host("member");

  private static final byte[] ALGORITHM = Der.sequence(Der.oid("1.2.840.10045.4.3.2"));
  private static final AtomicLong SERIAL = new AtomicLong();

  /** Issues a certificate that is valid for two days before {@code until}; null self-signs it. */
  static TestCertificate issue(
      @Nullable TestCertificate issuer, String name, Instant until, byte[]... extensions)
      throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    return issue(issuer, generator.generateKeyPair(), name, until, extensions);
  }

  static TestCertificate issue(
      @Nullable TestCertificate issuer,
      KeyPair keys,
      String name,
      Instant until,
      byte[]... extensions)
      throws GeneralSecurityException {
    byte[] subject = Der.sequence(Der.set(Der.sequence(Der.oid("2.5.4.3"), Der.utf8(name))));
    byte[] body =
        Der.sequence(
            Der.of(0xa0, Der.integer(BigInteger.TWO)),
            Der.integer(BigInteger.valueOf(SERIAL.incrementAndGet())),
            ALGORITHM,
            issuer == null ? subject : issuer.certificate.getSubjectX500Principal().getEncoded(),
            Der.sequence(Der.time(until.minusSeconds(2 * 86_400)), Der.time(until)),
            subject,
            keys.getPublic().getEncoded(),
            Der.of(0xa3, Der.sequence(extensions)));
    InputStream signed = sign(issuer == null ? keys : issuer.keys, body);
    return new TestCertificate(
        (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(signed),
        keys,
        issuer);
  }

  /** Returns a revocation list with one entry, which is valid as long as this certificate. */
  X509CRL revoke(BigInteger serialNumber) throws GeneralSecurityException {
    byte[] from = Der.time(certificate.getNotBefore().toInstant());
    byte[] body =
        Der.sequence(
            ALGORITHM,
            certificate.getSubjectX500Principal().getEncoded(),
            from,
            Der.time(certificate.getNotAfter().toInstant()),
            Der.sequence(Der.sequence(Der.integer(serialNumber), from)));
    return (X509CRL) CertificateFactory.getInstance("X.509").generateCRL(sign(keys, body));
  }

  private static InputStream sign(KeyPair keys, byte[] body) throws GeneralSecurityException {
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(keys.getPrivate());
    signature.update(body);
    return new ByteArrayInputStream(Der.sequence(body, ALGORITHM, Der.bits(signature.sign())));
  }

  static byte[] host(String name) {
    return extension("2.5.29.17", Der.sequence(Der.of(0x82, name.getBytes(UTF_8))));
  }

  static byte[] permits(String domain) {
    return extension(
        "2.5.29.30", Der.sequence(Der.of(0xa0, Der.sequence(Der.ascii(0x82, domain)))));
  }

  static byte[] extension(String oid, byte[] value) {
    return Der.sequence(Der.oid(oid), Der.of(Der.OCTET_STRING, value));
  }

  String pem() throws GeneralSecurityException {
    return Pem.certificate(certificate.getEncoded());
  }

  /** Writes the key and the chain without its root to a new directory. */
  TlsFiles write(Path parent, Path trusted, TlsRules rules)
      throws IOException, GeneralSecurityException {
    StringBuilder chain = new StringBuilder(pem());
    for (TestCertificate each = issuer; each != null && each.issuer != null; each = each.issuer) {
      chain.append(each.pem());
    }
    Path directory = Files.createTempDirectory(parent, "certificate");
    return new TlsFiles(
        Files.writeString(directory.resolve("crt"), chain),
        Files.writeString(directory.resolve("key"), Pem.key(keys.getPrivate().getEncoded())),
        trusted,
        null,
        rules);
  }
}
