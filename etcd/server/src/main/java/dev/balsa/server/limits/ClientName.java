package dev.balsa.server.limits;

import dev.balsa.net.tls.CertificateNames;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/** The identity under which a client's limits are counted. */
public final class ClientName {
  /** A subject longer than this, in characters, is not kept; no real one is. */
  public static final int SUBJECT_CHARS_MAX = 256;

  private ClientName() {}

  /**
   * The subject of the certificate that the client has shown, else its address. Behind a proxy all
   * are one: any client could forge the headers in which a proxy names them.
   */
  public static String of(Channel channel) {
    X509Certificate shown = certificate(channel);
    return shown == null
        ? address(channel)
        : of(shown.getSubjectX500Principal().getName(), shown.getSerialNumber());
  }

  /** The name that a certificate gives, if it is one that can be kept, else its number. */
  public static String of(String subject, BigInteger serialNumber) {
    return subject.isEmpty() || subject.length() > SUBJECT_CHARS_MAX
        ? "certificate " + serialNumber.toString(16)
        : subject;
  }

  /** Returns whether the client connected from a loopback address. */
  public static boolean isLocal(Channel channel) {
    return channel.remoteAddress() instanceof InetSocketAddress remote
        && remote.getAddress().isLoopbackAddress();
  }

  private static String address(Channel channel) {
    return ((InetSocketAddress) channel.remoteAddress()).getAddress().getHostAddress();
  }

  /** The common name in the certificate that the client has shown, or null. */
  public static @Nullable String commonName(Channel channel) {
    X509Certificate shown = certificate(channel);
    return shown == null ? null : CertificateNames.commonName(shown);
  }

  private static @Nullable X509Certificate certificate(Channel channel) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    try {
      return tls != null
              && tls.engine().getSession().getPeerCertificates()[0] instanceof X509Certificate shown
          ? shown
          : null;
    } catch (SSLPeerUnverifiedException nameless) {
      return null;
    }
  }
}
