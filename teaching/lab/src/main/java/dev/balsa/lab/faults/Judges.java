package dev.balsa.lab.faults;

import dev.balsa.lab.faults.Observations.KeyEvent;
import dev.balsa.lab.faults.Observations.LockHold;
import dev.balsa.lab.faults.Observations.WatchAnswer;
import dev.balsa.lab.faults.Observations.Write;
import dev.balsa.simulator.history.Linearizability;
import dev.balsa.simulator.history.Operation;
import dev.balsa.simulator.history.Register;
import dev.balsa.simulator.history.Verdict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Decides whether the observations of a run keep the promises of etcd's API. Pure. */
final class Judges {
  /**
   * The result of one judge.
   *
   * @param checked how many things it has looked at; a judge without evidence does not pass
   * @param unit what these things are
   */
  record Judgement(String name, long checked, String unit, List<String> violations) {
    boolean passed() {
      return checked > 0 && violations.isEmpty();
    }
  }

  private Judges() {}

  static List<Judgement> all(Observations seen) {
    return List.of(
        linearizable(seen),
        writes(seen),
        members(seen),
        watches(seen),
        leases(seen),
        locks(seen),
        new Judgement(
            "errors", seen.operations.size(), "calls", List.copyOf(seen.unexpectedErrors)));
  }

  private static Judgement linearizable(Observations seen) {
    // A write that no member has stored explains no answer, and would double the search.
    Set<String> stored = seen.history().stream().map(KeyEvent::value).collect(Collectors.toSet());
    List<Operation<Register.Action>> history =
        seen.operations.stream()
            .filter(each -> each.answered() || isStored(each.action(), stored))
            .toList();
    List<String> violations =
        switch (new Linearizability(Linearizability.STEPS_MAX).check(Register.EMPTY, history)) {
          case Verdict.Linearizable _ -> List.of();
          case Verdict.NotLinearizable wrong ->
              List.of("no order explains " + history.get(wrong.stuck()));
          case Verdict.OutOfSteps hard ->
              List.of("the search for an order gave up at " + hard.key());
        };
    return new Judgement("linearizable", history.size(), "gets, puts and transactions", violations);
  }

  private static boolean isStored(Register.Action action, Set<String> stored) {
    return (action instanceof Register.Action.Write put && stored.contains(put.value()))
        || (action instanceof Register.Action.CompareAndSet txn && stored.contains(txn.value()));
  }

  /**
   * An answered write happened once, whole, at its revision; an unanswered one so or never; a
   * refused one never.
   */
  private static Judgement writes(Observations seen) {
    Map<String, List<KeyEvent>> byValue =
        seen.history().stream().collect(Collectors.groupingBy(KeyEvent::value));
    List<String> violations = new ArrayList<>();
    for (Write write : seen.writes) {
      List<KeyEvent> found = byValue.getOrDefault(write.value(), List.of());
      boolean tookEffectUnanswered = write.revision() == Write.UNANSWERED && !found.isEmpty();
      long revision = tookEffectUnanswered ? found.getFirst().revision() : write.revision();
      List<KeyEvent> expected =
          revision > 0
              ? write.keys().stream()
                  .map(key -> new KeyEvent(revision, key, write.value()))
                  .toList()
              : List.of();
      if (!found.equals(expected)) {
        violations.add("for " + write + " the store has " + found);
      }
    }
    return new Judgement("writes", seen.writes.size(), "writes", violations);
  }

  /** All members end with the same events, and with events for every revision. */
  private static Judgement members(Observations seen) {
    List<String> violations = new ArrayList<>();
    if (Set.copyOf(seen.histories.values()).size() > 1
        || Set.copyOf(seen.hashes.values()).size() > 1) {
      violations.add("the members differ in their events or in their hashes " + seen.hashes);
    }
    long revision = 1;
    for (KeyEvent event : seen.history()) {
      if (event.revision() != revision && event.revision() != revision + 1) {
        violations.add("revision " + event.revision() + " follows " + revision);
      }
      revision = event.revision();
    }
    return new Judgement("members", revision - 1, "revisions", violations);
  }

  /**
   * A watcher gets every event once and in order; no answer splits a revision or claims too much.
   */
  private static Judgement watches(Observations seen) {
    List<String> violations = new ArrayList<>();
    seen.watchers.forEach((watcher, answers) ->
        firstViolation(answers, seen.history())
            .ifPresent(text -> violations.add("watcher " + watcher + " " + text)));
    return new Judgement(
        "watches", (long) seen.watchers.size() * seen.history().size(), "events", violations);
  }

  private static Optional<String> firstViolation(
      Collection<WatchAnswer> answers, List<KeyEvent> history) {
    Deque<KeyEvent> due = new ArrayDeque<>(history);
    for (WatchAnswer answer : answers) {
      for (KeyEvent event : answer.events()) {
        KeyEvent expected = due.pollFirst();
        if (!event.equals(expected)) {
          return Optional.of("got " + event + " instead of " + expected);
        }
      }
      if (!due.isEmpty() && due.getFirst().revision() <= answer.upToRevision()) {
        return Optional.of(
            "reached revision " + answer.upToRevision() + " without " + due.getFirst());
      }
    }
    return due.stream().findFirst().map(event -> "never got " + event);
  }

  /** A lease lives as long as it was promised, and it ends once its client stops renewing it. */
  private static Judgement leases(Observations seen) {
    List<String> violations = new ArrayList<>();
    seen.promisedNanos.forEach((key, promised) -> {
      Long gone = seen.goneNanos.get(key);
      if (gone == null) {
        violations.add(key + " never ended");
      } else if (gone < promised) {
        violations.add(
            key + " ended " + TimeUnit.NANOSECONDS.toMillis(promised - gone) + " ms early");
      }
    });
    return new Judgement("leases", seen.promisedNanos.size(), "leases", violations);
  }

  private static Judgement locks(Observations seen) {
    List<LockHold> holds =
        seen.holds.stream().sorted(Comparator.comparingLong(LockHold::fromNanos)).toList();
    List<String> violations = new ArrayList<>();
    for (int i = 1; i < holds.size(); i++) {
      if (holds.get(i).fromNanos() < holds.get(i - 1).toNanos()) {
        violations.add(holds.get(i) + " overlaps " + holds.get(i - 1));
      }
    }
    return new Judgement("locks", holds.size(), "holds", violations);
  }
}
