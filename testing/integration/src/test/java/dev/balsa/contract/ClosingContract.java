package dev.balsa.contract;

import static dev.balsa.contract.Deployment.newName;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.exception.HoldEndedException;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.recipes.Registration;
import dev.balsa.recipes.Subscription;
import dev.balsa.testing.Await;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How callbacks end and recover; see docs/library/recipes/README.md#callbacks. */
interface ClosingContract extends Deployment {
  /** How long closing waits for a running callback. */
  Duration CLOSE_WAIT = Duration.ofSeconds(1);

  /** The kinds of callbacks that all instances have and that may block. */
  enum Kind {
    LOST_DELIVERY,
    LOST_REGISTRATION,
    LEADER,
    FOLLOWER,
    LEADER_CHANGE,
    LISTEN,
    FOLLOW_MAP,
    FOLLOW_VALUE,
    REACHABILITY
  }

  /** A callback whose event has occurred, and the hold or election that it belongs to, if any. */
  record Triggered(Subscription subscription, AutoCloseable source) implements AutoCloseable {
    Triggered(Subscription subscription) {
      this(subscription, subscription);
    }

    @Override
    public void close() {
      try {
        source.close();
      } catch (HoldEndedException expected) {
        // The loss is the event.
      } catch (Exception e) {
        throw new AssertionError(e);
      }
    }
  }

  private Triggered trigger(Kind kind, Runnable body) throws InterruptedException {
    String name = newName();
    Balsa balsa = first();
    DistributedMap<String, Long> map = balsa.map(name, Long.class);
    LeaderElection election = balsa.election(name);
    return switch (kind) {
      case LOST_DELIVERY -> {
        balsa.queue(name, Long.class).put(1L);
        Delivery<Long> delivery = balsa.queue(name, Long.class).receive();
        Subscription subscription = delivery.onLost(body);
        second().queue(name, Long.class).clear();
        yield new Triggered(subscription, delivery);
      }
      case LOST_REGISTRATION -> {
        Registration<Long> registration = map.register("k", 1L);
        Hold hold = requireNonNull(registration.hold());
        Subscription subscription = hold.onLost(body);
        map.remove("k");
        Await.until(
            "the entry has a new hold", () -> !hold.isHeld() && registration.hold() != null);
        yield new Triggered(subscription, registration);
      }
      case LEADER -> new Triggered(election.onLeader(_ -> body.run()), election.campaign());
      case FOLLOWER -> {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        election.onLeader(_ -> {
          if (isFirst.getAndSet(false)) {
            election.resign();
          }
        });
        yield new Triggered(election.onFollower(_ -> body.run()), election.campaign());
      }
      case LEADER_CHANGE -> new Triggered(election.onLeaderChange(_ -> body.run()), election);
      case LISTEN -> {
        Subscription subscription = map.listen(_ -> body.run());
        map.put("k", 1L);
        yield new Triggered(subscription);
      }
      case FOLLOW_MAP -> new Triggered(map.follow(_ -> body.run()));
      case FOLLOW_VALUE -> new Triggered(balsa.value(name, Long.class).follow(_ -> body.run()));
      case REACHABILITY -> new Triggered(balsa.onReachabilityChange(_ -> body.run()));
    };
  }

  @ParameterizedTest
  @EnumSource
  default void closingASubscriptionWaitsForItsCallback(Kind kind) throws Exception {
    assertCloseWaits(kind, false);
  }

  @ParameterizedTest
  @EnumSource(names = {"LOST_DELIVERY", "LOST_REGISTRATION", "LEADER", "FOLLOWER", "LEADER_CHANGE"})
  default void closingAHoldOrElectionWaitsForItsCallback(Kind kind) throws Exception {
    assertCloseWaits(kind, true);
  }

  private void assertCloseWaits(Kind kind, boolean closesSource) throws Exception {
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
    AtomicBoolean hasReturned = new AtomicBoolean();
    Runnable body =
        () -> {
          started.complete(true);
          hasReturned.set(mayReturn.join());
        };
    try (Triggered callback = trigger(kind, body)) {
      Await.result(started);
      var _ = mayReturn.completeOnTimeout(true, BRIEFLY.toMillis(), TimeUnit.MILLISECONDS);
      long startNanos = System.nanoTime();
      (closesSource ? callback : callback.subscription()).close();
      assertThat(hasReturned.get() || System.nanoTime() - startNanos >= CLOSE_WAIT.toNanos())
          .as("close has waited for the callback, or for as long as it may")
          .isTrue();
      Await.result(callback.subscription().terminated());
    }
  }

  @ParameterizedTest
  @EnumSource(
      names = {"LOST_DELIVERY", "LOST_REGISTRATION"},
      mode = EnumSource.Mode.EXCLUDE)
  default void callbackThatThrowsIsCalledAgain(Kind kind) throws Exception {
    AtomicInteger calls = new AtomicInteger();
    Runnable body =
        () -> {
          if (calls.incrementAndGet() <= (kind == Kind.LEADER ? 1 : 2)) {
            throw new CallbackContract.PlantedError();
          }
        };
    try (var _ = trigger(kind, body)) {
      Await.until("a call succeeds", () -> calls.get() > (kind == Kind.LEADER ? 1 : 2));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LOST_DELIVERY", "LOST_REGISTRATION"})
  default void actionThatThrowsFailsItsSubscription(Kind kind) throws Exception {
    Runnable body =
        () -> {
          throw new CallbackContract.PlantedError();
        };
    try (Triggered callback = trigger(kind, body)) {
      assertThat(callback.subscription().terminated())
          .failsWithin(Await.TIMEOUT)
          .withThrowableThat()
          .withCauseInstanceOf(CallbackContract.PlantedError.class);
    }
  }
}
