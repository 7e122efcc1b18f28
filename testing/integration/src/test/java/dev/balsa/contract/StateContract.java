package dev.balsa.contract;

import static dev.balsa.contract.Deployment.assertRejected;
import static dev.balsa.contract.Deployment.newName;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.exception.LockLostException;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RejectedException.Reason;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.recipes.PartitionTask;
import dev.balsa.recipes.Registration;
import dev.balsa.recipes.Subscription;
import dev.balsa.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Registered entries, and the calls that give the current state of a structure. */
interface StateContract extends Deployment {
  private static <T> T next(BlockingQueue<T> states) {
    Await.until("the listener is called", () -> !states.isEmpty());
    return states.remove();
  }

  @Test
  default void registrationHasTakenEffectWhenEachCallReturns() throws Exception {
    String name = newName();
    DistributedMap<String, String> seen = second().map(name, String.class);
    seen.put("k", "permanent");
    Registration<String> registration = first().map(name, String.class).register("k", "1");
    Hold hold = requireNonNull(registration.hold());
    assertThat(seen.get("k")).isEqualTo("1");
    registration.set("2");
    assertThat(seen.get("k")).isEqualTo("2");
    first().runInTransaction(tx -> tx.require(hold));

    registration.close();
    assertThat(seen.all()).isEmpty();
    assertThat(hold.isHeld()).isFalse();
    Await.result(registration.terminated());
    assertThatIllegalStateException().isThrownBy(() -> registration.set("3"));
  }

  @Test
  default void partitionsAreDividedAndHandedOver() throws Exception {
    record Owned(Balsa balsa, Map<Integer, Hold> holds) implements PartitionTask {
      @Override
      public void run(int partition, Hold hold) throws InterruptedException {
        holds.put(partition, hold);
        try {
          balsa.sleep(Duration.ofDays(1));
        } finally {
          holds.remove(partition);
        }
      }
    }
    String name = newName();
    Map<Integer, Hold> older = new ConcurrentHashMap<>();
    Map<Integer, Hold> newer = new ConcurrentHashMap<>();
    Subscription leaving = first().partitions(name, 301).join("older", new Owned(first(), older));
    Await.until("one instance has all", () -> older.size() == 301);
    Subscription staying = second().partitions(name, 301).join("newer", new Owned(second(), newer));
    Await.until("each has half", () -> older.size() == 151 && newer.size() == 150);
    int moving = older.keySet().iterator().next();
    Hold old = older.get(moving);
    assertThat(second().partitions(name, 301).owner(moving)).contains("older");
    assertThat(second().partitions(name, 301).owners()).hasSize(301).containsEntry(moving, "older");
    assertThatIllegalStateException()
        .isThrownBy(() -> second().partitions(name, 30).join(new Owned(second(), newer)))
        .withMessageContaining("has 301 partitions, not 30");

    leaving.close();
    Await.until("the other has all", () -> newer.size() == 301);
    assertThat(newer.get(moving).token()).isGreaterThan(old.token());
    second().runInTransaction(tx -> tx.require(newer.get(moving)));
    staying.close();
    Await.result(staying.terminated());
    assertThat(first().partitions(name, 301).owner(moving)).isEmpty();
  }

  @Test
  default void aTimeToLiveCanBeReadAndRenewed() {
    DistributedMap<String, String> map = first().map(newName(), String.class);
    map.put("permanent", "p");
    map.putAll(Map.of("a", "1", "b", "2"), Duration.ofHours(1));

    assertThat(map.setTimeToLive("a", Duration.ofHours(3))).isTrue();
    assertThat(map.setTimeToLive("absent", Duration.ofHours(3))).isFalse();
    first()
        .runInTransaction(tx -> {
          map.within(tx).putAll(Map.of("c", "3"), Duration.ofHours(5));
          map.within(tx).setTimeToLive("b", Duration.ofHours(4));
        });

    assertThat(map.all()).isEqualTo(Map.of("permanent", "p", "a", "1", "b", "2", "c", "3"));
    assertThat(List.of("a", "b", "c"))
        .map(key -> map.timeToLive(key).orElseThrow().plusMinutes(30).toHours())
        .containsExactly(3L, 4L, 5L);
    assertThat(map.timeToLive("permanent")).isEmpty();
    assertThat(map.timeToLive("absent")).isEmpty();
  }

  @Test
  default void aCounterExpiresAfterTheTimeOfItsFirstAddition() {
    DistributedCounter lasting = first().counter(newName());
    assertThat(lasting.addAndGet(2, Duration.ofHours(1))).isEqualTo(2);
    assertThat(lasting.addAndGet(3, Duration.ofMillis(1))).isEqualTo(5);
    assertThat(
            first().<Long>transaction(tx -> lasting.within(tx).addAndGet(1, Duration.ofMillis(1))))
        .isEqualTo(6);

    DistributedCounter brief = first().counter(newName());
    brief.addAndGet(1, Duration.ofMillis(1));
    Await.until("the counter has expired", () -> brief.get() == 0);
    assertThat(lasting.get()).isEqualTo(6);
  }

  @Test
  default void aPermanentCounterGetsTheTimeToLiveOfAnAddition() {
    DistributedCounter logins = first().counter(newName());
    DistributedCounter inTransaction = first().counter(newName());
    DistributedCounter full = first().counter(newName());
    Duration brief = Duration.ofMillis(1);
    logins.set(4);
    inTransaction.add(7);
    full.set(Long.MAX_VALUE);

    assertThatThrownBy(() -> full.addAndGet(1, brief))
        .isInstanceOfSatisfying(
            RejectedException.class,
            e -> assertThat(e.reason()).isEqualTo(RejectedException.Reason.FAILED_PRECONDITION));
    logins.addAndGet(1, brief);
    assertThat(first().<Long>transaction(tx -> inTransaction.within(tx).addAndGet(1, brief)))
        .isEqualTo(8);

    Await.until("the counters have expired", () -> logins.get() + inTransaction.get() == 0);
    assertThat(full.get()).as("a failed call sets no time to live").isEqualTo(Long.MAX_VALUE);
    assertThat(full.addAndGet(-1, Duration.ofHours(1))).isEqualTo(Long.MAX_VALUE - 1);
  }

  @Test
  default void theWaitForTheFirstStateDoesNotEndWithAnUndecodableOne() throws Exception {
    String name = newName();
    second().value(name, String.class).set("text");
    var failure = new CompletableFuture<Exception>();
    var limit = new AtomicReference<Optional<Long>>();
    try (var subscription = first().value(name, Long.class).follow(limit::set, failure::complete)) {
      Await.result(failure);
      assertThat(subscription.awaitFirstCall(Duration.ofMillis(50))).isFalse();

      second().value(name, Long.class).set(7L);
      assertThat(subscription.awaitFirstCall(Await.TIMEOUT)).isTrue();
      assertThat(limit.get()).contains(7L);
    }
  }

  @Test
  default void laterOwnersOfKeyWaitInAnyInstance() {
    String name = newName();
    DistributedMap<String, String> map = first().map(name, String.class);
    Registration<String> owner = map.register("k", "owner");
    map.register("k", "gives up").close();
    second().map(name, String.class).register("k", "gives up").close();
    for (Balsa balsa : List.of(first(), second(), first())) {
      long token = requireNonNull(owner.hold()).token();
      String value = map.get("k");
      Registration<String> next = balsa.map(name, String.class).register("k", "first");
      next.set("after " + token);
      assertThat(next.hold()).isNull();
      assertThat(map.get("k")).isEqualTo(value);
      owner.close();
      Await.until("the next owner takes over", () -> next.hold() != null);
      assertThat(requireNonNull(next.hold()).token()).isGreaterThan(token);
      assertThat(map.get("k")).isEqualTo("after " + token);
      owner = next;
    }
    owner.close();
  }

  @Test
  default void registrationUndoesOtherWrites() {
    String name = newName();
    DistributedMap<String, String> other = second().map(name, String.class);
    try (var registration = first().map(name, String.class).register("k", "own")) {
      Hold hold = requireNonNull(registration.hold());
      List<Runnable> writes =
          List.of(
              () -> other.put("k", "other"),
              () -> other.put("k", "other", Duration.ofHours(1)),
              () -> other.compute("k", _ -> "other"),
              () -> other.remove("k"),
              other::clear);
      for (Runnable write : writes) {
        write.run();
        Await.until("the entry is back", () -> "own".equals(other.get("k")));
      }
      assertThatThrownBy(() -> first().runInTransaction(tx -> tx.require(hold)))
          .isInstanceOf(LockLostException.class);
    }
    assertThat(other.all()).isEmpty();
  }

  @Test
  default void rejectedValueEndsOnlyItsRegistration() {
    DistributedMap<String, String> map = first().map(newName(), String.class);
    String huge = "x".repeat(3 << 20);
    try (var _ = map.register("other", "v");
        var registration = map.register("k", "v")) {
      assertRejected(Reason.TOO_LARGE, () -> map.register("huge", huge));
      assertThat(Await.failure(map.registerInBackground("huge", huge).terminated()))
          .hasMessageContaining("large");
      assertRejected(Reason.TOO_LARGE, () -> registration.set(huge));
      assertThat(Await.failure(registration.terminated())).hasMessageContaining("large");
      Await.until("the entry is removed", () -> map.all().equals(Map.of("other", "v")));
    }
  }

  @Test
  default void followerGetsStateAtOnceAndAfterEachTransaction() throws Exception {
    String name = newName();
    DistributedMap<String, Long> map = second().map(name, Long.class);
    map.putAll(Map.of("b", 1L, "c", 1L));
    BlockingQueue<Map<String, Long>> maps = new LinkedBlockingQueue<>();
    BlockingQueue<Optional<Long>> values = new LinkedBlockingQueue<>();
    Subscription subscription = first().map(name, Long.class).follow(maps::add);
    try (subscription;
        var _ = first().value(name, Long.class).follow(values::add)) {
      Map<String, Long> initial = next(maps);
      assertThat(next(values)).isEmpty();
      second()
          .runInTransaction(tx -> {
            map.within(tx).remove("b");
            map.within(tx).put("a", 2L);
            second().value(name, Long.class).within(tx).set(2L);
          });
      assertThat(next(maps)).containsExactly(Map.entry("a", 2L), Map.entry("c", 1L));
      assertThat(next(values)).contains(2L);
      assertThat(initial).isUnmodifiable().isEqualTo(Map.of("b", 1L, "c", 1L));
    }
    Await.result(subscription.terminated());
  }

  @Test
  default void closingInstanceEndsRegistrationsAndFollowersNormally() throws Exception {
    Balsa balsa = newInstance();
    DistributedMap<String, Long> map = balsa.map(newName(), Long.class);
    Registration<Long> registration = map.register("k", 1L);
    Subscription subscription = map.follow(_ -> {});
    balsa.close();
    Await.result(registration.terminated());
    Await.result(subscription.terminated());
    assertRejected(Reason.CLOSED, () -> map.follow(_ -> {}));
    assertRejected(Reason.CLOSED, () -> map.register("k", 1L));
  }

  @Test
  default void electionListsCandidatesOldestFirst() {
    String name = newName();
    LeaderElection observer = second().election(name);
    assertThat(observer.candidates()).isEmpty();
    try (var c = first().election(name).campaign("c")) {
      Await.until("c leads", c::isLeader);
      try (var _ = second().election(name).campaign("a")) {
        Await.until("a stands", () -> observer.candidates().equals(List.of("c", "a")));
        c.resign();
        Await.until("c is last", () -> observer.candidates().equals(List.of("a", "c")));
      }
    }
  }
}
