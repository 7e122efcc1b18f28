package dev.balsa.bench.far;

import java.util.Locale;

/** A system that is measured. */
enum Subject {
  /** Three {@code RaftNode}s in this process. */
  LIBRARY,
  /** Three processes of {@code balsa etcd}. */
  SERVER,
  /** Three processes of etcd. */
  ETCD;

  /** Returns whether the conditions can be imposed. Java cannot delay another process's syncs. */
  boolean supports(Conditions conditions) {
    return this == LIBRARY || !conditions.delaysSyncs();
  }

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
