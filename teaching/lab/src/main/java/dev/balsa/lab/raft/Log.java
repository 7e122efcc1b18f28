package dev.balsa.lab.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A node's log. As in the paper, the first entry has index 1. Changes reach the disk only when you
 * call {@link RaftServer#persist}. Not thread-safe.
 */
public final class Log {
  private static final int ENTRIES_MAX = 200;

  /** Immutable, because the checker reads the whole log far more often than it changes. */
  private List<LogEntry> entries;

  Log(List<LogEntry> entries) {
    this.entries = List.copyOf(entries);
  }

  /** Returns the index of the last entry, or 0 if the log is empty. */
  public int lastIndex() {
    return entries.size();
  }

  /** Returns the term of the last entry, or 0 if the log is empty. */
  public int lastTerm() {
    return termAt(lastIndex());
  }

  /**
   * Returns the term of an entry, or 0 for index 0, which precedes the first entry.
   *
   * @throws IndexOutOfBoundsException unless the index is from 0 to {@link #lastIndex}
   */
  public int termAt(int index) {
    return index == 0 ? 0 : get(index).term();
  }

  /**
   * Returns an entry.
   *
   * @throws IndexOutOfBoundsException unless the index is from 1 to {@link #lastIndex}
   */
  public LogEntry get(int index) {
    return entries.get(position(index, lastIndex()));
  }

  /**
   * Returns an unmodifiable copy of the entries from an index to the end. The result is empty for
   * {@code lastIndex() + 1}.
   *
   * @throws IndexOutOfBoundsException unless the index is from 1 to {@code lastIndex() + 1}
   */
  public List<LogEntry> entriesFrom(int index) {
    int from = position(index, lastIndex() + 1);
    return from == 0 ? entries : List.copyOf(entries.subList(from, entries.size()));
  }

  /**
   * Adds an entry at the index {@code lastIndex() + 1}.
   *
   * @throws IllegalStateException if the log has 200 entries, which no correct run reaches
   */
  public void append(LogEntry entry) {
    if (entries.size() == ENTRIES_MAX) {
      throw new IllegalStateException(
          "the log has " + ENTRIES_MAX + " entries, far more than the clients have sent");
    }
    List<LogEntry> longer = new ArrayList<>(entries);
    longer.add(Objects.requireNonNull(entry, "the entry is null"));
    entries = List.copyOf(longer);
  }

  /**
   * Deletes the entry at an index and all that follow it. Does nothing for {@code lastIndex() + 1}.
   *
   * @throws IndexOutOfBoundsException unless the index is from 1 to {@code lastIndex() + 1}
   */
  public void deleteFrom(int index) {
    entries = List.copyOf(entries.subList(0, position(index, lastIndex() + 1)));
  }

  private int position(int index, int max) {
    if (index < 1 || index > max) {
      throw new IndexOutOfBoundsException(
          "there is no entry " + index + " in a log whose last index is " + lastIndex());
    }
    return index - 1;
  }

  /** Returns the entries as text, for debugging. */
  @Override
  public String toString() {
    return entries.toString();
  }
}
