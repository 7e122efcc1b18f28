package dev.balsa.net.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The certificates that handshakes use until the files change. Thread-safe.
 *
 * <p>With files, every connection has its own {@link SSLContext}, so no session can be resumed. A
 * resumed session skips certificate verification, and the JDK accepts a session ticket long after
 * the session timeout. An application's own context decides for itself whether to resume sessions.
 */
public final class CurrentCertificates {
  /**
   * A local certificate with its issuers.
   *
   * @param contexts returns a context that presents the certificate, for the trust manager
   */
  record Own(List<X509Certificate> chain, Function<@Nullable TrustManager, SSLContext> contexts) {
    Own(List<X509Certificate> chain, KeyManager keys) {
      this(chain, trust -> newContext(keys, Objects.requireNonNull(trust)));
    }
  }

  private final Own listening;
  private final Own dialing;
  private final List<X509Certificate> cas;
  private final @Nullable TrustManager trust;
  private final TlsSource source;

  /** The trust manager is null for a {@link TlsContext}, which has its own. */
  CurrentCertificates(
      Own listening,
      Own dialing,
      List<X509Certificate> cas,
      @Nullable TrustManager trust,
      TlsSource source) {
    this.listening = listening;
    this.dialing = dialing;
    this.cas = List.copyOf(cas);
    this.trust = trust;
    this.source = source;
  }

  /** Returns the local certificate for accepted connections. */
  public X509Certificate own() {
    return listening.chain().getFirst();
  }

  /** Returns the local certificate for outgoing connections. */
  public X509Certificate ownDialing() {
    return dialing.chain().getFirst();
  }

  /** Returns the local certificates and the issuers in their files. */
  public List<X509Certificate> chain() {
    return Stream.concat(listening.chain().stream(), dialing.chain().stream()).distinct().toList();
  }

  /** Returns the certificates in the trusted CA file, or an empty list if there is no such file. */
  public List<X509Certificate> cas() {
    return cas;
  }

  /** Returns a handler for an accepted connection. The handler rejects renegotiation. */
  public SslHandler newServerHandler() {
    SSLContext context = listening.contexts().apply(trust);
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setSSLParameters(parameters(context, false));
    SslHandler handler = new SslHandler(engine);
    // With no protocol enabled, another handshake cannot start. The JDK's own switch is a system
    // property, which a library must not set. TLS 1.3 has no renegotiation.
    handler
        .handshakeFuture()
        .addListener(done -> {
          if (done.isSuccess() && engine.getSession().getProtocol().equals(TlsRules.TLS_1_2)) {
            engine.setEnabledProtocols(new String[0]);
          }
        });
    return handler;
  }

  /** Returns a handler for an outgoing connection. See {@link TlsRules#peerName}. */
  public SslHandler newClientHandler(String host, int port) {
    SSLContext context = dialing.contexts().apply(trust);
    SSLEngine engine = context.createSSLEngine(host, port);
    engine.setUseClientMode(true);
    engine.setSSLParameters(parameters(context, true));
    return new SslHandler(engine);
  }

  /** Returns an unconnected socket with the rules of {@link #newClientHandler}. */
  SSLSocket newSocket() throws IOException {
    SSLContext context = dialing.contexts().apply(trust);
    SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket();
    socket.setSSLParameters(parameters(context, true));
    return socket;
  }

  /** Returns whether the remote side has presented a certificate that is now revoked. */
  boolean isRevoked(SslHandler tls) {
    try {
      return trust instanceof ChainVerifier verifier
          && Stream.of(tls.engine().getSession().getPeerCertificates())
              .anyMatch(each -> verifier.isRevoked((X509Certificate) each));
    } catch (SSLPeerUnverifiedException nonePresented) {
      return false;
    }
  }

  /** Returns a copy that rejects every peer certificate with the given reason. */
  CurrentCertificates rejecting(String reason) {
    return new CurrentCertificates(listening, dialing, cas, new RejectAll(reason), source);
  }

  private static SSLContext newContext(KeyManager keys, TrustManager trust) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {keys}, new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("TLS is not available", e);
    }
  }

  /** Netty supplies the default cipher suites, and enables fewer of them than the JDK. */
  private SSLParameters parameters(SSLContext context, boolean client) {
    TlsRules rules = source.rules();
    SSLParameters parameters =
        new JdkSslContext(
                context,
                client,
                rules.enabledSuites(),
                IdentityCipherSuiteFilter.INSTANCE,
                null,
                client || !source.requiresCertificate() ? ClientAuth.NONE : ClientAuth.REQUIRE,
                rules.protocols().toArray(String[]::new),
                false)
            .newEngine(ByteBufAllocator.DEFAULT)
            .getSSLParameters();
    boolean verifiesHost =
        rules.peerName() == TlsRules.PeerName.HOST
            || rules.peerName() == TlsRules.PeerName.HOST_AND_SOURCE;
    parameters.setEndpointIdentificationAlgorithm(client && verifiesHost ? "HTTPS" : null);
    return parameters;
  }

  /** Rejects every certificate with the given reason. */
  record RejectAll(String reason) implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      throw new CertificateException(reason);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      throw new CertificateException(reason);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
