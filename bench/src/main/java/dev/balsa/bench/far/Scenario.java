package dev.balsa.bench.far;

import dev.balsa.bench.far.Conditions.SlowSyncs;
import java.time.Duration;
import java.util.Locale;

/** A load, with the conditions for which its targets are defined. */
enum Scenario {
  PUT(40, Conditions.UNLIMITED, 0, 0),
  READ(40, Conditions.UNLIMITED, 0, 0),
  SLOW_SYNCS(2, Conditions.UNLIMITED, 5, 2),
  TAIL(2, Conditions.UNLIMITED, 5, 0),
  FULL_LINK(2, 100_000_000, 0, 0),
  CATCH_UP(80, Conditions.UNLIMITED, 0, 0);

  private static final int SLOW_SYNC_MILLIS = 50;

  private final int roundTripMillis;
  private final long bitsPerSecond;
  private final int syncMillis;
  private final int slowSyncPercent;

  Scenario(int roundTripMillis, long bitsPerSecond, int syncMillis, int slowSyncPercent) {
    this.roundTripMillis = roundTripMillis;
    this.bitsPerSecond = bitsPerSecond;
    this.syncMillis = syncMillis;
    this.slowSyncPercent = slowSyncPercent;
  }

  Conditions standard() {
    SlowSyncs slow =
        slowSyncPercent == 0
            ? SlowSyncs.NONE
            : new SlowSyncs(slowSyncPercent / 100.0, Duration.ofMillis(SLOW_SYNC_MILLIS));
    return Conditions.network(roundTripMillis, bitsPerSecond)
        .withSyncs(Duration.ofMillis(syncMillis), slow);
  }

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
