package dev.balsa.net.tls;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the contents of the TLS files. Contents are compared byte by byte, because that is
 * the only reliable way to detect a replaced file.
 */
final class CertificateContents {
  private static final int PROBE_BYTES = 32;

  private final TlsFiles files;
  private final byte[] certificate;
  private final byte[] key;
  private final byte @Nullable [] trusted;
  private final byte @Nullable [] revoked;

  private CertificateContents(
      TlsFiles files,
      byte[] certificate,
      byte[] key,
      byte @Nullable [] trusted,
      byte @Nullable [] revoked) {
    this.files = files;
    this.certificate = certificate;
    this.key = key;
    this.trusted = trusted;
    this.revoked = revoked;
  }

  static CertificateContents read(TlsFiles files) throws CertificateFilesException {
    Path trusted = files.trusted();
    Path revoked = files.revoked();
    return new CertificateContents(
        files,
        bytes(files.certificate()),
        bytes(files.key()),
        trusted == null ? null : bytes(trusted),
        revoked == null ? null : bytes(revoked));
  }

  /** Reads a whole file, subject to the size limit. */
  static byte[] bytes(Path file) throws CertificateFilesException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(TlsFiles.FILE_BYTES_MAX + 1);
      if (bytes.length > TlsFiles.FILE_BYTES_MAX) {
        throw new CertificateFilesException(
            file + " is larger than " + TlsFiles.FILE_BYTES_MAX + " bytes; check the path", null);
      }
      return bytes;
    } catch (NoSuchFileException e) {
      throw new CertificateFilesException("cannot open " + file + ": no such file", e);
    } catch (CertificateFilesException e) {
      throw e;
    } catch (IOException e) {
      throw new CertificateFilesException(
          file + " cannot be read (" + e + "); check its owner and permissions", e);
    }
  }

  boolean isSameAs(@Nullable CertificateContents other) {
    return other != null
        && Arrays.equals(certificate, other.certificate)
        && Arrays.equals(key, other.key)
        && Arrays.equals(trusted, other.trusted)
        && Arrays.equals(revoked, other.revoked);
  }

  /**
   * Validates the contents and builds the certificates for handshakes.
   *
   * @param name the name required in the local certificate, or null for any
   * @param clock supplies the time at which certificates must be valid
   */
  CurrentCertificates load(@Nullable String name, InstantSource clock)
      throws CertificateFilesException {
    List<X509Certificate> chain = Pem.certificates(files.certificate(), certificate);
    X509Certificate own = chain.getFirst();
    String validityError = validityError(own, clock.instant());
    if (!validityError.isEmpty()) {
      throw new CertificateFilesException(validityError, null);
    }
    PrivateKey secret = Pem.key(files.key(), key, own.getPublicKey());
    checkPair(own, secret, files.certificate(), files.key());
    if (name != null && !CertificateNames.of(own).contains(name)) {
      throw new CertificateFilesException(
          files.certificate()
              + " is issued for "
              + CertificateNames.of(own)
              + "; this member's certificate must be issued for "
              + name,
          null);
    }
    Path trustedFile = files.trusted();
    List<X509Certificate> cas =
        trustedFile == null || trusted == null ? List.of() : Pem.certificates(trustedFile, trusted);
    try {
      CurrentCertificates current =
          new CurrentCertificates(
              chain, cas, TlsSockets.keyManager(secret, chain), trust(cas, clock), files.rules());
      // Reports unsupported protocols and cipher suites now, not in every handshake.
      current.newSocket().close();
      return current;
    } catch (CertificateFilesException e) {
      throw e;
    } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
      throw new CertificateFilesException("cannot load the certificates: " + e, e);
    }
  }

  /** Returns whether the revocation list file, if any, still has these contents. */
  boolean hasCurrentRevocationList() {
    Path lists = files.revoked();
    try {
      return lists == null || Arrays.equals(revoked, bytes(lists));
    } catch (CertificateFilesException unreadable) {
      return false;
    }
  }

  /**
   * Returns why the local certificate is invalid at the given time, or an empty string if it is
   * valid.
   */
  String validityError(X509Certificate own, Instant now) {
    Instant from = own.getNotBefore().toInstant();
    Instant until = own.getNotAfter().toInstant();
    return now.isBefore(from) || now.isAfter(until)
        ? files.certificate()
            + " is valid only from "
            + from
            + " to "
            + until
            + "; renew it or check the clock"
        : "";
  }

  static void checkPair(X509Certificate own, PrivateKey secret, Path certificate, Path key)
      throws CertificateFilesException {
    String algorithm =
        switch (own.getPublicKey().getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          case "EdDSA", "Ed25519", "Ed448" -> "EdDSA";
          default ->
              throw new CertificateFilesException(
                  certificate
                      + " has unsupported key type "
                      + own.getPublicKey().getAlgorithm()
                      + "; use RSA, EC or Ed25519",
                  null);
        };
    try {
      byte[] probe = new byte[PROBE_BYTES];
      Signature signing = Signature.getInstance(algorithm);
      signing.initSign(secret);
      signing.update(probe);
      byte[] signed = signing.sign();
      Signature verifying = Signature.getInstance(algorithm);
      verifying.initVerify(own.getPublicKey());
      verifying.update(probe);
      if (!verifying.verify(signed)) {
        throw new CertificateFilesException(
            key
                + " does not match the certificate "
                + certificate
                + "; specify a matching key pair",
            null);
      }
    } catch (GeneralSecurityException e) {
      throw new CertificateFilesException(
          key + " does not match the certificate " + certificate + ": " + e, e);
    }
  }

  private TrustManager trust(List<X509Certificate> cas, InstantSource clock)
      throws GeneralSecurityException, CertificateFilesException {
    TlsRules rules = files.rules();
    if (cas.isEmpty() && rules.peerName() == TlsRules.PeerName.UNCHECKED) {
      return InsecureTrustManagerFactory.INSTANCE.getTrustManagers()[0];
    }
    Path lists = files.revoked();
    ChainVerifier verifier =
        new ChainVerifier(
            cas.isEmpty() ? systemCas() : cas,
            lists == null || revoked == null ? null : Pem.revoked(lists, revoked),
            rules.revocation(),
            clock);
    return rules.restrictsNames() ? new AllowedNames(verifier, rules) : verifier;
  }

  private static List<X509Certificate> systemCas() throws GeneralSecurityException {
    TrustManagerFactory system = TrustManagerFactory.getInstance("PKIX");
    system.init((KeyStore) null);
    return List.of(((X509TrustManager) system.getTrustManagers()[0]).getAcceptedIssuers());
  }
}
