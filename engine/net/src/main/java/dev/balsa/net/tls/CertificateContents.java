package dev.balsa.net.tls;

import dev.balsa.core.Bytes;
import dev.balsa.net.tls.CurrentCertificates.Own;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private final Map<Path, Bytes> contents = new HashMap<>();

  private CertificateContents(TlsFiles files) {
    this.files = files;
  }

  static CertificateContents read(TlsFiles files) throws CertificateFilesException {
    CertificateContents read = new CertificateContents(files);
    for (Path file :
        Arrays.asList(
            files.certificate(),
            files.key(),
            files.dialingCertificate(),
            files.dialingKey(),
            files.trusted(),
            files.revoked())) {
      if (file != null && !read.contents.containsKey(file)) {
        read.contents.put(file, Bytes.wrap(bytes(file)));
      }
    }
    return read;
  }

  private byte[] of(Path file) {
    return Objects.requireNonNull(contents.get(file)).toArray();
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

  boolean isSameAs(CertificateContents other) {
    return contents.equals(other.contents);
  }

  /**
   * Validates the contents and builds the certificates for handshakes.
   *
   * @param name the name required in the local certificates, or null for any
   * @param clock supplies the time at which certificates must be valid
   * @param starting whether there are no earlier certificates. Like etcd, a member without {@link
   *     TlsRules.PeerName#MEMBER} starts even if its certificate is not valid at this time
   */
  CurrentCertificates load(@Nullable String name, InstantSource clock, boolean starting)
      throws CertificateFilesException {
    Path trusted = files.trusted();
    try {
      Own listening = own(files.certificate(), files.key(), name);
      Own dialing =
          files.dialingCertificate().equals(files.certificate())
              ? listening
              : own(files.dialingCertificate(), files.dialingKey(), name);
      List<X509Certificate> cas =
          trusted == null ? List.of() : Pem.certificates(trusted, of(trusted));
      CurrentCertificates current =
          new CurrentCertificates(listening, dialing, cas, trust(cas, clock), files);
      String validityError = validityError(current, clock.instant());
      if (!validityError.isEmpty()
          && (!starting || files.rules().peerName() == TlsRules.PeerName.MEMBER)) {
        throw new CertificateFilesException(validityError, null);
      }
      // Reports unsupported protocols and cipher suites now, not in every handshake.
      current.newSocket().close();
      return current;
    } catch (CertificateFilesException e) {
      throw e;
    } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
      throw new CertificateFilesException("cannot load the certificates: " + e, e);
    }
  }

  private Own own(Path certificate, Path key, @Nullable String name)
      throws GeneralSecurityException, IOException {
    List<X509Certificate> chain = Pem.certificates(certificate, of(certificate));
    X509Certificate own = chain.getFirst();
    PrivateKey secret = Pem.key(key, of(key), own.getPublicKey());
    checkPair(own, secret, certificate, key);
    checkName(certificate.toString(), own, name);
    return new Own(chain, TlsSockets.keyManager(secret, chain));
  }

  static void checkName(String certificate, X509Certificate own, @Nullable String name)
      throws CertificateFilesException {
    if (name != null && !CertificateNames.of(own).contains(name)) {
      throw new CertificateFilesException(
          certificate
              + " is issued for "
              + CertificateNames.of(own)
              + "; this member's certificate must be issued for "
              + name,
          null);
    }
  }

  /** Returns whether the revocation list file, if any, still has these contents. */
  boolean hasCurrentRevocationList() {
    Path lists = files.revoked();
    try {
      return lists == null || Arrays.equals(of(lists), bytes(lists));
    } catch (CertificateFilesException unreadable) {
      return false;
    }
  }

  /** Returns why a local certificate is invalid at the given time, or an empty string. */
  String validityError(CurrentCertificates current, Instant now) {
    String error = validityError(files.certificate().toString(), current.own(), now);
    return error.isEmpty()
        ? validityError(files.dialingCertificate().toString(), current.ownDialing(), now)
        : error;
  }

  static String validityError(String certificate, X509Certificate own, Instant now) {
    Instant from = own.getNotBefore().toInstant();
    Instant until = own.getNotAfter().toInstant();
    return now.isBefore(from) || now.isAfter(until)
        ? "%s is valid only from %s to %s; renew it or check the clock"
            .formatted(certificate, from, until)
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
    return new ChainVerifier(
        cas.isEmpty() ? systemCas() : cas,
        lists == null ? null : Pem.revoked(lists, of(lists)),
        rules,
        clock);
  }

  private static List<X509Certificate> systemCas() throws GeneralSecurityException {
    TrustManagerFactory system = TrustManagerFactory.getInstance("PKIX");
    system.init((KeyStore) null);
    return List.of(((X509TrustManager) system.getTrustManagers()[0]).getAcceptedIssuers());
  }
}
