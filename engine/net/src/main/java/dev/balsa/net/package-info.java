/**
 * The TCP transport between members: checksummed frames, the message codec, and the handshake in
 * which members verify each other's identity. This is the only part of the library that depends on
 * Netty.
 */
@NullMarked
package dev.balsa.net;

import org.jspecify.annotations.NullMarked;
