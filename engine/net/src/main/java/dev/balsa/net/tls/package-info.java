/**
 * Certificates: read from PEM files, read again when they change, and made for trying out. The TLS
 * itself is that of Netty and the JDK.
 */
@NullMarked
package dev.balsa.net.tls;

import org.jspecify.annotations.NullMarked;
