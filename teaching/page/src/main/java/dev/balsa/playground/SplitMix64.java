package dev.balsa.playground;

import java.util.List;

/** A seeded pseudorandom number generator (SplitMix64) that is identical on every platform. */
final class SplitMix64 {
  private static final long GOLDEN = 0x9e3779b97f4a7c15L;

  private final long origin;
  private long state;

  SplitMix64(long seed) {
    this.origin = seed;
    this.state = seed;
  }

  /** Returns an independent generator for the given purpose. */
  SplitMix64 fork(long purpose) {
    return new SplitMix64(mixed(origin ^ mixed(purpose * GOLDEN)));
  }

  long next() {
    state += GOLDEN;
    return mixed(state);
  }

  /** Returns a number from 0 (inclusive) to {@code bound} (exclusive). */
  int below(int bound) {
    return (int) (next() >>> 33) % bound;
  }

  /** Returns a number in the given inclusive range. */
  int between(int least, int most) {
    return least + below(most - least + 1);
  }

  /** Returns true with a probability of {@code share} / 1000. */
  boolean perMille(int share) {
    return below(1000) < share;
  }

  <T> T pick(List<T> several) {
    return several.get(below(several.size()));
  }

  private static long mixed(long value) {
    long z = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }
}
