package dev.balsa.log.segments;

import dev.balsa.core.LogId;
import dev.balsa.core.TermRun;
import dev.balsa.core.TermRuns;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The terms of all entries of a log, as runs of equal terms. For one thread. */
public final class Terms {
  Terms() {}

  private final TermRuns runs = new TermRuns(List.of());
  private LogId start = LogId.ORIGIN;
  private long lastIndex;

  /** The start of the log: the last entry before the first one. */
  LogId start() {
    return start;
  }

  /** Index of the last entry, that of the start if there is none. */
  public long lastIndex() {
    return lastIndex;
  }

  /** Term of the last entry, that of the start if there is none. */
  long lastTerm() {
    return termAt(lastIndex);
  }

  /** The term of an entry of the log, or of its start. */
  long termAt(long index) {
    return index == start.index() ? start.term() : runs.termOf(index);
  }

  /** Whether the log has this entry, or begins after it. */
  boolean holds(LogId entry) {
    return entry.index() >= start.index()
        && entry.index() <= lastIndex
        && termAt(entry.index()) == entry.term();
  }

  /** Why an entry cannot follow, or null if it can. */
  @Nullable String complaint(long index, long term) {
    if (index <= start.index()) {
      return "entry " + index + " lies before the start of the log, " + start.index();
    }
    if (index > lastIndex + 1) {
      return "entry " + index + " follows entry " + lastIndex;
    }
    long before = termAt(index - 1);
    if (term < Math.max(1, before)) {
      return "entry " + index + " has term " + term + " after term " + before;
    }
    return null;
  }

  /** Adds an entry. If its index is not above the last one, truncates the log there first. */
  void add(long index, long term) {
    runs.truncate(index);
    runs.append(index, term);
    lastIndex = index;
  }

  /** Moves the start of the log to an entry that it has. */
  void discard(LogId newStart) {
    if (newStart.index() == lastIndex) {
      runs.truncate(0);
    } else {
      runs.discard(newStart.index());
    }
    start = newStart;
  }

  /** Empties the log and moves its start. */
  void reset(LogId newStart) {
    runs.truncate(0);
    start = newStart;
    lastIndex = newStart.index();
  }

  /** A copy of the runs. */
  List<TermRun> runs() {
    return runs.runs();
  }
}
