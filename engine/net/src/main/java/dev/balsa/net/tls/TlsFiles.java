package dev.balsa.net.tls;

import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The certificate files of a process, all as PEM. The files are read at the start and again at each
 * handshake, so that they can be replaced while it runs.
 *
 * @param certificate this side's certificate, followed by the chain to the authority
 * @param key its private key, PKCS #8, PKCS #1 or SEC 1 and not encrypted; only this process's user
 *     should be able to read it
 * @param trusted certificates of the authorities that the other side's certificate must come from;
 *     null if the other side needs none
 * @param revoked lists of revoked certificates, one for each authority, or null. A list that is
 *     past its next update stops every handshake
 * @param rules versions, cipher suites and names
 */
public record TlsFiles(
    Path certificate, Path key, @Nullable Path trusted, @Nullable Path revoked, TlsRules rules) {
  /** The longest of these files that is read, in bytes. */
  public static final int FILE_BYTES_MAX = 1 << 20;

  /**
   * Checks that the files fit together.
   *
   * @throws IllegalArgumentException if there are revoked certificates or allowed names, and no
   *     trusted authority
   */
  public TlsFiles {
    if (revoked != null && trusted == null) {
      throw new IllegalArgumentException(
          "a list of revoked certificates needs the authority that issued it; name its file too");
    }
    if (rules.restrictsNames() && trusted == null) {
      throw new IllegalArgumentException(
          "allowed names need the authority that vouches for them; name its file too");
    }
  }

  /**
   * Files with the standard rules.
   *
   * @param allowTls12 whether TLS 1.2 is spoken too, and not 1.3 alone
   */
  public TlsFiles(
      Path certificate,
      Path key,
      @Nullable Path trusted,
      @Nullable Path revoked,
      boolean allowTls12) {
    this(certificate, key, trusted, revoked, TlsRules.standard(allowTls12));
  }

  /**
   * Returns whether a CA is trusted by both these files and the other ones.
   *
   * @throws CertificateFilesException if a trusted CA file cannot be read
   */
  public boolean sharesAuthorityWith(TlsFiles other) throws CertificateFilesException {
    return !Collections.disjoint(authorityKeys(), other.authorityKeys());
  }

  private List<PublicKey> authorityKeys() throws CertificateFilesException {
    return trusted == null
        ? List.of()
        : Pem.certificates(trusted, CertificateContents.bytes(trusted)).stream()
            .map(X509Certificate::getPublicKey)
            .toList();
  }

  /** The files of a side that demands a certificate of the other, too; TLS 1.3 alone. */
  public static TlsFiles of(Path certificate, Path key, Path trusted) {
    return new TlsFiles(certificate, key, trusted, null, false);
  }
}
