package dev.balsa.testkit.recipes;

import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.balsa.Balsa;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.Hold;
import dev.balsa.testing.Await;
import dev.balsa.testing.Seeds;
import dev.balsa.testing.SystemTest;
import dev.balsa.testkit.TestCluster;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives up every kind of call in every way, at drawn moments, and looks at what remains. */
class GivingUpTest {
  private static final long SEED = Long.getLong("balsa.seed", 1);
  private static final Duration SETTLE = Duration.ofMillis(150);

  /** One moment is drawn from each of this many parts of a call. */
  private static final int MOMENTS = 3;

  private enum Way {
    INTERRUPT,
    CANCEL,
    CANCEL_WITHOUT_INTERRUPT,
    OR_TIMEOUT,
    COMPLETE_ON_TIMEOUT,
    CLOSE
  }

  private record Job(String name, Hold hold) {}

  /** Runs on the instance under test, with structures of the given name. */
  private interface Call {
    Object run(Balsa balsa, String name) throws Exception;
  }

  /**
   * A call, and how another instance sees its effect.
   *
   * @param isWrite whether the effect may remain although nobody receives the result
   */
  private record Case(
      String label,
      Call call,
      boolean isWrite,
      Consumer<String> prepare,
      Predicate<String> effect) {}

  private static TestCluster start() {
    return new TestCluster(1, SEED, member -> member.machine(TransactionBodyTest.Echo::new));
  }

  private static Balsa connect(TestCluster cluster, String kind) {
    return switch (kind) {
      case "client" -> cluster.client();
      case "etcd" -> cluster.etcdClient();
      default -> cluster.member(1);
    };
  }

  private static DistributedMap<String, String> map(Balsa balsa, String name) {
    return balsa.map(name, String.class);
  }

  private static List<Case> holds(Balsa other) {
    List<Case> cases = new ArrayList<>();
    cases.add(
        new Case(
            "lock in every kind of container",
            (balsa, name) -> {
              Object[] array = {List.of(new Job(name, balsa.lock(name).acquire()))};
              return Set.of(Map.of("k", Optional.of(Map.entry("k", array))));
            },
            false,
            name -> {},
            name -> other.lock(name).holder().isPresent()));
    cases.add(
        new Case(
            "semaphore",
            (balsa, name) -> balsa.semaphore(name, 1).acquire(1),
            false,
            name -> {},
            name -> other.semaphore(name, 1).available() == 0));
    cases.add(
        new Case(
            "register",
            (balsa, name) -> map(balsa, name).register("k", "v"),
            false,
            name -> {},
            name -> map(other, name).containsKey("k")));
    return cases;
  }

  private static List<Case> removals(Balsa other) {
    Function<Call, Case> ofQueue =
        call ->
            new Case(
                "queue",
                call,
                false,
                name -> other.queue(name, String.class).put("e"),
                name -> other.queue(name, String.class).asBlockingQueue().size() != 1);
    Function<Call, Case> ofDeque =
        call ->
            new Case(
                "deque",
                call,
                false,
                name -> other.deque(name, String.class).addLast("e"),
                name -> other.deque(name, String.class).size() != 1);
    return List.of(
        ofQueue.apply((balsa, name) -> balsa.queue(name, String.class).take()),
        ofQueue.apply((balsa, name) -> balsa.queue(name, String.class).receive()),
        ofQueue.apply((balsa, name) -> balsa.queue(name, String.class).poll(ofSeconds(1))),
        ofQueue.apply((balsa, name) -> {
          List<String> drained = new ArrayList<>();
          balsa.queue(name, String.class).asBlockingQueue().drainTo(drained);
          return drained;
        }),
        ofDeque.apply((balsa, name) -> balsa.deque(name, String.class).pollFirst()),
        ofDeque.apply((balsa, name) -> Optional.of(balsa.deque(name, String.class).pollLast())));
  }

  private static List<Case> writes(Balsa other) {
    Function<Call, Case> ofMap =
        call -> new Case("map", call, true, name -> {}, name -> map(other, name).containsKey("k"));
    return List.of(
        ofMap.apply((balsa, name) -> map(balsa, name).putIfAbsent("k", "v", ofSeconds(60))),
        ofMap.apply((balsa, name) -> map(balsa, name).compute("k", absent -> "v")),
        ofMap.apply((balsa, name) ->
            balsa.transaction(tx -> map(balsa, name).within(tx).putIfAbsent("k", "v"))),
        new Case(
            "latch",
            (balsa, name) -> balsa.latch(name, 1).countDown(),
            true,
            name -> {},
            name -> other.latch(name, 1).count() == 0),
        barrier(other));
  }

  /** The effect is that the other party passes. */
  private static Case barrier(Balsa other) {
    AtomicReference<CompletableFuture<Long>> party = new AtomicReference<>();
    return new Case(
        "barrier",
        (balsa, name) -> balsa.barrier(name, 2).await(),
        true,
        name -> party.set(other.async(() -> other.barrier(name, 2).await())),
        name -> !party.get().cancel(true));
  }

  @ParameterizedTest
  @ValueSource(strings = {"member", "client", "etcd"})
  @SystemTest
  void nothingIsTakenThatNobodyReceives(String kind) throws Exception {
    var random = new SplittableRandom(SEED);
    Set<String> violations = new TreeSet<>();
    try (TestCluster cluster = start()) {
      Balsa other = cluster.client();
      List<Case> cases = new ArrayList<>(holds(other));
      cases.addAll(removals(other));
      cases.addAll(writes(other));
      Balsa balsa = connect(cluster, kind);
      int round = 0;
      for (Case each : cases) {
        long nanos = duration(cluster, balsa, each, "warm" + round);
        for (Way way : Way.values()) {
          boolean isClose = way == Way.CLOSE;
          // A member cannot be closed without its cluster.
          for (int i = 0; i < MOMENTS && !(isClose && kind.equals("member")); i++) {
            Balsa caller = isClose ? connect(cluster, kind) : balsa;
            if (isClose) {
              map(caller, "session").put("k", "v");
            }
            long moment = (nanos * i + random.nextLong(nanos)) / MOMENTS;
            String violation = giveUp(cluster, caller, each, "n" + round++, way, moment);
            if (!violation.isEmpty()) {
              violations.add(each.label + ", " + way + ": " + violation);
            }
          }
        }
      }
    }
    assertThat(violations).as("seed %s", SEED).isEmpty();
  }

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Order(List<String> notes) {}

  record NewerOrder(List<String> notes, String address) {}

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void elementsArePutBackAsTheyWereStored(boolean isModified) throws Exception {
    try (TestCluster cluster = start()) {
      Balsa balsa = cluster.member(1);
      var queued = new NewerOrder(List.of("queued"), "Oslo");
      var pushed = new NewerOrder(List.of("pushed"), "Rome");
      balsa.queue("q", NewerOrder.class).put(queued);
      balsa.deque("d", NewerOrder.class).addLast(pushed);
      var future =
          balsa.async(() -> {
            List<Order> orders =
                List.of(
                    balsa.queue("q", Order.class).take(),
                    requireNonNull(balsa.deque("d", Order.class).pollFirst()));
            if (isModified) {
              orders.forEach(order -> order.notes().add("seen"));
            }
            balsa.sleep(ofSeconds(2));
            return orders;
          });
      cluster.advance(ofSeconds(1));
      assertThat(future.cancel(false)).isTrue();
      cluster.advance(ofSeconds(3));
      assertThat(balsa.queue("q", NewerOrder.class).poll(Duration.ZERO)).isEqualTo(queued);
      assertThat(balsa.deque("d", NewerOrder.class).pollFirst()).isEqualTo(pushed);
    }
  }

  @Test
  void eachElementIsPutBackOnceWhereItCameFrom() {
    var random = new SplittableRandom(Seeds.FIRST);
    try (TestCluster cluster = start()) {
      Balsa balsa = cluster.member(1);
      for (int round = 0; round < 20; round++) {
        var queues =
            List.of(balsa.queue("a" + round, String.class), balsa.queue("b" + round, String.class));
        List<List<String>> expected = List.of(new ArrayList<>(), new ArrayList<>());
        int[] sources = random.ints(random.nextInt(1, 6), 0, queues.size()).toArray();
        for (int source : sources) {
          String element = "e" + random.nextInt(2);
          queues.get(source).put(element);
          expected.get(source).add(element);
        }
        var future =
            balsa.async(() -> {
              List<String> result = new ArrayList<>();
              for (int source : sources) {
                result.addAll(Collections.nCopies(random.nextInt(1, 3), queues.get(source).take()));
              }
              balsa.sleep(ofSeconds(1));
              return result;
            });
        cluster.advance(SETTLE);
        assertThat(future.cancel(false)).isTrue();
        cluster.advance(ofSeconds(2));
        for (int source = 0; source < queues.size(); source++) {
          assertThat(List.copyOf(queues.get(source).asBlockingQueue()))
              .containsExactlyInAnyOrderElementsOf(expected.get(source));
        }
      }
    }
  }

  /** All small numbers with one value are the same object, but each large one is a new object. */
  @ParameterizedTest
  @ValueSource(longs = {0, 1000})
  void elementsKeepTheirOrderWhateverTheOrderOfTheResult(long lowest) {
    var random = new SplittableRandom(Seeds.FIRST);
    try (TestCluster cluster = start()) {
      Balsa balsa = cluster.member(1);
      var deque = balsa.deque("d", Long.class);
      var queue = balsa.queue("q", Long.class);
      List<Long> elements = random.longs(30, lowest, lowest + 4).boxed().toList();
      elements.forEach(deque::addLast);
      elements.forEach(queue::put);
      var future =
          balsa.async(() -> {
            List<Long> result = new ArrayList<>();
            for (int i = 0; i < elements.size(); i++) {
              result.add(queue.take());
              result.add(
                  requireNonNull(random.nextBoolean() ? deque.pollFirst() : deque.pollLast()));
            }
            Collections.shuffle(result, random);
            balsa.sleep(ofSeconds(1));
            return result;
          });
      cluster.advance(SETTLE);
      assertThat(future.cancel(false)).isTrue();
      cluster.advance(ofSeconds(5));
      assertThat(deque.size()).isEqualTo(elements.size());
      elements.forEach(element -> assertThat(deque.pollFirst()).isEqualTo(element));
      assertThat(List.copyOf(queue.asBlockingQueue())).isEqualTo(elements);
    }
  }

  @Test
  void onlyReturnedElementsArePutBackAfterEqualOnesWereCollected() {
    var random = new SplittableRandom(Seeds.FIRST);
    try (TestCluster cluster = start()) {
      Balsa balsa = cluster.member(1);
      var queue = balsa.queue("q", NewerOrder.class);
      List<NewerOrder> expected = new ArrayList<>();
      List<WeakReference<Order>> dropped = new ArrayList<>();
      var future =
          balsa.async(() -> {
            List<Order> result = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
              var stored = new NewerOrder(List.of("note " + random.nextInt(6)), "address " + i);
              queue.put(stored);
              result.add(balsa.queue("q", Order.class).take());
              if (random.nextBoolean()) {
                expected.add(stored);
              } else {
                dropped.add(new WeakReference<>(result.removeLast()));
              }
            }
            balsa.sleep(ofSeconds(4));
            return result;
          });
      cluster.advance(ofSeconds(3));
      Await.until(
          "the dropped elements are collected",
          () -> {
            System.gc();
            return dropped.stream().allMatch(order -> order.refersTo(null));
          });
      assertThat(future.cancel(false)).isTrue();
      cluster.advance(ofSeconds(5));
      assertThat(List.copyOf(queue.asBlockingQueue())).isEqualTo(expected);
    }
  }

  private static long duration(TestCluster cluster, Balsa balsa, Case each, String name)
      throws Exception {
    balsa.lock("lease").acquire().close();
    each.prepare.accept(name);
    cluster.advance(SETTLE);
    Duration start = cluster.elapsed();
    each.call.run(balsa, name);
    return cluster.elapsed().minus(start).toNanos() + 1;
  }

  /** Returns what is wrong afterward, or the empty string. */
  private static String giveUp(
      TestCluster cluster, Balsa balsa, Case each, String name, Way way, long nanos) {
    each.prepare.accept(name);
    cluster.advance(SETTLE);
    CompletableFuture<Object> own = new CompletableFuture<>();
    AtomicBoolean hasStarted = new AtomicBoolean();
    Callable<Object> code =
        () -> {
          hasStarted.set(true);
          try {
            Object result = each.call.run(balsa, name);
            own.complete(result);
            // An interrupt alone leaves the result with the code that has received it.
            return way == Way.INTERRUPT ? "kept" : result;
          } catch (Exception failure) {
            own.completeExceptionally(failure);
            throw failure;
          }
        };
    CompletableFuture<Object> future = balsa.async(code);
    var unused =
        switch (way) {
          case OR_TIMEOUT -> future.orTimeout(nanos, NANOSECONDS);
          case COMPLETE_ON_TIMEOUT -> future.completeOnTimeout(way, nanos, NANOSECONDS);
          default -> future;
        };
    cluster.advance(Duration.ofNanos(nanos));
    switch (way) {
      case INTERRUPT, CANCEL -> future.cancel(true);
      case CANCEL_WITHOUT_INTERRUPT -> future.cancel(false);
      case CLOSE -> balsa.close();
      default -> {}
    }
    cluster.advance(SETTLE);
    if (hasStarted.get() && !own.isDone()) {
      return "the call is still running";
    }
    Throwable failure = own.isCompletedExceptionally() ? own.exceptionNow() : null;
    boolean isReceived =
        way == Way.INTERRUPT
            ? own.state() == Future.State.SUCCESS
            : future.state() == Future.State.SUCCESS && future.resultNow() != way;
    boolean mayRemain =
        each.isWrite && (failure == null || failure instanceof UnknownOutcomeException);
    return each.effect.test(name) && !isReceived && !mayRemain
        ? "took effect after " + (failure == null ? "a result" : failure.getClass().getSimpleName())
        : "";
  }

  @ParameterizedTest
  @ValueSource(strings = {"member", "client", "etcd"})
  void canceledWriteHasUnknownOutcome(String kind) {
    try (TestCluster cluster = start()) {
      Balsa balsa = connect(cluster, kind);
      for (CompletableFuture<?> write :
          List.of(
              map(balsa, "m").putAsync("k", "v"),
              balsa.counter("c").addAndGetAsync(1),
              balsa.machine("Echo", String.class, String.class).applyAsync("c"))) {
        if (write.cancel(true)) {
          assertThat(catchThrowable(write::join))
              .hasRootCauseInstanceOf(UnknownOutcomeException.class);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"member", "client", "etcd"})
  void closeStopsAsyncCode(String kind) throws Exception {
    try (TestCluster cluster = start()) {
      Balsa balsa = connect(cluster, kind);
      var never = balsa.async(() -> true).newIncompleteFuture();
      CompletableFuture<Object> blocked = balsa.async(never::get);
      cluster.advance(SETTLE);
      balsa.close();
      AtomicBoolean hasRun = new AtomicBoolean();
      for (var future : List.of(blocked, balsa.async(() -> hasRun.getAndSet(true)))) {
        assertThat(future).isCompletedExceptionally();
        assertThat(future.exceptionNow())
            .isInstanceOfSatisfying(
                RejectedException.class,
                closed -> assertThat(closed.reason()).isEqualTo(RejectedException.Reason.CLOSED));
      }
      assertThat(hasRun).isFalse();
    }
  }
}
