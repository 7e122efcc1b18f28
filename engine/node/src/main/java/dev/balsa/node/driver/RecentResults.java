package dev.balsa.node.driver;

import dev.balsa.core.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Caches the results of recently applied entries. A proposal needs them if its entry is applied
 * before the leader's response reports its index. Not thread-safe.
 */
final class RecentResults {
  /** The number of cached entries. */
  static final int ENTRIES_MAX = 1024;

  /** The maximum size of a cached result. */
  static final int RESULT_BYTES_MAX = 4096;

  private final long[] indexes = new long[ENTRIES_MAX];
  private final long[] terms = new long[ENTRIES_MAX];
  private final @Nullable Bytes[] results = new @Nullable Bytes[ENTRIES_MAX];

  RecentResults() {
    Arrays.fill(indexes, -1);
  }

  void add(long index, long term, Bytes result) {
    int at = (int) (index % ENTRIES_MAX);
    indexes[at] = index;
    terms[at] = term;
    results[at] = result.length() <= RESULT_BYTES_MAX ? result : null;
  }

  /** Returns the term of an applied entry, or 0 if it is no longer cached. */
  long term(long index) {
    int at = (int) (index % ENTRIES_MAX);
    return indexes[at] == index ? terms[at] : 0;
  }

  /** Returns the result of an applied entry, or null if it is not cached. */
  @Nullable Bytes result(long index) {
    int at = (int) (index % ENTRIES_MAX);
    return indexes[at] == index ? results[at] : null;
  }
}
