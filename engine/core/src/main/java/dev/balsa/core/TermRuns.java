package dev.balsa.core;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The terms of all log entries, run-length encoded so that they take little memory even for a large
 * log.
 */
public final class TermRuns {
  private static final int INITIAL_CAPACITY = 8;

  private long[] terms = new long[INITIAL_CAPACITY];
  private long[] firstIndexes = new long[INITIAL_CAPACITY];
  private int count;

  /** Creates an instance from runs in ascending order. */
  public TermRuns(List<TermRun> runs) {
    for (TermRun run : runs) {
      append(run.firstIndex(), run.term());
    }
  }

  /** Returns a copy of the runs, in ascending order. */
  public List<TermRun> runs() {
    List<TermRun> runs = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      runs.add(new TermRun(terms[i], firstIndexes[i]));
    }
    return runs;
  }

  /** Returns the term at an index in the log, or 0 for index 0. */
  public long termOf(long index) {
    int run = runOf(index);
    return run < 0 ? 0 : terms[run];
  }

  /** Records the term of the next entry. */
  public void append(long index, long term) {
    if (count > 0 && terms[count - 1] == term) {
      return;
    }
    if (count == terms.length) {
      terms = Arrays.copyOf(terms, 2 * count);
      firstIndexes = Arrays.copyOf(firstIndexes, 2 * count);
    }
    terms[count] = term;
    firstIndexes[count] = index;
    count++;
  }

  /** Removes the terms at and after the index. */
  public void truncate(long fromIndex) {
    while (count > 0 && firstIndexes[count - 1] >= fromIndex) {
      count--;
    }
  }

  /** Removes the terms up to and including the index. At least one entry must remain. */
  public void discard(long upToIndex) {
    int first = runOf(upToIndex + 1);
    count -= first;
    System.arraycopy(terms, first, terms, 0, count);
    System.arraycopy(firstIndexes, first, firstIndexes, 0, count);
    firstIndexes[0] = upToIndex + 1;
  }

  /**
   * Returns the highest index up to {@code atMost} whose term is at most {@code term}, or 0 if
   * there is none.
   */
  long lastIndexUpTo(long atMost, long term) {
    int run = runOf(atMost);
    if (run < 0 || terms[run] <= term) {
      return Math.max(atMost, 0);
    }
    int low = 0;
    int high = run;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (terms[middle] > term) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return firstIndexes[low] - 1;
  }

  /**
   * Returns the position of the run that contains the index, or -1 if the index precedes the first
   * run.
   */
  private int runOf(long index) {
    if (count > 0 && index >= firstIndexes[count - 1]) {
      return count - 1;
    }
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (firstIndexes[middle] <= index) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }
}
