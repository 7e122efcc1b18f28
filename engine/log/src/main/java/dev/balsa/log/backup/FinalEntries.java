package dev.balsa.log.backup;

import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.LogId;
import dev.balsa.log.listing.LogItem;
import dev.balsa.log.listing.LogScanner;
import java.io.IOException;
import java.io.UncheckedIOException;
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

  private final LogId snapshot;

  /** Maps the first index of each run of entries with the same term to that term. */
  private final NavigableMap<Long, Long> terms = new TreeMap<>();

  private long lastIndex;
  private long nextIndex;

  /** The last entry that is known to be committed, because some snapshot has included it. */
  private long commitIndex;

  /** Whether the log conflicts with a received snapshot, and has not yet been discarded (§7). */
  private boolean conflicts;

  /** Whether entries may have been appended or overwritten since the last one was accepted. */
  private boolean hasGap;

  /** The first entry that probably, but not certainly, follows its predecessor. */
  private long doubtfulIndex = Long.MAX_VALUE;

  private FinalEntries(LogId snapshot) {
    this.snapshot = snapshot;
    this.lastIndex = snapshot.index();
    this.commitIndex = snapshot.index();
    this.nextIndex = snapshot.index() + 1;
  }

  /**
   * Visits the entries in order, up to the given index or the first entry that is lost. The files
   * must not change.
   *
   * @return whether the log may have had further or other entries
   */
  static boolean forEach(LogScanner log, LogId snapshot, long toIndex, Visitor visitor)
      throws IOException {
    FinalEntries entries = new FinalEntries(snapshot);
    log.cat(entries::note);
    try {
      log.cat(item -> entries.visit(item, toIndex, visitor));
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
    return entries.hasGap
        || entries.doubtfulIndex <= entries.lastIndex
        || entries.nextIndex <= entries.lastIndex;
  }

  private void note(LogItem item) {
    switch (item) {
      case LogItem.Gap ignored -> hasGap = true;
      case LogItem.SegmentStart segment -> {
        noteStart(segment.start(), /* resets= */ false);
        hasGap |= !conflicts && segment.firstIndex() > lastIndex + 1;
      }
      case LogItem.StartMoved moved -> noteStart(moved.start(), moved.resets());
      case LogItem.EntryAppended appended -> append(appended.entry());
      default -> {}
    }
  }

  /**
   * Compares the entries with a start of the log, which is always committed. If they lead to it,
   * they are committed too (§5.3). If a snapshot has replaced them instead, they may be obsolete.
   */
  private void noteStart(LogId start, boolean resets) {
    long index = Math.min(start.index(), lastIndex);
    if (index > commitIndex) {
      if (termAt(index) == start.term()) {
        commitIndex = index;
      } else if (resets || index == start.index()) {
        truncateAfter(commitIndex);
        hasGap = true;
      }
    }
    if (resets) {
      restartAt(start);
    }
  }

  /** Notes that the log was emptied, or truncated after an entry that the snapshot covers. */
  private void restartAt(LogId last) {
    // A later start means that the snapshot which replaced the log is lost.
    hasGap = last.index() > snapshot.index();
    if (!hasGap) {
      truncateAfter(snapshot.index());
      conflicts = last.index() == snapshot.index() && last.term() != snapshot.term();
    }
  }

  private void append(Entry entry) {
    long previous = entry.index() - 1;
    if (previous < snapshot.index()) {
      restartAt(new LogId(entry.index(), entry.term()));
    } else if (previous > lastIndex) {
      hasGap |= !conflicts;
    } else if (hasGap || !conflicts) {
      truncateAfter(previous);
      if (!hasGap || bridgesGap(entry)) {
        if (terms.isEmpty() || termAt(previous) != entry.term()) {
          terms.put(entry.index(), entry.term());
        }
        lastIndex = entry.index();
        hasGap = false;
        conflicts = false;
      }
    }
  }

  /** Returns whether an entry follows the last one, although lost records lie between them. */
  private boolean bridgesGap(Entry entry) {
    if (lastIndex == snapshot.index()) {
      return entry.term() >= snapshot.term();
    }
    if (entry.term() == termAt(lastIndex)) {
      // A leader never overwrites its own entries (Figure 3).
      return true;
    }
    if (entry.kind() != EntryKind.NO_OP) {
      // A term begins with a no-op, so a lost entry of this term has overwritten the last one.
      truncateAfter(lastIndex - 1);
      return false;
    }
    // Between consecutive terms, the lost record is a vote, except in the case of Figure 8.
    if (entry.term() == termAt(lastIndex) + 1) {
      doubtfulIndex = Math.min(doubtfulIndex, entry.index());
      return true;
    }
    return false;
  }

  private void truncateAfter(long index) {
    terms.tailMap(index, false).clear();
    lastIndex = index;
    commitIndex = Math.min(commitIndex, index);
    doubtfulIndex = doubtfulIndex > index ? Long.MAX_VALUE : doubtfulIndex;
  }

  private long termAt(long index) {
    return Objects.requireNonNull(terms.floorEntry(index)).getValue();
  }

  /** Index and term identify an entry (§5.3). */
  private void visit(LogItem item, long toIndex, Visitor visitor) {
    if (item instanceof LogItem.EntryAppended appended
        && appended.entry().index() == nextIndex
        && nextIndex <= Math.min(toIndex, lastIndex)
        && termAt(nextIndex) == appended.entry().term()) {
      try {
        visitor.accept(appended.entry());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      nextIndex++;
    }
  }
}
