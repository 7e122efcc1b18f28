package dev.balsa.kv.history;

/**
 * A set of (revision, sub-revision) addresses with a fixed capacity. It is a hash table of 64-bit
 * words, each of which covers one sub-revision of 64 consecutive revisions, so the addresses of a
 * typical table take a few bits each. Not thread-safe.
 */
final class AddressSet {
  /** The memory used for each word of capacity, in bytes. */
  static final int BYTES_PER_WORD = 30;

  private static final int SHIFT = 6;

  private final long[] groups;
  private final int[] subs;
  private final long[] words;

  /** Creates a set with a capacity that {@link #wordsMax} returned. */
  AddressSet(long capacityWords) {
    int slots = Math.toIntExact(capacityWords + capacityWords / 2 + 1);
    this.groups = new long[slots];
    this.subs = new int[slots];
    this.words = new long[slots];
  }

  /** Returns the capacity that suffices for a number of addresses within given bounds. */
  static long wordsMax(long count, long firstRevision, long lastRevision, int subMax) {
    long groupCount = (lastRevision >> SHIFT) - (firstRevision >> SHIFT) + 1;
    return groupCount > count / (subMax + 1L) ? count : groupCount * (subMax + 1L);
  }

  void add(long revision, int sub) {
    int slot = slot(revision, sub);
    groups[slot] = revision >> SHIFT;
    subs[slot] = sub;
    words[slot] |= bit(revision);
  }

  boolean contains(long revision, int sub) {
    return (words[slot(revision, sub)] & bit(revision)) != 0;
  }

  private static long bit(long revision) {
    return 1L << (int) (revision % Long.SIZE);
  }

  private int slot(long revision, int sub) {
    long group = revision >> SHIFT;
    long hash = (group * 0xc4ceb9fe1a85ec53L + sub) * 0x9e3779b97f4a7c15L;
    int slot = (int) Math.unsignedMultiplyHigh(hash, words.length);
    while (words[slot] != 0 && (groups[slot] != group || subs[slot] != sub)) {
      slot = slot + 1 == words.length ? 0 : slot + 1;
    }
    return slot;
  }
}
