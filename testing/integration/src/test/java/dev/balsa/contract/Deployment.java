package dev.balsa.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.exception.RejectedException;
import dev.balsa.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Two instances of an application that share a cluster. */
interface Deployment extends TwoInstances {
  /** The timeout of a call that is expected to time out. */
  Duration BRIEFLY = Duration.ofMillis(50);

  /** A value that is encoded as JSON. */
  record Purchase(String item, int quantity) {}

  /** The only ways in which deployments may differ while no member fails. */
  enum Feature {
    /** Asynchronous writes apply in call order even if their keys differ. etcd lacks this. */
    ORDER_ACROSS_KEYS,
    /** Transactions of 128 operations. On etcd, the comparison of the epoch key takes one. */
    FULL_TRANSACTIONS,
    /** Appends and additions in a transaction that do not depend on a read. etcd lacks them. */
    APPENDS_IN_TRANSACTIONS,
    /** State machines, which the members must embed. */
    MACHINES
  }

  boolean has(Feature feature);

  /** Returns a new instance, which the caller closes. It may use another cluster. */
  Balsa newInstance();

  /** Returns a new instance, and another of the same cluster that keeps working without it. */
  default List<Balsa> newInstanceAndObserver() {
    return List.of(newInstance(), second());
  }

  /** Discards the history before a revision, as an operator does through etcd's API. */
  void compact(long revision);

  /** Makes 10 calls on each of four threads, two per instance, and returns all results. */
  default <T> List<T> contend(Function<Balsa, T> call) throws ExecutionException {
    List<Future<List<T>>> threads =
        Stream.of(first(), second(), first(), second())
            .map(balsa ->
                inBackground(() -> Stream.generate(() -> call.apply(balsa)).limit(10).toList()))
            .toList();
    List<T> results = new ArrayList<>();
    for (Future<List<T>> thread : threads) {
      results.addAll(Await.result(thread));
    }
    return results;
  }

  /** Returns a name that no other test uses. */
  static String newName() {
    return "ünï:" + UUID.randomUUID();
  }

  static <T> Future<T> inBackground(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  static void assertRejected(RejectedException.Reason reason, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            RejectedException.class, e -> assertThat(e.reason()).as("%s", e).isEqualTo(reason))
        .hasMessageNotContaining("etcdserver");
  }
}
