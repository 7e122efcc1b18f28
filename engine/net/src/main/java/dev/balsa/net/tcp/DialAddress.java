package dev.balsa.net.tcp;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Alternates between a member's primary address and an optional fallback. Modified on the event
 * loop; may be read by any thread.
 */
final class DialAddress {
  private InetSocketAddress named;
  private @Nullable InetSocketAddress other;
  private volatile InetSocketAddress current;

  DialAddress(InetSocketAddress named, @Nullable InetSocketAddress other) {
    this.named = named;
    this.other = other;
    this.current = named;
  }

  /** Returns the address to dial next. */
  InetSocketAddress current() {
    return current;
  }

  /** Updates the addresses and returns whether the primary address changed. */
  boolean move(InetSocketAddress newNamed, @Nullable InetSocketAddress newOther) {
    other = newOther;
    if (newNamed.equals(named)) {
      return false;
    }
    named = newNamed;
    current = newNamed;
    return true;
  }

  /** Switches to the other address after a failed attempt. */
  void failed() {
    InetSocketAddress next = other;
    current = next != null && current.equals(named) ? next : named;
  }
}
