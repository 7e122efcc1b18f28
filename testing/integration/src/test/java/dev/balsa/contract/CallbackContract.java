package dev.balsa.contract;

import static dev.balsa.contract.Deployment.inBackground;
import static dev.balsa.contract.Deployment.newName;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.codec.Codec;
import dev.balsa.exception.LockLostException;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.recipes.MapChange;
import dev.balsa.testing.Await;
import dev.balsa.testing.Seeds;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Callbacks and asynchronous calls that fail, time out or are canceled. */
interface CallbackContract extends Deployment {
  /** The failure of the application's code. */
  final class PlantedError extends Error {
    private static final long serialVersionUID = 1;
  }

  private static <T> T fail() {
    throw new PlantedError();
  }

  @Test
  default void failedFunctionChangesNothingAndBlocksNoLaterUpdate() {
    String name = newName();
    DistributedMap<String, Long> map = first().map(name, Long.class);
    map.put("k", 1L);
    assertThatThrownBy(() -> map.asMap().compute("k", (_, _) -> fail()))
        .isInstanceOf(PlantedError.class);
    assertThatThrownBy(() -> map.asMap().computeIfAbsent("absent", _ -> fail()))
        .isInstanceOf(PlantedError.class);
    assertThat(map.asMap().merge("k", 1L, Long::sum)).isEqualTo(2);
    assertThat(map.asMap().computeIfAbsent("absent", _ -> 3L)).isEqualTo(3);
  }

  @Test
  default void failedTransactionChangesNoStructureAndKeepsItsDelivery() throws Exception {
    String name = newName();
    Balsa balsa = first();
    DistributedQueue<String> queue = balsa.queue(name, String.class);
    queue.put("a");
    try (var delivery = queue.receive()) {
      assertThatThrownBy(() ->
              balsa.transaction(tx -> {
                tx.done(delivery);
                balsa.value(name, String.class).within(tx).set("v");
                balsa.map(name, String.class).within(tx).put("k", "v");
                balsa.set(name, String.class).within(tx).add("v");
                balsa.deque(name, String.class).within(tx).addLast("v");
                balsa.counter(name).within(tx).add(1);
                queue.within(tx).put("b");
                return fail();
              }))
          .isInstanceOf(PlantedError.class);
      assertThat(delivery.isHeld()).isTrue();
    }
    assertThat(balsa.value(name, String.class).get()).isNull();
    assertThat(balsa.map(name, String.class).size()).isZero();
    assertThat(balsa.set(name, String.class).size()).isZero();
    assertThat(balsa.deque(name, String.class).size()).isZero();
    assertThat(balsa.counter(name).addAndGet(1)).isOne();
    assertThat(second().queue(name, String.class).take()).isEqualTo("a");
    assertThat(queue.size()).isZero();
  }

  @Test
  default void failedStageOrCancellationAffectsNoOtherWrite() throws Exception {
    String name = newName();
    Balsa balsa = first();
    List<Callable<CompletableFuture<?>>> writes =
        List.of(
            () -> balsa.value(name, String.class).setAsync("v"),
            () -> balsa.map(name, String.class).putAsync("k", "v"),
            () -> balsa.deque(name, String.class).addLastAsync("v"),
            () -> balsa.counter(name).addAsync(1));
    for (Callable<CompletableFuture<?>> write : writes) {
      write.call().cancel(true);
      assertThat(write.call().thenApply(_ -> fail())).failsWithin(Await.TIMEOUT);
      assertThat(write.call()).succeedsWithin(Await.TIMEOUT);
    }
    // On etcd, an addition starts with a read, so it is not sent if it is canceled in time.
    assertThat(balsa.counter(name).get())
        .as("a write that was sent is applied")
        .isBetween(has(Feature.APPENDS_IN_TRANSACTIONS) ? 3L : 2L, 3L);
  }

  @Test
  default void canceledCallUndoesNothingButTheHandleThatItCreatesAndReturns() throws Exception {
    String name = newName();
    DistributedQueue<String> queue = first().queue(name, String.class);
    queue.put("mailed");
    try (Hold callers = first().lock(name).acquire()) {
      returnAfterCancel(() -> List.of(queue.take(), callers));
      returnAfterCancel(() -> callers);
      returnAfterCancel(first().lock(name + "created")::acquire);

      requireNonNull(second().lock(name + "created").tryAcquire(Await.TIMEOUT)).close();
      assertThat(callers.isHeld()).isTrue();
      assertThat(queue.size()).isZero();
    }
  }

  /** Runs a call, and lets it return its result once {@code cancel(false)} has interrupted it. */
  private void returnAfterCancel(Callable<?> body) throws Exception {
    CompletableFuture<Boolean> hasResult = new CompletableFuture<>();
    CompletableFuture<Boolean> isInterrupted = new CompletableFuture<>();
    CompletableFuture<?> call =
        first()
            .async(() -> {
              Object result = body.call();
              hasResult.complete(true);
              try {
                return new CompletableFuture<>().get();
              } catch (InterruptedException expected) {
                isInterrupted.complete(true);
                return result;
              }
            });
    Await.result(hasResult);
    assertThat(call.cancel(false)).isTrue();
    Await.result(isInterrupted);
  }

  @Test
  default void exceptionsOfCallbacksEndNoRole() throws Exception {
    String name = newName();
    Random random = new Random(Seeds.FIRST);
    Set<String> recovered = ConcurrentHashMap.newKeySet();
    // Each callback fails in its first one or two calls.
    Function<String, Runnable> flaky =
        kind -> {
          AtomicInteger failures = new AtomicInteger(random.nextInt(1, 3));
          return () -> {
            if (failures.getAndDecrement() > 0) {
              fail();
            }
            recovered.add(kind);
          };
        };
    List<String> kinds = List.of("onLeader", "onLeaderChange", "listen", "follow", "reachability");
    List<Runnable> bodies = kinds.stream().map(flaky).toList();
    DistributedMap<String, String> map = first().map(name, String.class);
    try (LeaderElection election = first().election(name);
        var onFollower = election.onFollower(_ -> fail());
        var onLeader = election.onLeader(_ -> bodies.get(0).run());
        var onChange = election.onLeaderChange(_ -> bodies.get(1).run());
        var listener = map.listen(_ -> bodies.get(2).run());
        var follower = map.follow(_ -> bodies.get(3).run());
        var reachability = first().onReachabilityChange(_ -> bodies.get(4).run());
        var registration = map.register("k", "v")) {
      Hold lost = requireNonNull(registration.hold());
      lost.onLost(CallbackContract::fail);
      second().map(name, String.class).remove("k");
      election.campaign();

      Await.until("every callback has recovered", () -> recovered.containsAll(kinds));
      Await.until("the entry is back", () -> !lost.isHeld() && registration.hold() != null);
      assertThat(election.isLeader()).isTrue();
      assertThat(List.of(onFollower, onLeader, onChange, listener, follower, reachability))
          .noneMatch(each -> each.terminated().isDone());
    }
  }

  @Test
  default void failedCodecFailsOnlyItsCall() {
    String name = newName();
    first().map(name, Codec.utf8(), Codec.utf8()).put("k", "v");
    Codec<String> broken = Codec.of(Codec.utf8()::encode, _ -> fail());
    DistributedMap<String, String> map = first().map(name, Codec.utf8(), broken);
    assertThat(map.getAsync("k")).failsWithin(Await.TIMEOUT);
    assertThat(map.getAsync("absent")).succeedsWithin(Await.TIMEOUT).isNull();
  }

  @Test
  default void failedListenersReceiveLaterChanges() throws Exception {
    String name = newName();
    List<MapChange<String, String>> changes = new CopyOnWriteArrayList<>();
    List<Optional<String>> leaders = new CopyOnWriteArrayList<>();
    DistributedMap<String, String> map = first().map(name, String.class);
    try (LeaderElection election = first().election(name);
        var _ =
            map.listen(change -> {
              changes.add(change);
              if (change instanceof MapChange.Put) {
                fail();
              }
            })) {
      election.onLeaderChange(leader -> {
        leaders.add(leader);
        fail();
      });
      Await.until("the empty election is reported", () -> !leaders.isEmpty());
      election.campaign("one").waitUntilLeader();
      map.put("a", "1");
      map.put("b", "2");
      Await.until(
          "all changes are reported",
          () -> changes.size() == 4 && leaders.contains(Optional.of("one")));
      assertThat(changes.get(1)).isEqualTo(new MapChange.Gap<>(changes.get(0).revision()));
      assertThat(changes.get(3)).isEqualTo(new MapChange.Gap<>(changes.get(2).revision()));
    }
  }

  @Test
  default void leaderWhoseCallbacksFailIsReplacedAndFenced() throws Exception {
    String name = newName();
    CompletableFuture<Hold> failed = new CompletableFuture<>();
    try (LeaderElection one = first().election(name);
        LeaderElection two = second().election(name)) {
      one.onFollower(_ -> fail());
      one.onLeader(hold -> {
        failed.complete(hold);
        fail();
      });
      one.campaign();
      Hold former = Await.result(failed);
      Hold current = requireNonNull(two.campaign().waitUntilLeader(Await.TIMEOUT));
      assertThat(addIfHeld(second(), current, name)).isOne();
      assertThatThrownBy(() -> addIfHeld(first(), former, name))
          .isInstanceOf(LockLostException.class);
    }
  }

  private static long addIfHeld(Balsa balsa, Hold hold, String name) {
    DistributedCounter counter = balsa.counter(name);
    balsa.runInTransaction(tx -> {
      tx.require(hold);
      counter.within(tx).add(1);
    });
    return counter.get();
  }

  @Test
  default void canceledCallsStopWaiting() throws Exception {
    assertCallsStopWaiting(call -> call.cancel(true));
  }

  @Test
  default void callsThatTimeOutStopWaiting() throws Exception {
    assertCallsStopWaiting(call -> {
      var _ = call.orTimeout(1, TimeUnit.MILLISECONDS);
    });
  }

  private void assertCallsStopWaiting(Consumer<CompletableFuture<?>> giveUp) throws Exception {
    String name = newName();
    Function<Balsa, List<Callable<Hold>>> acquisitions =
        balsa ->
            List.of(
                balsa.lock(name)::acquire,
                balsa.readWriteLock(name).writeLock()::acquire,
                () -> balsa.semaphore(name, 1).acquire(1));
    for (int i = 0; i < acquisitions.apply(first()).size(); i++) {
      Callable<Hold> other = acquisitions.apply(second()).get(i);
      try (var _ = other.call()) {
        assertCallEnds(acquisitions.apply(first()).get(i), giveUp);
      }
      Await.result(inBackground(other)).close();
    }
    assertCallEnds(first().queue(name, String.class)::take, giveUp);
    assertCallEnds(first().queue(name, String.class)::receive, giveUp);
    assertCallEnds(() -> first().latch(name, 1).await(Await.TIMEOUT.multipliedBy(2)), giveUp);
    assertCallEnds(first().barrier(name, 2)::await, giveUp);
    Await.until("the party has left", () -> second().barrier(name, 2).waiting() == 0);
    second().queue(name, String.class).put("kept");
    assertThat(second().queue(name, String.class).poll(Await.TIMEOUT)).isEqualTo("kept");
  }

  private void assertCallEnds(Callable<?> wait, Consumer<CompletableFuture<?>> giveUp)
      throws Exception {
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    CompletableFuture<?> call =
        first()
            .async(() -> {
              started.complete(true);
              try {
                return wait.call();
              } finally {
                ended.complete(true);
              }
            });
    Await.result(started);
    giveUp.accept(call);
    Await.result(ended);
  }

  @Test
  default void lockOfFailedThreadIsReleased() throws Exception {
    String name = newName();
    Await.failure(
        inBackground(() -> {
          assertThat(first().lock(name).tryLock()).isTrue();
          return fail();
        }));
    try (Hold hold = second().lock(name).tryAcquire(Await.TIMEOUT)) {
      assertThat(hold).isNotNull();
    }
  }
}
