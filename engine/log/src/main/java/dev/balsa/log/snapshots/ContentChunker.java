package dev.balsa.log.snapshots;

/**
 * Splits content into chunks at content-defined boundaries, so that an insertion or deletion
 * affects only nearby chunks. Not thread-safe.
 */
final class ContentChunker {
  /*
   * Boundaries come from a rolling hash over the last 64 bytes: each shift moves a byte's
   * contribution up one bit, and drops it after 64 shifts. A chunk ends where the upper bits of the
   * hash are zero. The hash carries over between chunks, so it depends only on those 64 bytes. The
   * minimum and maximum lengths also depend on the previous boundary, but different boundary
   * sequences quickly converge. Bytes that cannot affect a relevant hash are skipped.
   */
  private static final long[] GEAR = gear();

  /** Ratio of the maximum to the minimum chunk length. */
  private static final int MAX_TO_MIN_RATIO = 16;

  /** Approximate ratio of the maximum chunk length to the average length beyond the minimum. */
  private static final int MAX_TO_EXPECTED_RATIO = 8;

  private final int bytesMin;
  private final int bytesMax;
  private final long mask;
  private long hash;
  private int length;
  private boolean cut;

  /**
   * Creates a chunker.
   *
   * @param most the maximum chunk length in bytes, at least 16; the average is about 1/8 of it
   */
  ContentChunker(int most) {
    this.bytesMin = most / MAX_TO_MIN_RATIO;
    this.bytesMax = most;
    int bits = Integer.SIZE - 1 - Integer.numberOfLeadingZeros(most / MAX_TO_EXPECTED_RATIO);
    this.mask = bits == 0 ? 0 : -1L << (Long.SIZE - bits);
  }

  /**
   * Consumes bytes up to the next chunk boundary.
   *
   * @return the number of bytes consumed
   */
  int consume(byte[] bytes, int from, int to) {
    int at = from;
    int unseen = Math.max(0, Math.min(to - at, bytesMin - Long.SIZE - length));
    at += unseen;
    int bytesNow = length + unseen;
    long hashNow = hash;
    boolean cutNow = false;
    while (at < to && !cutNow) {
      hashNow = (hashNow << 1) + GEAR[bytes[at] & 0xff];
      at++;
      bytesNow++;
      cutNow = bytesNow >= bytesMax || (bytesNow >= bytesMin && (hashNow & mask) == 0);
    }
    hash = hashNow;
    cut = cutNow;
    length = cutNow ? 0 : bytesNow;
    return at - from;
  }

  /** Returns whether the last consumed byte ended a chunk. */
  boolean isAtBoundary() {
    return cut;
  }

  /** Generates the gear table. It must never change, or chunk boundaries would move. */
  private static long[] gear() {
    long[] gear = new long[256];
    long state = 0x42616c7361L;
    for (int i = 0; i < gear.length; i++) {
      state += 0x9e3779b97f4a7c15L;
      long z = (state ^ (state >>> 30)) * 0xbf58476d1ce4e5b9L;
      z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
      gear[i] = z ^ (z >>> 31);
    }
    return gear;
  }
}
