package dev.balsa.contract;

import static dev.balsa.contract.Deployment.assertRejected;
import static dev.balsa.contract.Deployment.newName;
import static dev.balsa.exception.RejectedException.Reason.FAILED_PRECONDITION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.DistributedDeque;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.DistributedSet;
import dev.balsa.recipes.DistributedValue;
import dev.balsa.recipes.Transaction;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Transactions on structures that another thread writes between the body and the commit. */
interface BusyNeighborContract extends Deployment {
  /** Runs a transaction whose first attempt is overtaken, and returns the number of attempts. */
  private int attempts(Consumer<Transaction> body, Runnable neighbor) {
    AtomicInteger attempts = new AtomicInteger();
    return first()
        .transaction(tx -> {
          body.accept(tx);
          if (attempts.incrementAndGet() == 1) {
            CompletableFuture.runAsync(neighbor).join();
          }
          return attempts.get();
        });
  }

  private int attemptsOfAppend() {
    return has(Feature.APPENDS_IN_TRANSACTIONS) ? 1 : 2;
  }

  @Test
  default void appendToBusyQueue() {
    DistributedQueue<Integer> queue = first().queue(newName(), Integer.class);
    Consumer<Transaction> body = tx -> List.of(2, 3).forEach(queue.within(tx)::put);
    assertThat(attempts(body, () -> queue.put(1))).isEqualTo(attemptsOfAppend());
    assertThat(List.copyOf(queue.asBlockingQueue())).containsExactly(1, 2, 3);
  }

  @Test
  default void addToBothEndsOfBusyDeque() {
    DistributedDeque<Integer> deque = first().deque(newName(), Integer.class);
    Consumer<Transaction> body =
        tx -> {
          List.of(2, 1).forEach(deque.within(tx)::addFirst);
          List.of(5, 6).forEach(deque.within(tx)::addLast);
        };
    Runnable neighbor =
        () -> {
          deque.addFirst(3);
          deque.addLast(4);
        };
    assertThat(attempts(body, neighbor)).isEqualTo(attemptsOfAppend());
    assertThat(deque.all()).containsExactly(1, 2, 3, 4, 5, 6);
  }

  @Test
  default void addToBusyCounter() {
    DistributedCounter counter = first().counter(newName());
    Consumer<Transaction> body = tx -> List.of(1, 10).forEach(counter.within(tx)::add);
    assertThat(attempts(body, () -> counter.add(100))).isEqualTo(attemptsOfAppend());
    assertThat(counter.get()).isEqualTo(111);
  }

  @Test
  default void replaceBusyStructures() {
    String name = newName();
    DistributedValue<Integer> value = first().value(name, Integer.class);
    DistributedCounter counter = first().counter(name);
    DistributedMap<String, Integer> map = first().map(name, Integer.class);
    DistributedSet<Integer> set = first().set(name, Integer.class);
    DistributedDeque<Integer> deque = first().deque(name, Integer.class);
    Map<String, Integer> entries =
        IntStream.range(0, 100).boxed().collect(Collectors.toMap(i -> "k" + i, i -> i));
    Consumer<Transaction> body =
        tx -> {
          value.within(tx).clear();
          counter.within(tx).clear();
          counter.within(tx).add(2);
          map.within(tx).put("dropped", 1);
          map.within(tx).clear();
          map.within(tx).asMap().putAll(entries);
          assertThat(map.within(tx).all()).isEqualTo(entries);
          set.within(tx).asSet().clear();
          deque.within(tx).clear();
        };
    Runnable neighbor =
        () -> {
          value.set(7);
          counter.add(7);
          map.putAll(Map.of("", 7, "k1", 7, "k1a", 7, "z", 7));
          set.add(7);
          deque.addFirst(7);
        };
    assertThat(attempts(body, neighbor)).isOne();
    assertThat(value.get()).isNull();
    assertThat(counter.get()).isEqualTo(2);
    assertThat(map.all()).isEqualTo(entries);
    assertThat(set.size() + deque.size()).isZero();
  }

  @Test
  default void readOfKeysDependsOnlyOnKeys() {
    DistributedMap<String, Integer> map = first().map(newName(), Integer.class);
    List<Function<DistributedMap<String, Integer>, ?>> reads =
        List.of(
            own -> own.containsKey("a"),
            own -> own.remove("a"),
            DistributedMap::size,
            DistributedMap::keys);
    for (var read : reads) {
      Consumer<Transaction> body =
          tx -> map.within(tx).put("result", read.apply(map.within(tx)).hashCode());
      map.put("a", 1);
      assertThat(attempts(body, () -> map.put("a", 2))).isOne();
      map.put("a", 1);
      assertThat(attempts(body, () -> map.remove("a"))).isEqualTo(2);
      assertThat(attempts(body, () -> map.put("a", 1))).isEqualTo(2);
    }
  }

  @Test
  default void readSeesOwnBlindWritesAndConflicts() {
    DistributedCounter counter = first().counter(newName());
    DistributedDeque<Long> deque = first().deque(newName(), Long.class);
    Consumer<Transaction> body =
        tx -> {
          counter.within(tx).add(1);
          deque.within(tx).addLast(counter.within(tx).get());
          deque.within(tx).addLast(deque.within(tx).size());
          counter.within(tx).add(1);
        };
    assertThat(attempts(body, () -> counter.add(10))).isEqualTo(2);
    assertThat(attempts(body, () -> deque.addLast(0L))).isEqualTo(2);
    assertThat(deque.all()).containsExactly(11L, 1L, 0L, 13L, 4L);
    assertThat(counter.get()).isEqualTo(14);
    Consumer<Transaction> replacement =
        tx -> {
          deque.within(tx).addLast(1L);
          deque.within(tx).clear();
          deque.within(tx).addLast(2L);
          counter.within(tx).add(1);
          counter.within(tx).set(5);
        };
    assertThat(attempts(replacement, () -> {})).isOne();
    assertThat(deque.all()).containsExactly(2L);
    assertThat(counter.get()).isEqualTo(5);
  }

  @Test
  default void overflowRejectsWholeTransaction() {
    DistributedCounter counter = first().counter(newName());
    DistributedQueue<Integer> queue = first().queue(newName(), Integer.class);
    counter.set(Long.MAX_VALUE);
    Consumer<Transaction> body =
        tx -> {
          queue.within(tx).put(1);
          counter.within(tx).add(1);
        };
    assertRejected(FAILED_PRECONDITION, () -> attempts(body, () -> {}));
    assertThat(queue.size()).isZero();
  }

  @Test
  default void contendedOutboxHasEachElementOnce() throws Exception {
    String name = newName();
    AtomicInteger attempts = new AtomicInteger();
    Function<Balsa, Integer> call =
        balsa ->
            balsa.transaction(tx -> {
              int attempt = attempts.incrementAndGet();
              balsa.deque(name, Integer.class).within(tx).addLast(attempt);
              balsa.counter(name).within(tx).add(1);
              return attempt;
            });
    List<Integer> committed = contend(call);
    assertThat(first().deque(name, Integer.class).all())
        .containsExactlyInAnyOrderElementsOf(committed);
    assertThat(first().counter(name).get()).isEqualTo(committed.size());
    if (has(Feature.APPENDS_IN_TRANSACTIONS)) {
      assertThat(attempts).hasValue(committed.size());
    }
  }
}
