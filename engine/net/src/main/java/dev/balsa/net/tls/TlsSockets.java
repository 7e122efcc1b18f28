package dev.balsa.net.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** Creates blocking TLS client sockets. */
public final class TlsSockets {
  private TlsSockets() {}

  /**
   * Returns a context that trusts the given CA and optionally presents a certificate. All files
   * must be PEM.
   *
   * @throws CertificateFilesException if the files cannot be used
   * @throws IllegalArgumentException if only one of the certificate and the key is given
   */
  public static SSLContext context(Path trusted, @Nullable Path certificate, @Nullable Path key)
      throws CertificateFilesException {
    try {
      TrustManager trust =
          new ChainVerifier(
              Pem.certificates(trusted, CertificateContents.bytes(trusted)),
              null,
              TlsRules.defaults(true),
              InstantSource.system());
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys(certificate, key), new TrustManager[] {trust}, null);
      // A resumed session skips certificate verification. This is the shortest possible timeout.
      context.getClientSessionContext().setSessionTimeout(1);
      return context;
    } catch (CertificateFilesException e) {
      throw e;
    } catch (GeneralSecurityException | IOException e) {
      throw new CertificateFilesException("cannot load the certificates: " + e, e);
    }
  }

  private static KeyManager @Nullable [] keys(@Nullable Path certificate, @Nullable Path key)
      throws GeneralSecurityException, IOException {
    if (certificate == null && key == null) {
      return null;
    }
    if (certificate == null || key == null) {
      throw new IllegalArgumentException("a certificate and its key must be specified together");
    }
    List<X509Certificate> chain =
        Pem.certificates(certificate, CertificateContents.bytes(certificate));
    PrivateKey secret =
        Pem.key(key, CertificateContents.bytes(key), chain.getFirst().getPublicKey());
    CertificateContents.checkPair(chain.getFirst(), secret, certificate, key);
    return new KeyManager[] {keyManager(secret, chain)};
  }

  /** SunX509 decrypts the key once; the PKIX key manager would do so in every handshake. */
  static KeyManager keyManager(PrivateKey key, List<X509Certificate> chain)
      throws GeneralSecurityException, IOException {
    KeyStore own = KeyStore.getInstance("PKCS12");
    own.load(null, null);
    char[] none = new char[0];
    own.setKeyEntry("own", key, none, chain.toArray(X509Certificate[]::new));
    KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
    factory.init(own, none);
    return factory.getKeyManagers()[0];
  }

  /**
   * Returns an unconnected socket that offers an application protocol (ALPN), and has and trusts no
   * certificate. Its handshake fails, but only after the server has selected a protocol or none.
   */
  public static SSLSocket offering(String protocol) throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      TrustManager trust = new CurrentCertificates.RejectAll("no certificate is trusted");
      context.init(new KeyManager[0], new TrustManager[] {trust}, null);
      SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket();
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {protocol});
      socket.setSSLParameters(parameters);
      return socket;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("TLS is not available", e);
    }
  }

  /**
   * Returns an unconnected socket for dialing a member, with the transport's certificates and
   * rules.
   *
   * @throws CertificateFilesException if the files cannot be used
   */
  public static SSLSocket forMember(TlsSource source) throws IOException {
    return Certificates.Loaded.from(source, null, InstantSource.system()).current().newSocket();
  }
}
