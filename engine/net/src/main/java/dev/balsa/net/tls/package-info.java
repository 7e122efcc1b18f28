/**
 * Loading and reloading of PEM certificates, and generation of self-signed ones. TLS itself is
 * implemented by Netty and the JDK.
 */
@NullMarked
package dev.balsa.net.tls;

import org.jspecify.annotations.NullMarked;
