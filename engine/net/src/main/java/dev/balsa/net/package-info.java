/**
 * Messages between members over TCP: frames with a checksum, the message codec, and the handshake
 * in which two members check each other's identity. The only library package that knows Netty.
 */
@NullMarked
package dev.balsa.net;

import org.jspecify.annotations.NullMarked;
