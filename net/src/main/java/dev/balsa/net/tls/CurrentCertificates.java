package dev.balsa.net.tls;

import io.netty.handler.ssl.SslContext;
import java.security.cert.X509Certificate;

/**
 * The certificates for handshakes until the files change.
 *
 * @param own this side's certificate
 * @param server for connections that others make
 * @param client for connections that this side makes; it looks at host names only under {@link
 *     TlsRules.PeerName#HOST}
 */
public record CurrentCertificates(X509Certificate own, SslContext server, SslContext client) {}
