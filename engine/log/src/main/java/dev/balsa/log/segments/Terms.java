package dev.balsa.log.segments;

import dev.balsa.core.LogId;
import dev.balsa.core.TermRun;
import dev.balsa.core.TermRuns;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The terms of all log entries, run-length encoded. Not thread-safe. */
public final class Terms {
  Terms() {}

  private final TermRuns runs = new TermRuns(List.of());
  private LogId start = LogId.ORIGIN;
  private long lastIndex;

  /** Returns the start of the log, which is the entry that precedes the first one. */
  LogId start() {
    return start;
  }

  /** Returns the last index, or the start index if the log is empty. */
  public long lastIndex() {
    return lastIndex;
  }

  /** Returns the last term, or the start term if the log is empty. */
  long lastTerm() {
    return termAt(lastIndex);
  }

  /** Returns the term at an index in the log or at its start. */
  long termAt(long index) {
    return index == start.index() ? start.term() : runs.termOf(index);
  }

  /** Returns whether the log contains the entry or starts immediately after it. */
  boolean contains(LogId entry) {
    return entry.index() >= start.index()
        && entry.index() <= lastIndex
        && termAt(entry.index()) == entry.term();
  }

  /** Returns why an entry cannot be appended, or null if it can. */
  @Nullable String validate(long index, long term) {
    if (index <= start.index()) {
      return "entry " + index + " precedes the start of the log at " + start.index();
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

  /** Adds an entry, first truncating any existing entries at or after its index. */
  void add(long index, long term) {
    runs.truncate(index);
    runs.append(index, term);
    lastIndex = index;
  }

  /** Moves the start of the log to an existing entry. */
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

  List<TermRun> runs() {
    return runs.runs();
  }
}
