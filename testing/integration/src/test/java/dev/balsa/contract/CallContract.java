package dev.balsa.contract;

import static dev.balsa.contract.Deployment.assertRejected;
import static dev.balsa.contract.Deployment.inBackground;
import static dev.balsa.contract.Deployment.newName;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.DistributedMachine;
import dev.balsa.codec.Codec;
import dev.balsa.exception.CodecException;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RejectedException.Reason;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.kv.StoreLimits;
import dev.balsa.recipes.DistributedBarrier;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedValue;
import dev.balsa.testing.Await;
import dev.balsa.testing.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The order of calls, their failures, and state machines. */
interface CallContract extends Deployment {
  @Test
  default void asynchronousWritesToOneKeyApplyInCallOrder() {
    DistributedCounter counter = first().counter(newName());
    List<CompletableFuture<Long>> sums =
        IntStream.range(0, 50).mapToObj(_ -> counter.addAndGetAsync(1)).toList();
    assertThat(sums.stream().map(CompletableFuture::join)).isSorted().endsWith(50L);
  }

  @Test
  default void asynchronousWritesToDifferentKeysAllApply() {
    DistributedMap<Integer, Integer> map =
        first().map(newName(), Codec.text(Integer.class), Codec.json(Integer.class));
    List<Integer> keys = IntStream.range(0, 200).boxed().toList();
    List<Integer> applied = new CopyOnWriteArrayList<>();
    try (var _ = map.listen(change -> applied.add(MapContract.key(change)))) {
      keys.stream().map(key -> map.putAsync(key, key)).toList().forEach(CompletableFuture::join);
      Await.until("all writes are reported", () -> applied.size() >= keys.size());
    }
    if (has(Feature.ORDER_ACROSS_KEYS)) {
      assertThat(applied).isEqualTo(keys);
    } else {
      assertThat(applied).containsExactlyInAnyOrderElementsOf(keys);
    }
  }

  @Test
  default void oversizedWriteIsRejectedWithCallersStackTrace() {
    DistributedValue<byte[]> value = first().value(newName(), Codec.bytes());
    SplittableRandom random = new SplittableRandom(Seeds.FIRST);
    int limit = StoreLimits.DEFAULT.commandBytesMax();
    for (int size : new int[] {Seeds.above(random, limit), 5_000_000}) {
      assertRejected(Reason.TOO_LARGE, () -> value.set(new byte[size]));
    }
    assertThatThrownBy(() -> value.set(new byte[1_600_000]))
        .hasStackTraceContaining("oversizedWriteIsRejectedWithCallersStackTrace");
    assertThat(Await.failure(value.setAsync(new byte[1_600_000])))
        .isInstanceOf(RejectedException.class);
    assertThat(value.get()).isNull();
    // The key and the other fields of the request also count.
    int allowed = Seeds.below(random, limit - 1024);
    value.set(new byte[allowed]);
    assertThat(value.get()).hasSize(allowed);
  }

  @Test
  default void valueOfAnotherTypeFailsOnlyItsReader() {
    String name = newName();
    first().value(name, String.class).set("text");
    assertThatThrownBy(() -> second().value(name, Purchase.class).get())
        .isInstanceOf(CodecException.class);
    assertThat(second().value(name, String.class).get()).isEqualTo("text");
  }

  @Test
  default void closeFailsWaitersAndLaterCalls() {
    Balsa balsa = newInstance();
    DistributedCounter counter = balsa.counter(newName());
    DistributedBarrier barrier = balsa.barrier(newName(), 2);
    Future<Long> waiter = inBackground(barrier::await);
    Await.until("the party waits", () -> barrier.waiting() == 1);
    balsa.close();
    assertThat(Await.failure(waiter)).isInstanceOf(RequestFailedException.class);
    assertRejected(Reason.CLOSED, counter::get);
    assertRejected(Reason.CLOSED, () -> counter.add(1));
    assertThat(balsa.terminated()).succeedsWithin(Await.TIMEOUT);
  }

  @Test
  default void asyncRunsBlockingCall() throws Exception {
    DistributedCounter counter = first().counter(newName());
    assertThat(Await.result(first().async(() -> counter.addAndGet(2)))).isEqualTo(2);
  }

  @Test
  default void machineAppliesCommandsInOrderIfMembersEmbedIt() {
    DistributedMachine<Long, Long> ledger = first().machine("Ledger", Long.class, Long.class);
    if (!has(Feature.MACHINES)) {
      assertRejected(Reason.UNSUPPORTED, () -> ledger.apply(1L));
      return;
    }
    long start = ledger.apply(0L);
    DistributedCounter between = first().counter(newName());
    List<CompletableFuture<Long>> balances =
        IntStream.range(0, 20)
            .mapToObj(
                _ -> ledger.applyAsync(1L).thenCombine(between.addAndGetAsync(1), (sum, _) -> sum))
            .toList();
    assertThat(balances.stream().map(CompletableFuture::join)).isSorted().endsWith(start + 20);
    assertThat(second().machine("Ledger", Long.class, Long.class).apply(5L)).isEqualTo(start + 25);
  }

  @Test
  default void unknownMachineOrCommandFailsOnlyThatCall() {
    assertRejected(
        Reason.UNSUPPORTED, () -> first().machine("Other", Long.class, Long.class).apply(1L));
    assertRejected(
        Reason.UNSUPPORTED,
        () -> first().machine("Ledger", Purchase.class, Long.class).apply(new Purchase("tea", 1)));
    assertThat(first().counter(newName()).addAndGet(1)).isEqualTo(1);
  }
}
