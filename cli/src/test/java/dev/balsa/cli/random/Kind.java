package dev.balsa.cli.random;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;

/** What a client of the {@link RandomWorkload} does in one step. */
enum Kind {
  PUT(true),
  /** A transaction of up to 128 puts. */
  BULK_PUT(true),
  /** Up to 1,000 concurrent puts and reads on one connection. */
  BURST(false),
  RANGE(true),
  SORTED_RANGE(true),
  HISTORICAL_RANGE(true),
  DELETE_RANGE(true),
  TXN(true),
  COMPACT(true),
  /** Grants and renews up to 500 leases, each with a key, and lets them expire. */
  LEASES(false),
  /** Lists the keys of the phase's lease. */
  LEASE_KEYS(true),
  HASH(true),
  WATCH(true),
  HISTORICAL_WATCH(true),
  RANGE_STREAM(false),
  SNAPSHOT(false),
  /** Up to 200 clients wait for a few locks. */
  LOCKS(false),
  /** Opens up to 100 connections, each with a watcher. */
  CONNECTIONS(false);

  /** The kinds that end with their last response. */
  static final List<Kind> REQUESTS = List.copyOf(EnumSet.range(PUT, HASH));

  /** The kinds that hold resources of a member for seconds. */
  static final List<Kind> STREAMS = List.copyOf(EnumSet.range(WATCH, CONNECTIONS));

  private final boolean hasJson;

  Kind(boolean hasJson) {
    this.hasJson = hasJson;
  }

  /** Returns whether the workload also sends this kind through the JSON gateway. */
  boolean hasJson() {
    return hasJson;
  }

  /** Returns the name in the report, such as {@code bulk put (JSON)}. */
  String label(boolean json) {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ') + (json ? " (JSON)" : "");
  }
}
