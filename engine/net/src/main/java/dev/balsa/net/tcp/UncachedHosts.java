package dev.balsa.net.tcp;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;

/** Resolves host names without the JVM's long-lived cache, so that a moved member is found. */
final class UncachedHosts {
  /*
   * The JVM caches addresses for 30 seconds and failures for 10, and only the application may
   * change that. But its cache is case-sensitive, and host names are not (RFC 4343). Each period
   * therefore uses another spelling of the name. A name with four letters has enough spellings to
   * outlast the cache.
   *
   * UncachedResolver in the etcd client does the same. The two modules share no dependency of ours.
   */
  private static final long PERIOD_NANOS = 2_000_000_000L;

  /** Limits the spellings, and thus the cache entries, to 32 per name. */
  private static final int LETTERS_MAX = 5;

  private UncachedHosts() {}

  /** Returns an address that the host had within the last two seconds. May block. */
  static InetAddress address(String host) throws UnknownHostException {
    InetAddress found;
    try {
      found = InetAddress.getByName(spelling(host, System.nanoTime()));
    } catch (UnknownHostException unknown) {
      // Some resolvers are case-sensitive.
      return InetAddress.getByName(host);
    }
    // TLS and log lines use the name of the address.
    return found instanceof Inet6Address scoped && scoped.getScopeId() != 0
        ? Inet6Address.getByAddress(host, found.getAddress(), scoped.getScopeId())
        : InetAddress.getByAddress(host, found.getAddress());
  }

  /** Returns the spelling of a host name for the given time. IP addresses are left unchanged. */
  static String spelling(String host, long nowNanos) {
    if (host.contains(":")) {
      return host;
    }
    long bits = Math.floorMod(Math.floorDiv(nowNanos, PERIOD_NANOS), 1 << LETTERS_MAX);
    char[] name = host.toLowerCase(Locale.ROOT).toCharArray();
    for (int i = 0; i < name.length; i++) {
      if (name[i] >= 'a' && name[i] <= 'z') {
        name[i] = (bits & 1) == 0 ? name[i] : Character.toUpperCase(name[i]);
        bits >>= 1;
      }
    }
    return new String(name);
  }
}
