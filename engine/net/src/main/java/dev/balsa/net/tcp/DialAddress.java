package dev.balsa.net.tcp;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * Selects which of a member's addresses to dial. It keeps an address for as long as that connects,
 * and otherwise tries each in turn. Confined to the event loop unless noted otherwise.
 */
final class DialAddress {
  private List<InetSocketAddress> all;
  private InetSocketAddress current;
  private volatile InetSocketAddress last;

  DialAddress(List<InetSocketAddress> all) {
    this.all = all;
    this.current = all.getFirst();
    this.last = current;
  }

  List<InetSocketAddress> all() {
    return all;
  }

  /** Returns the address to dial next. */
  InetSocketAddress current() {
    return current;
  }

  /** Returns the address of the last attempt that connected or failed. Thread-safe. */
  InetSocketAddress last() {
    return last;
  }

  /** Updates the addresses, and returns whether dialing starts over with the first one. */
  boolean move(List<InetSocketAddress> addresses) {
    boolean startsOver =
        !addresses.contains(current) || !addresses.getFirst().equals(all.getFirst());
    all = addresses;
    if (startsOver) {
      startOver();
    }
    return startsOver;
  }

  void startOver() {
    current = all.getFirst();
    last = current;
  }

  void connected() {
    last = current;
  }

  /** Switches to the next address after a failed attempt. */
  void failed() {
    last = current;
    current = all.get((all.indexOf(current) + 1) % all.size());
  }
}
