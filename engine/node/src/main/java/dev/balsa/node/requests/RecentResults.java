package dev.balsa.node.requests;

import dev.balsa.core.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The results of the last applied entries. A proposal needs them if the entry is applied here
 * before the leader's answer brings its index. For one thread.
 */
final class RecentResults {
  /** Number of remembered entries. */
  static final int ENTRIES_MAX = 1024;

  /** Larger results are not remembered, in bytes. */
  static final int RESULT_BYTES_MAX = 4096;

  private final long[] indexes = new long[ENTRIES_MAX];
  private final long[] terms = new long[ENTRIES_MAX];
  private final @Nullable Bytes[] results = new @Nullable Bytes[ENTRIES_MAX];

  /** Creates an empty memory. */
  RecentResults() {
    Arrays.fill(indexes, -1);
  }

  /** Remembers the result of an entry. */
  void add(long index, long term, Bytes result) {
    int at = (int) (index % ENTRIES_MAX);
    indexes[at] = index;
    terms[at] = term;
    results[at] = result.length() <= RESULT_BYTES_MAX ? result : null;
  }

  /** The term of an applied entry, or 0 if it is no longer remembered. */
  long term(long index) {
    int at = (int) (index % ENTRIES_MAX);
    return indexes[at] == index ? terms[at] : 0;
  }

  /** The result of an applied entry, or null if it is not remembered. */
  @Nullable Bytes result(long index) {
    int at = (int) (index % ENTRIES_MAX);
    return indexes[at] == index ? results[at] : null;
  }
}
