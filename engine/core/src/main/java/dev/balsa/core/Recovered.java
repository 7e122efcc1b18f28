package dev.balsa.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state recovered from disk at startup.
 *
 * @param hardState the term and vote
 * @param snapshot the latest snapshot, or null if there is none; its index is between the start of
 *     the log and the last index, inclusive
 * @param start the start of the log
 * @param terms the terms of all log entries as runs, ascending in both fields; empty for an empty
 *     log
 * @param lastIndex the index of the last entry, or that of {@code start} for an empty log
 * @param configurations the configurations in the log, in order; those covered by the snapshot may
 *     be omitted
 * @param recent a contiguous suffix of the log that ends at {@code lastIndex}; may be empty
 */
public record Recovered(
    HardState hardState,
    @Nullable SnapshotMeta snapshot,
    LogId start,
    List<TermRun> terms,
    long lastIndex,
    List<ConfigurationAt> configurations,
    List<Entry> recent) {
  /** The state of a server that has never run. */
  public static final Recovered NOTHING = new Recovered(HardState.INITIAL, List.of(), 0, List.of());

  /** Creates a state without a snapshot or configuration entries. */
  public Recovered(HardState hardState, List<TermRun> terms, long lastIndex, List<Entry> recent) {
    this(hardState, null, LogId.ORIGIN, terms, lastIndex, List.of(), recent);
  }

  /**
   * Validates that the values are consistent.
   *
   * @throws IllegalArgumentException if they are not
   */
  public Recovered {
    terms = List.copyOf(terms);
    configurations = List.copyOf(configurations);
    recent = List.copyOf(recent);
    long index = start.index();
    long term = start.term();
    boolean first = true;
    for (TermRun run : terms) {
      boolean follows =
          first
              ? run.firstIndex() == index + 1 && run.term() >= Math.max(term, 1)
              : run.firstIndex() > index && run.term() > term;
      require(follows, "term runs must ascend from the start of the log");
      index = run.firstIndex();
      term = run.term();
      first = false;
    }
    require(
        terms.isEmpty() == (lastIndex == start.index()) && index <= lastIndex,
        "the last index must have a term");
    require(
        snapshot == null
            ? start.index() == 0
            : snapshot.index() >= start.index() && snapshot.index() <= lastIndex,
        "the snapshot index must be between the start and the end of the log");
    require(term <= hardState.term(), "the log contains a higher term than the hard state");
    long before = start.index();
    for (ConfigurationAt each : configurations) {
      require(
          each.index() > before && each.index() <= lastIndex && !each.configuration().isNone(),
          "configuration indexes must be ascending and within the log");
      before = each.index();
    }
    require(
        recent.size() <= lastIndex - start.index(),
        "there are more recent entries than the log contains");
    long expected = lastIndex - recent.size();
    int run = 0;
    for (Entry entry : recent) {
      expected++;
      while (run + 1 < terms.size() && terms.get(run + 1).firstIndex() <= expected) {
        run++;
      }
      require(entry.index() == expected, "recent entries must be contiguous up to the last index");
      require(
          entry.term() == terms.get(run).term(), "the terms of recent entries must match the log");
    }
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
