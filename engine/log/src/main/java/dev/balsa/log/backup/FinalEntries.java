package dev.balsa.log.backup;

import dev.balsa.core.Entry;
import dev.balsa.core.LogId;
import dev.balsa.log.listing.LogItem;
import dev.balsa.log.listing.LogScanner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Iterates over the effective log entries after a snapshot, skipping entries that are still in the
 * files but were overwritten by a later leader.
 */
final class FinalEntries {
  interface Visitor {
    void accept(Entry entry) throws IOException;
  }

  /** Maps the first index of each run of entries with the same term to that term. */
  private final NavigableMap<Long, Long> terms = new TreeMap<>();

  private long lastIndex;
  private long nextIndex;

  /** Whether corruption may hide entries that follow the snapshot. */
  private boolean hasGap;

  /** Whether the last write is incomplete, or the segment after the last one is missing. */
  private boolean endsAbruptly;

  private FinalEntries(long nextIndex) {
    this.nextIndex = nextIndex;
  }

  /**
   * Visits the entries in order, up to the given index. The files must not change. Entries after
   * corruption are omitted, unless the snapshot covers the corrupt part.
   *
   * @return whether the log may have had further entries
   */
  static boolean forEach(LogScanner log, LogId snapshot, long toIndex, Visitor visitor)
      throws IOException {
    FinalEntries entries = new FinalEntries(snapshot.index() + 1);
    log.cat(entries::note);
    Map.Entry<Long, Long> run = entries.terms.floorEntry(snapshot.index());
    if (run != null && run.getValue() != snapshot.term()) {
      // The member received a snapshot that conflicts with its log and had not yet discarded the
      // log (§7).
      return entries.hasGap;
    }
    try {
      log.cat(item -> entries.visit(item, toIndex, visitor));
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
    // After corruption, the scanner no longer reports missing segments.
    return entries.hasGap || entries.endsAbruptly || entries.nextIndex <= entries.lastIndex;
  }

  private void note(LogItem item) {
    if (item instanceof LogItem.EntryAppended appended) {
      endWith(appended.entry().index(), appended.entry().term());
    } else if (item instanceof LogItem.StartMoved startMoved && startMoved.resets()) {
      endWith(startMoved.start().index(), startMoved.start().term());
    } else if (item instanceof LogItem.Corruption) {
      hasGap = true;
    } else if (item instanceof LogItem.SegmentStart) {
      endsAbruptly = false;
    }
    endsAbruptly |= item instanceof LogItem.SegmentEnd || item instanceof LogItem.TornTail;
  }

  private void endWith(long index, long term) {
    // The corrupt part may have overwritten earlier entries, so later ones need not follow those.
    hasGap &= index >= nextIndex;
    if (hasGap) {
      return;
    }
    terms.tailMap(index, true).clear();
    if (terms.isEmpty() || terms.lastEntry().getValue() != term) {
      terms.put(index, term);
    }
    lastIndex = index;
  }

  /** Index and term identify an entry (§5.3). */
  private void visit(LogItem item, long toIndex, Visitor visitor) {
    if (item instanceof LogItem.EntryAppended appended
        && appended.entry().index() == nextIndex
        && nextIndex <= Math.min(toIndex, lastIndex)
        && Objects.requireNonNull(terms.floorEntry(nextIndex)).getValue()
            == appended.entry().term()) {
      try {
        visitor.accept(appended.entry());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      nextIndex++;
    }
  }
}
