package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.exception.HoldEndedException;
import dev.balsa.exception.LockLostException;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.DistributedLock;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.recipes.MapChange;
import dev.balsa.recipes.Subscription;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the contract of callbacks at exact interleavings, in simulated time. */
@FaultsTest
class CallbackEndTest {
  private final TestCluster cluster = new TestCluster(1, 1);
  private final BalsaMember member = cluster.member(cluster.leader());
  private final List<String> events = new ArrayList<>();

  @AfterEach
  void closeCluster() {
    cluster.close();
  }

  /** The ways in which the application ends a hold. */
  enum Ending {
    LOCK,
    UNLOCK,
    READ_LOCK,
    PERMIT,
    TERM,
    DELIVERY,
    DONE,
    REDELIVER,
    DONE_IN_TRANSACTION;

    Class<?> failure() {
      return this == DONE_IN_TRANSACTION ? LockLostException.class : HoldEndedException.class;
    }
  }

  private record Held(Hold hold, Runnable end) {
    Held(Hold hold) {
      this(hold, hold::close);
    }
  }

  private Held acquireAndLose(Ending ending) throws InterruptedException {
    Balsa balsa = cluster.client();
    balsa.queue("q", Long.class).put(1L);
    Delivery<Long> delivery = balsa.queue("q", Long.class).receive();
    DistributedLock lock = balsa.lock("l");
    Held held =
        switch (ending) {
          case LOCK -> new Held(lock.acquire());
          case UNLOCK -> {
            lock.lock();
            yield new Held(lock.current(), lock::unlock);
          }
          case READ_LOCK -> new Held(balsa.readWriteLock("l").readLock().acquire());
          case PERMIT -> new Held(balsa.semaphore("s", 1).acquire(1));
          case TERM -> new Held(balsa.election("e").campaign().waitUntilLeader());
          case DELIVERY -> new Held(delivery);
          case DONE -> new Held(delivery, delivery::done);
          case REDELIVER -> new Held(delivery, () -> delivery.redeliverAfter(ofSeconds(1)));
          case DONE_IN_TRANSACTION ->
              new Held(delivery, () -> balsa.runInTransaction(tx -> tx.done(delivery)));
        };
    cluster.isolate(balsa);
    cluster.advance(ofSeconds(11));
    return held;
  }

  private Runnable callbackOf(Duration length) {
    return () -> {
      events.add("started");
      cluster.advance(length);
      events.add("returned");
    };
  }

  @ParameterizedTest
  @EnumSource
  void pendingActionDoesNotStartAfterItsHoldHasEnded(Ending ending) throws Exception {
    Held held = acquireAndLose(ending);
    held.hold.onLost(callbackOf(ofMillis(1)));
    assertThatThrownBy(held.end::run).isInstanceOf(ending.failure());
    held.hold.onLost(callbackOf(ofMillis(1)));
    cluster.advance(ofSeconds(1));
    assertThat(events).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void endingAHoldWaitsForItsRunningAction(Ending ending) throws Exception {
    Held held = acquireAndLose(ending);
    held.hold.onLost(callbackOf(ofMillis(500)));
    cluster.advance(ofMillis(1));
    assertThatThrownBy(held.end::run).isInstanceOf(ending.failure());
    assertThat(events).containsExactly("started", "returned");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closingAnElectionEndsTheActionsOfItsLostTerm(boolean isRunning) throws Exception {
    Balsa client = cluster.client();
    LeaderElection election = client.election("e").campaign();
    Hold hold = election.waitUntilLeader();
    cluster.isolate(client);
    cluster.advance(ofSeconds(11));
    hold.onLost(callbackOf(ofMillis(500)));
    if (isRunning) {
      cluster.advance(ofMillis(1));
    }
    election.close();
    events.add("closed");
    hold.onLost(callbackOf(ofMillis(1)));
    cluster.advance(ofSeconds(1));
    assertThat(events).endsWith("closed");
  }

  /** The kinds of callbacks that may block. */
  enum Kind {
    LOST,
    LEADER,
    LEADER_CHANGE,
    RAFT_LEADER,
    LISTEN,
    FOLLOW,
    REACHABILITY
  }

  /** Registers a callback, and returns soon after it has started. */
  private Subscription start(Kind kind, Runnable body) throws InterruptedException {
    DistributedMap<String, Long> map = member.map("m", Long.class);
    Subscription subscription =
        switch (kind) {
          case LOST -> requireNonNull(map.register("k", 1L).hold()).onLost(body);
          case LEADER -> member.election("e").campaign().onLeader(hold -> body.run());
          case LEADER_CHANGE -> member.election("e").onLeaderChange(leader -> body.run());
          case RAFT_LEADER -> member.onRaftLeader(term -> body.run());
          case LISTEN -> map.listen(change -> body.run());
          case FOLLOW -> map.follow(state -> body.run());
          case REACHABILITY -> member.onReachabilityChange(isReachable -> body.run());
        };
    map.remove("k");
    map.put("other", 1L);
    for (int i = 0; i < 1000 && events.isEmpty(); i++) {
      cluster.advance(ofMillis(1));
    }
    return subscription;
  }

  @ParameterizedTest
  @EnumSource
  void closingTheInstanceWaitsForARunningCallback(Kind kind) throws Exception {
    start(kind, callbackOf(ofMillis(900)));
    member.close();
    assertThat(events).containsExactly("started", "returned");
    cluster.client();
    cluster.advance(ofSeconds(2));
    assertThat(events).hasSize(2);
  }

  @ParameterizedTest
  @EnumSource
  void closeWaitsOneSecondForABlockedCallback(Kind kind) throws Exception {
    Subscription subscription = start(kind, callbackOf(ofSeconds(5)));
    Duration before = cluster.elapsed();
    subscription.close();
    assertThat(cluster.elapsed().minus(before)).isBetween(ofMillis(990), ofMillis(1010));
    cluster.advance(ofSeconds(10));
    assertThat(events).containsExactly("started", "returned");
  }

  @ParameterizedTest
  @EnumSource
  void callbackThatClosesItsSubscriptionDoesNotWaitForItself(Kind kind) throws Exception {
    AtomicReference<Subscription> own = new AtomicReference<>();
    Runnable body =
        () -> {
          events.add("started");
          cluster.advance(ofSeconds(2));
          Duration before = cluster.elapsed();
          requireNonNull(own.get()).close();
          events.add("waited " + cluster.elapsed().minus(before).toMillis());
        };
    own.set(start(kind, body));
    cluster.advance(ofSeconds(5));
    assertThat(events).containsExactly("started", "waited 0");
  }

  @Test
  void closingTheInstanceReportsItsLostHoldsBeforeItReturns() throws Exception {
    Balsa client = cluster.client();
    client.lock("l").acquire().onLost(callbackOf(ofMillis(900)));
    client.close();
    assertThat(events).containsExactly("started", "returned");
  }

  private LeaderElection leadUntilInterrupted() {
    LeaderElection election = member.election("e");
    election.onFollower(token -> events.add("follower"));
    election.onLeader(hold -> {
      cluster.advance(ofSeconds(60));
      events.add("interrupted " + Thread.interrupted());
    });
    election.campaign();
    cluster.advance(ofSeconds(1));
    return election;
  }

  @Test
  void closingTheHoldOfATermStopsOnLeader() throws Exception {
    leadUntilInterrupted().waitUntilLeader().close();
    assertThat(events).startsWith("interrupted true");
  }

  @Test
  void closingAnElectionWaitsForTheOnLeaderThatItInterrupts() {
    leadUntilInterrupted().close();
    assertThat(events).containsExactly("interrupted true", "follower");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void onFollowerIsRepeatedBeforeTheHandoverAndNeverEndsTheElection(int failures) throws Exception {
    LeaderElection election = member.election("e");
    Hold hold = election.campaign().waitUntilLeader();
    Subscription subscription =
        election.onFollower(token -> {
          events.add("held " + hold.isHeld());
          if (events.size() <= failures) {
            throw new IllegalStateException("planted");
          }
        });
    var terminated = subscription.terminated();
    cluster.advance(ofSeconds(1));
    election.resign();
    cluster.advance(ofSeconds(2));
    assertThat(events).hasSize(4).containsOnly("held true");
    assertThat(hold.isHeld()).isFalse();
    assertThat(terminated).isNotDone();
    assertThat(election.isLeader()).isTrue();
  }

  @Test
  void indexRecoversFromFailuresOfAChangeAndOfItsGap() {
    DistributedMap<String, Long> prices = member.map("prices", Long.class);
    Map<String, Long> index = new HashMap<>();
    AtomicInteger calls = new AtomicInteger();
    prices.listen(change -> {
      events.add(change.getClass().getSimpleName());
      if (calls.incrementAndGet() <= 4) {
        throw new IllegalStateException("planted");
      }
      if (change instanceof MapChange.Gap) {
        index.putAll(prices.all());
      }
    });
    prices.putAll(Map.of("tea", 3L, "milk", 2L));
    cluster.advance(ofSeconds(1));
    assertThat(events).as("the pauses grow").containsExactly("Put", "Gap", "Gap", "Gap");
    cluster.advance(ofSeconds(1));
    assertThat(events).containsExactly("Put", "Gap", "Gap", "Gap", "Gap", "Put");
    assertThat(index).isEqualTo(prices.all());
  }
}
