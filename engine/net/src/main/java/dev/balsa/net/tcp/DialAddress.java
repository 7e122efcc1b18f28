package dev.balsa.net.tcp;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Alternates between a member's primary address and an optional fallback. Modified on the event
 * loop; may be read by any thread.
 */
final class DialAddress {
  private InetSocketAddress primary;
  private @Nullable InetSocketAddress fallback;
  private volatile InetSocketAddress current;

  DialAddress(InetSocketAddress named, @Nullable InetSocketAddress other) {
    this.primary = named;
    this.fallback = other;
    this.current = named;
  }

  /** Returns the address to dial next. */
  InetSocketAddress current() {
    return current;
  }

  /** Updates the addresses and returns whether the primary address changed. */
  boolean move(InetSocketAddress newNamed, @Nullable InetSocketAddress newOther) {
    fallback = newOther;
    if (newNamed.equals(primary)) {
      return false;
    }
    primary = newNamed;
    current = newNamed;
    return true;
  }

  /** Switches to the other address after a failed attempt. */
  void failed() {
    InetSocketAddress next = fallback;
    current = next != null && current.equals(primary) ? next : primary;
  }
}
