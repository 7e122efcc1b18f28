package dev.balsa.net.tls;

import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files that configure TLS. They are read at startup and before each handshake, so they can
 * be replaced at runtime.
 *
 * @param certificate the local certificate, followed by its chain to the CA
 * @param key the unencrypted private key (PKCS #8, PKCS #1, or SEC 1); should be readable only by
 *     the process owner
 * @param trusted the CA certificates for verifying the remote certificate, or null if none is
 *     required
 * @param revoked the revocation lists, one per CA, or null. As in etcd, only their serial numbers
 *     count, not their dates or signatures
 * @param rules the protocol versions, cipher suites, and allowed names
 * @param dialingCertificate the certificate for outgoing connections; usually {@code certificate}
 * @param dialingKey its private key
 */
public record TlsFiles(
    Path certificate,
    Path key,
    @Nullable Path trusted,
    @Nullable Path revoked,
    TlsRules rules,
    Path dialingCertificate,
    Path dialingKey)
    implements TlsSource {
  /** Maximum size of each file, in bytes. */
  public static final int FILE_BYTES_MAX = 1 << 20;

  /**
   * Validates the combination of files.
   *
   * @throws IllegalArgumentException if there is a revocation list or a name restriction but no
   *     trusted CA file
   */
  public TlsFiles {
    if (revoked != null && trusted == null) {
      throw new IllegalArgumentException(
          "a revocation list requires the CA that issued it; specify a trusted CA file");
    }
    if (rules.restrictsNames() && trusted == null) {
      throw new IllegalArgumentException(
          "allowed names require a CA to verify them; specify a trusted CA file");
    }
  }

  /** Creates an instance that uses one certificate in both directions. */
  public TlsFiles(
      Path certificate, Path key, @Nullable Path trusted, @Nullable Path revoked, TlsRules rules) {
    this(certificate, key, trusted, revoked, rules, certificate, key);
  }

  /**
   * Creates an instance with the default rules.
   *
   * @param allowTls12 whether to allow TLS 1.2 in addition to 1.3
   */
  public TlsFiles(
      Path certificate,
      Path key,
      @Nullable Path trusted,
      @Nullable Path revoked,
      boolean allowTls12) {
    this(certificate, key, trusted, revoked, TlsRules.defaults(allowTls12));
  }

  @Override
  public boolean requiresCertificate() {
    return trusted != null;
  }

  /**
   * Returns whether a CA is trusted by both these files and the other ones.
   *
   * @throws CertificateFilesException if a trusted CA file cannot be read
   */
  public boolean sharesCaWith(TlsFiles other) throws CertificateFilesException {
    return !Collections.disjoint(caKeys(), other.caKeys());
  }

  private List<PublicKey> caKeys() throws CertificateFilesException {
    return trusted == null
        ? List.of()
        : Pem.certificates(trusted, CertificateContents.bytes(trusted)).stream()
            .map(X509Certificate::getPublicKey)
            .toList();
  }

  /** Returns the files for mutual TLS, with TLS 1.3 only. */
  public static TlsFiles of(Path certificate, Path key, Path trusted) {
    return new TlsFiles(certificate, key, trusted, null, false);
  }
}
