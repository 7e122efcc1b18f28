package dev.balsa.log.snapshots;

/**
 * Cuts content into chunks at places that depend on the bytes just before them. So an insertion or
 * a deletion changes only the chunks near it. For one thread.
 */
final class ContentChunker {
  /*
   * The cuts come from a rolling hash over the last 64 bytes: each shift moves the contribution of
   * a byte up by one bit, and out after 64. A chunk ends where the upper bits of the hash are
   * zero. The hash continues from chunk to chunk, so that only these 64 bytes decide. The minimum
   * and the maximum length also depend on the cut before, but two different sequences of cuts soon
   * agree again. Bytes that cannot influence a relevant hash are skipped.
   */
  private static final long[] GEAR = gear();

  /** The longest chunk is this many times as long as the shortest. */
  private static final int MOST_BY_LEAST = 16;

  /** The longest chunk is about this many times as long as the average part above the minimum. */
  private static final int MOST_BY_EXPECTED = 8;

  private final int least;
  private final int most;
  private final long mask;
  private long hash;
  private int length;
  private boolean cut;

  /**
   * Begins with the first byte.
   *
   * @param most length of the longest chunk, in bytes, from 16; the average is about an eighth of
   *     it
   */
  ContentChunker(int most) {
    this.least = most / MOST_BY_LEAST;
    this.most = most;
    int bits = Integer.SIZE - 1 - Integer.numberOfLeadingZeros(most / MOST_BY_EXPECTED);
    this.mask = bits == 0 ? 0 : -1L << (Long.SIZE - bits);
  }

  /**
   * Reads bytes up to the next cut.
   *
   * @return how many were read: all, or those up to the end of a chunk
   */
  int take(byte[] bytes, int from, int to) {
    int at = from;
    int unseen = Math.max(0, Math.min(to - at, least - Long.SIZE - length));
    at += unseen;
    int bytesNow = length + unseen;
    long hashNow = hash;
    boolean cutNow = false;
    while (at < to && !cutNow) {
      hashNow = (hashNow << 1) + GEAR[bytes[at] & 0xff];
      at++;
      bytesNow++;
      cutNow = bytesNow >= most || (bytesNow >= least && (hashNow & mask) == 0);
    }
    hash = hashNow;
    cut = cutNow;
    length = cutNow ? 0 : bytesNow;
    return at - from;
  }

  /** Whether a chunk ends after the last byte that was read. */
  boolean isCut() {
    return cut;
  }

  /** Random numbers. Others would cut at other places, so these never change. */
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
