package dev.balsa.net.tcp;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Where a member is dialled: where it should be and, in turn with that, where it may be as well.
 * Changed by the event loop, read by any thread.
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

  /** The one to dial now. */
  InetSocketAddress current() {
    return current;
  }

  /** Takes over new addresses; answers whether the member should be elsewhere than before. */
  boolean move(InetSocketAddress newNamed, @Nullable InetSocketAddress newOther) {
    other = newOther;
    if (newNamed.equals(named)) {
      return false;
    }
    named = newNamed;
    current = newNamed;
    return true;
  }

  /** The member did not answer there, so the other address is next. */
  void failed() {
    InetSocketAddress next = other;
    current = next != null && current.equals(named) ? next : named;
  }
}
