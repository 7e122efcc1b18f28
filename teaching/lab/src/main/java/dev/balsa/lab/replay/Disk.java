package dev.balsa.lab.replay;

import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.Recovered;
import dev.balsa.core.TermRun;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A model of a node's disk, built from the writes that its core requests. Not thread-safe. */
final class Disk {
  /**
   * A possible state of the disk.
   *
   * @param start the start of the log
   * @param entries all entries after the start
   */
  record Content(HardState hardState, LogId start, List<Entry> entries) {
    static final Content NOTHING = new Content(HardState.INITIAL, LogId.ORIGIN, List.of());

    long lastIndex() {
      return start.index() + entries.size();
    }

    @Nullable Entry entry(long index) {
      return index > start.index() && index <= lastIndex()
          ? entries.get((int) (index - start.index() - 1))
          : null;
    }

    private Content after(Effect.Persist write) {
      HardState newHardState = write.hardState() == null ? hardState : write.hardState();
      LogId newStart = write.start() == null ? start : write.start();
      if (write.entries().isEmpty() && newStart.equals(start)) {
        return new Content(newHardState, start, entries);
      }
      List<Entry> log = new ArrayList<>();
      Entry atStart = entry(newStart.index());
      boolean held =
          newStart.equals(start) || (atStart != null && atStart.term() == newStart.term());
      long keptBefore =
          write.entries().isEmpty() ? Long.MAX_VALUE : write.entries().getFirst().index();
      for (int i = 0; i < entries.size() && held; i++) {
        Entry each = entries.get(i);
        if (each.index() > newStart.index() && each.index() < keptBefore) {
          log.add(each);
        }
      }
      log.addAll(write.entries());
      return new Content(newHardState, newStart, log);
    }

    /** Returns whether recovery from this content would produce {@code found}. */
    private boolean fits(Recovered found) {
      if (!hardState.equals(found.hardState())
          || !start.equals(found.start())
          || lastIndex() != found.lastIndex()
          || !terms().equals(found.terms())) {
        return false;
      }
      int older = entries.size() - found.recent().size();
      return older >= 0 && entries.subList(older, entries.size()).equals(found.recent());
    }

    private List<TermRun> terms() {
      List<TermRun> runs = new ArrayList<>();
      for (Entry each : entries) {
        if (runs.isEmpty() || runs.getLast().term() != each.term()) {
          runs.add(new TermRun(each.term(), each.index()));
        }
      }
      return runs;
    }
  }

  private final Deque<Effect.Persist> pending = new ArrayDeque<>();
  private Content content = Content.NOTHING;
  private long requested;
  private long durable;

  /** Records a write that the core requested. */
  void write(Effect.Persist write) {
    pending.add(write);
    requested = write.sequence();
  }

  /**
   * Marks all writes up to the given sequence number as durable.
   *
   * @return false if that write was never requested or is already durable
   */
  boolean markDurable(long sequence) {
    if (sequence <= durable || sequence > requested) {
      return false;
    }
    durable = sequence;
    while (!pending.isEmpty() && pending.getFirst().sequence() <= sequence) {
      content = content.after(pending.removeFirst());
    }
    return true;
  }

  /**
   * Returns all possible states of the disk: the durable one, followed by the state after each
   * pending write.
   */
  List<Content> candidates() {
    List<Content> all = new ArrayList<>(List.of(content));
    for (Effect.Persist write : pending) {
      all.add(all.getLast().after(write));
    }
    return all;
  }

  /** Returns the index that precedes the first durable entry. */
  long startIndex() {
    return content.start().index();
  }

  /** Returns the entry at an index, whether durable or pending, or null if there is none. */
  @Nullable Entry entry(long index) {
    for (var writes = pending.descendingIterator(); writes.hasNext(); ) {
      for (Entry each : writes.next().entries()) {
        if (each.index() == index) {
          return each;
        }
      }
    }
    return content.entry(index);
  }

  /**
   * Checks the state that a node recovered at a restart, and continues from it.
   *
   * @param killed whether the end of its transcript may be missing
   * @param committed the index up to which the log must be unchanged
   * @return a description of the inconsistency, or null if there is none
   */
  @Nullable String restart(Recovered found, boolean killed, long committed) {
    Content before = content;
    @Nullable Content fitting = null;
    for (Content each : candidates()) {
      fitting = each.fits(found) ? each : fitting;
    }
    pending.clear();
    requested = 0;
    durable = 0;
    if (fitting == null && killed && isPlausibleSuccessor(before, found, committed)) {
      fitting = content(before, found);
    }
    if (fitting == null) {
      return "the node restarted with term "
          + found.hardState().term()
          + ", vote "
          + found.hardState().votedFor()
          + " and "
          + found.lastIndex()
          + " entries, but it had written term "
          + before.hardState().term()
          + ", vote "
          + before.hardState().votedFor()
          + " and "
          + before.lastIndex()
          + " entries";
    }
    content = fitting;
    return null;
  }

  /** Returns whether turns missing from a killed process's transcript could explain the change. */
  private static boolean isPlausibleSuccessor(Content before, Recovered found, long committed) {
    HardState then = before.hardState();
    HardState now = found.hardState();
    boolean voteHolds =
        now.term() > then.term()
            || (now.term() == then.term()
                && (then.votedFor() == HardState.NONE || then.votedFor() == now.votedFor()));
    Content after = content(before, found);
    for (long index = after.start().index() + 1; index <= committed; index++) {
      Entry held = before.entry(index);
      if (held != null && !held.equals(after.entry(index))) {
        return false;
      }
    }
    return voteHolds && after.fits(found);
  }

  /**
   * Returns the recovered content, completed with the older entries that recovery does not report.
   */
  private static Content content(Content before, Recovered found) {
    long older = found.lastIndex() - found.recent().size();
    List<Entry> entries = new ArrayList<>();
    for (Entry each : before.entries()) {
      if (each.index() > found.start().index() && each.index() <= older) {
        entries.add(each);
      }
    }
    entries.addAll(found.recent());
    return new Content(found.hardState(), found.start(), entries);
  }
}
