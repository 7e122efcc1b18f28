package dev.balsa.cli.hostile;

import java.util.Locale;

/** What the second client does during an attack. */
public enum Operation {
  /** Writes a new key. */
  PUT,
  /** Reads 4 MB in one response. */
  READ,
  /** Creates a watcher, writes its key, and receives the event there and at an older watcher. */
  WATCH,
  /** Renews a lease with a TTL of 3 seconds, which must not have expired. */
  KEEPALIVE,
  /** Reads a key on a new gRPC connection, and then {@code /health} on a new HTTP connection. */
  CONNECT,
  /** Logs in; only while authentication is enabled. */
  LOGIN,
  /** Opens and closes a session; only during the attack on sessions. */
  SESSION,
  /** Reads {@code /livez} on a new connection; the only operation without a leader. */
  PROBE;

  /** Returns the name in lowercase. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
