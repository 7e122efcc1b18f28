package dev.balsa.cli.client;

import dev.balsa.core.LogId;
import dev.balsa.log.listing.LogItem;
import java.util.ArrayList;
import java.util.List;

/** Determines which of the entries ever appended to a log have survived truncation. */
public final class TruncationFilter {
  /** A truncation: removes the entries at or above {@code index} that precede {@code ordinal}. */
  private record Cut(long ordinal, long index) {}

  private final List<Cut> cuts = new ArrayList<>();
  private LogId start = LogId.ORIGIN;
  private long noted;
  private long asked;
  private int next;

  /** Records the next log item during the first pass. */
  public void note(LogItem item) {
    if (item instanceof LogItem.EntryAppended appended) {
      if (appended.cuts()) {
        cuts.add(new Cut(noted, appended.entry().index()));
      }
      noted++;
    } else if (item instanceof LogItem.StartMoved moved) {
      start = moved.start();
      if (moved.resets()) {
        cuts.add(new Cut(noted, 0));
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
    for (int i = cuts.size() - 2; i >= 0; i--) {
      long index = Math.min(cuts.get(i).index(), cuts.get(i + 1).index());
      cuts.set(i, new Cut(cuts.get(i).ordinal(), index));
    }
  }

  /** Returns whether the next appended entry, in recording order, is still in the log. */
  public boolean keepsNext(long index) {
    while (next < cuts.size() && cuts.get(next).ordinal() <= asked) {
      next++;
    }
    asked++;
    boolean cut = next < cuts.size() && index >= cuts.get(next).index();
    return !cut && index > start.index();
  }
}
