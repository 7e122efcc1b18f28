package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestLifecycle.Outcome;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RequestLifecycleTest {
  /**
   * A write and the outcomes reported to its client as the server and the node take their steps.
   */
  private static final class Write {
    final RequestLifecycle lifecycle = new RequestLifecycle();
    final List<Outcome> told = new ArrayList<>();
    boolean proposed;
    boolean applied;
    boolean lost;
    boolean beganTooLate;

    /** Simulates a worker picking up the request. */
    void propose() {
      boolean completed = !lifecycle.isOpen();
      proposed = lifecycle.propose();
      beganTooLate = proposed && completed;
    }

    void apply() {
      if (proposed) {
        applied = true;
        lifecycle.applied();
      }
    }

    void lose() {
      if (proposed) {
        lost = true;
        tell(
            lifecycle.fail(
                new CompletionException(new NotDone(NotDone.Reason.LOST, "another entry"))));
      }
    }

    void loseSight() {
      if (proposed) {
        tell(lifecycle.fail(new RequestException.Unknown("no response")));
      }
    }

    void complete() {
      if (applied && lifecycle.complete()) {
        told.add(Outcome.DONE);
      }
    }

    /** Simulates a timeout, a rejection by the server, or a client disconnect. */
    void abort() {
      tell(lifecycle.abort());
    }

    private void tell(@Nullable Outcome outcome) {
      if (outcome != null) {
        told.add(outcome);
      }
    }
  }

  @Test
  void reportsOneCorrectOutcomeInAnyInterleaving() {
    List<Consumer<Write>> port = List.of(Write::abort, Write::abort);
    Set<Outcome> reported = EnumSet.noneOf(Outcome.class);
    int orders = 0;
    for (List<Consumer<Write>> node :
        List.<List<Consumer<Write>>>of(
            List.of(Write::propose, Write::apply, Write::complete),
            List.of(Write::propose, Write::lose),
            List.of(Write::propose, Write::loseSight, Write::apply))) {
      for (List<Consumer<Write>> order : interleaved(node, port)) {
        Write write = new Write();
        order.forEach(step -> step.accept(write));
        assertThat(write.told).hasSize(1);
        assertThat(write.beganTooLate).isFalse();
        Outcome outcome = write.told.getFirst();
        if (outcome == Outcome.NOT_DONE) {
          assertThat(write.applied).isFalse();
          assertThat(!write.proposed || write.lost).isTrue();
        } else if (outcome == Outcome.DONE) {
          assertThat(write.applied).isTrue();
        }
        assertThat(write.lifecycle.isOpen()).isFalse();
        assertThat(write.lifecycle.propose()).isFalse();
        reported.add(outcome);
        orders++;
      }
    }
    assertThat(orders).isEqualTo(10 + 6 + 10);
    assertThat(reported).containsExactlyInAnyOrder(Outcome.values());
  }

  private static <T> List<List<T>> interleaved(List<T> one, List<T> other) {
    if (one.isEmpty() || other.isEmpty()) {
      return List.of(one.isEmpty() ? other : one);
    }
    List<List<T>> all = new ArrayList<>();
    interleaved(one.subList(1, one.size()), other).forEach(rest -> all.add(with(one, rest)));
    interleaved(one, other.subList(1, other.size())).forEach(rest -> all.add(with(other, rest)));
    return all;
  }

  private static <T> List<T> with(List<T> from, List<T> rest) {
    List<T> whole = new ArrayList<>(List.of(from.getFirst()));
    whole.addAll(rest);
    return whole;
  }

  @Test
  void proposesOnlyOnce() {
    RequestLifecycle lifecycle = new RequestLifecycle();
    assertThat(lifecycle.propose()).isTrue();
    assertThat(lifecycle.propose()).isFalse();
    assertThat(lifecycle.abort()).isEqualTo(Outcome.UNKNOWN);
  }

  @Test
  void failedReadIsAlwaysNotDone() {
    assertThat(new RequestLifecycle().fail(new RequestException.Unknown("late")))
        .isEqualTo(Outcome.NOT_DONE);
  }
}
