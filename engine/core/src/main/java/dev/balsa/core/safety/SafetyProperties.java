package dev.balsa.core.safety;

import dev.balsa.core.Entry;
import dev.balsa.core.safety.Violation.Property;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Checks the five properties of Figure 3, and that each node votes once per term, over the history
 * of one cluster. The caller reports what the nodes do, in order. Not thread-safe.
 */
public final class SafetyProperties {
  private record Written(Entry entry, long termBefore) {}

  private final Consumer<Violation> listener;
  private final Map<Long, Long> leaders = new TreeMap<>();
  private final Map<Long, Map<Long, Long>> votes = new TreeMap<>();

  /** For each index, the first entry that was seen there with each term. */
  private final List<List<Written>> written = new ArrayList<>();

  private final List<Entry> committed = new ArrayList<>();

  /** For each committed entry, a term by which it was committed. */
  private final List<Long> commitTerms = new ArrayList<>();

  /**
   * Creates a checker for a cluster that has not started.
   *
   * @param listener receives each violation, and may throw
   */
  public SafetyProperties(Consumer<Violation> listener) {
    this.listener = listener;
  }

  /** Returns a view of the entries that any node has committed; entry i is at position i - 1. */
  public List<Entry> committed() {
    return Collections.unmodifiableList(committed);
  }

  /** Reports that a node sends a vote. A request for votes is a vote for its sender. */
  public void voted(long node, long term, long candidate) {
    Long other = votes.computeIfAbsent(node, any -> new TreeMap<>()).putIfAbsent(term, candidate);
    if (other != null && other != candidate) {
      report(
          Property.ONE_VOTE_PER_TERM,
          0,
          "node " + node + " voted for nodes " + other + " and " + candidate + " in term " + term);
    }
  }

  /**
   * Reports that a node becomes leader. It needs only the entries that were committed in earlier
   * terms, because a delayed vote can elect it after a later term has committed others.
   *
   * @param isInLog tests whether the node's log has an entry with the same index and term
   */
  public void elected(long node, long term, Predicate<Entry> isInLog) {
    Long other = leaders.putIfAbsent(term, node);
    if (other != null && other != node) {
      report(
          Property.ELECTION_SAFETY,
          0,
          "nodes " + other + " and " + node + " were both elected in term " + term);
    }
    int required = committed.size();
    while (required > 0 && commitTerms.get(required - 1) >= term) {
      required--;
    }
    // By Log Matching, the last entry covers all earlier ones.
    if (required > 0 && !isInLog.test(committed.get(required - 1))) {
      Entry missing = committed.get(required - 1);
      report(
          Property.LEADER_COMPLETENESS,
          missing.index(),
          "node " + node + " leads term " + term + " without the committed " + text(missing));
    }
  }

  /**
   * Reports that a leader changes its log.
   *
   * @param index the first index that changes
   * @param lastIndex the last index before the change
   */
  public void leaderWrote(long node, long index, long lastIndex) {
    if (index <= lastIndex) {
      report(
          Property.LEADER_APPEND_ONLY,
          index,
          "node " + node + " removed entry " + index + " from its log while it was the leader");
    }
  }

  /**
   * Reports an entry in a node's log. Log Matching is checked by induction: all entries with the
   * same index and term must be equal and must follow an entry of the same term.
   *
   * @param termBefore the term of the preceding entry, or 0 for the first entry
   */
  public void stored(Entry entry, long termBefore) {
    while (written.size() < entry.index()) {
      written.add(new ArrayList<>(1));
    }
    List<Written> atIndex = written.get((int) entry.index() - 1);
    for (Written first : atIndex) {
      if (first.entry().term() == entry.term()) {
        if (first.termBefore() != termBefore || !areEqual(first.entry(), entry)) {
          report(Property.LOG_MATCHING, entry.index(), "two logs differ up to " + text(entry));
        }
        return;
      }
    }
    atIndex.add(new Written(entry, termBefore));
  }

  /**
   * Reports that a node commits or applies an entry. The preceding entry must have been reported.
   *
   * @param term the node's current term
   */
  public void committed(long node, long term, Entry entry) {
    if (entry.index() > committed.size()) {
      committed.add(entry);
      commitTerms.add(Math.max(term, entry.term()));
      return;
    }
    Entry first = committed.get((int) entry.index() - 1);
    if (!areEqual(first, entry)) {
      report(
          Property.STATE_MACHINE_SAFETY,
          entry.index(),
          "node "
              + node
              + " applied an entry of term "
              + entry.term()
              + " at index "
              + entry.index()
              + ", where an entry of term "
              + first.term()
              + " had been applied");
    }
  }

  /** Compares references first, because most entries are shared instances. */
  @SuppressWarnings("ReferenceEquality")
  private static boolean areEqual(Entry one, Entry other) {
    return one == other
        || (one.term() == other.term()
            && one.kind() == other.kind()
            && one.payload().equals(other.payload()));
  }

  private static String text(Entry entry) {
    return "entry " + entry.index() + " of term " + entry.term();
  }

  private void report(Property property, long index, String detail) {
    listener.accept(new Violation(property, index, detail));
  }
}
