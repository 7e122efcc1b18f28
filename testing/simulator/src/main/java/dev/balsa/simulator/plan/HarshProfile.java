package dev.balsa.simulator.plan;

import dev.balsa.core.Settings;
import dev.balsa.simulator.disk.SeededRandom;
import org.jspecify.annotations.Nullable;

/**
 * The harsh conditions of some seeds: old messages arrive among new ones, disks are slow, and
 * members keep so little in memory that they read the entries that they send from disk. Alone each
 * of these does little; together they bring late answers to a leader that has gone on meanwhile.
 */
final class HarshProfile {
  private static final long MICRO = 1_000;
  private static final long MILLI = 1_000_000;

  /** Of the seeds with faults, one in this many has a harsh profile. */
  private static final int ONE_IN = 4;

  private static final int APPEND_BYTES_LEAST = 1024;

  private final SeededRandom random;

  private HarshProfile(SeededRandom random) {
    this.random = random;
  }

  /** The weather of a seed, or null if it is not rough. */
  static @Nullable HarshProfile of(long seed) {
    SeededRandom random = new SeededRandom(seed).fork("rough");
    return random.below(ONE_IN) == 0 ? new HarshProfile(random) : null;
  }

  /** The same bounds, with batches and memory as small as they can be. */
  Settings settings(Settings drawn) {
    return new Settings(
        drawn.electionTimeoutMillis(),
        drawn.heartbeatMillis(),
        drawn.commandBytesMax(),
        APPEND_BYTES_LEAST,
        APPEND_BYTES_LEAST * random.between(1L, 8L),
        drawn.uncommittedBytesMax(),
        APPEND_BYTES_LEAST,
        drawn.readsMax());
  }

  /** Messages that are late, doubled and lost. */
  Plan.Network network(int electionMillis) {
    long electionNanos = electionMillis * MILLI;
    return new Plan.Network(
        random.spread(50 * MICRO, electionNanos / 20),
        0.05 + random.share() * 0.35,
        random.spread(electionNanos / 2, 3 * electionNanos),
        random.share() * 0.05,
        random.share() * 0.3,
        false,
        random.below(3) > 0,
        0);
  }

  /** Syncs that take long. */
  Plan.Disk disk(int electionMillis) {
    long electionNanos = electionMillis * MILLI;
    return new Plan.Disk(
        random.spread(50 * MICRO, electionNanos / 10),
        0.3 * random.share(),
        electionNanos / 2,
        false);
  }
}
