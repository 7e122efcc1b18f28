package dev.balsa.cli.client;

import dev.balsa.core.LogId;
import dev.balsa.log.listing.LogItem;
import java.util.ArrayList;
import java.util.List;

/** Determines which of the entries ever appended to a log have survived truncation. */
public final class TruncationFilter {
  /** A truncation: removes the entries at or above {@code index} that precede {@code ordinal}. */
  private record Truncation(long ordinal, long index) {}

  private final List<Truncation> truncations = new ArrayList<>();
  private LogId start = LogId.ORIGIN;
  private long recordedCount;
  private long queriedCount;
  private int next;

  /** Records the next log item during the first pass. */
  public void record(LogItem item) {
    if (item instanceof LogItem.EntryAppended appended) {
      if (appended.truncates()) {
        truncations.add(new Truncation(recordedCount, appended.entry().index()));
      }
      recordedCount++;
    } else if (item instanceof LogItem.StartMoved startMoved) {
      start = startMoved.start();
      if (startMoved.resets()) {
        truncations.add(new Truncation(recordedCount, 0));
      }
    } else if (item instanceof LogItem.SegmentStart segment) {
      start = segment.start().index() > start.index() ? segment.start() : start;
    }
  }

  /** Returns the start of the log after all recorded items. */
  public LogId start() {
    return start;
  }

  /** Completes the first pass by propagating deeper truncations to earlier ones. */
  public void finish() {
    for (int i = truncations.size() - 2; i >= 0; i--) {
      long index = Math.min(truncations.get(i).index(), truncations.get(i + 1).index());
      truncations.set(i, new Truncation(truncations.get(i).ordinal(), index));
    }
  }

  /** Returns whether the next appended entry, in recording order, is still in the log. */
  public boolean keepsNext(long index) {
    while (next < truncations.size() && truncations.get(next).ordinal() <= queriedCount) {
      next++;
    }
    queriedCount++;
    boolean cut = next < truncations.size() && index >= truncations.get(next).index();
    return !cut && index > start.index();
  }
}
