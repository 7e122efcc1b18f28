package dev.balsa.contract;

import static dev.balsa.contract.Deployment.newName;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.exception.LockLostException;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.Hold;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Transactions over several structures. */
interface TransactionContract extends Deployment {
  @Test
  default void transactionWritesEveryKindOfStructure() throws Exception {
    String name = newName();
    Integer seen =
        first()
            .transaction(tx -> {
              first().value(name, Integer.class).within(tx).set(1);
              first().counter(name).within(tx).add(2);
              first().set(name, Integer.class).within(tx).add(3);
              first().deque(name, Integer.class).within(tx).addLast(5);
              first().queue(name, Integer.class).within(tx).put(6);
              DistributedMap<String, Integer> map = first().map(name, Integer.class).within(tx);
              map.put("a", 7);
              return map.get("a");
            });
    assertThat(seen).isEqualTo(7);
    assertThat(second().value(name, Integer.class).get()).isEqualTo(1);
    assertThat(second().counter(name).get()).isEqualTo(2);
    assertThat(second().set(name, Integer.class).all()).containsExactly(3);
    assertThat(second().deque(name, Integer.class).all()).containsExactly(5);
    assertThat(second().queue(name, Integer.class).take()).isEqualTo(6);
    assertThat(second().map(name, Integer.class).all()).isEqualTo(Map.of("a", 7));
  }

  @Test
  default void retriedCodeCannotReadOutsideTransaction() {
    DistributedCounter own = first().counter(newName());
    for (DistributedCounter counter : List.of(own, second().counter(newName()))) {
      assertThatIllegalStateException()
          .isThrownBy(() -> first().runInTransaction(tx -> own.within(tx).set(counter.get() + 1)))
          .withMessageContaining("within(transaction)");
      assertThatIllegalStateException()
          .isThrownBy(() -> first().value(newName(), Long.class).compute(_ -> counter.get()))
          .withMessageContaining("compute");
    }
    assertThat(own.get()).isZero();
  }

  @Test
  default void contendedTransfersKeepTheTotal() throws Exception {
    String name = newName();
    List<Long> totals =
        contend(balsa ->
            balsa.transaction(tx ->
                balsa.counter(name + "from").within(tx).addAndGet(-1)
                    + balsa.counter(name + "to").within(tx).addAndGet(1)));
    assertThat(totals).containsOnly(0L);
    assertThat(first().counter(name + "to").get()).isEqualTo(40);
  }

  @Test
  default void transactionReadsOneRevisionAndRestartsAfterPhantom() {
    String name = newName();
    DistributedMap<String, Integer> map = first().map(name, Integer.class);
    List<Long> sizes = new ArrayList<>();
    first()
        .transaction(tx -> {
          DistributedCounter size = first().counter(name).within(tx);
          size.get();
          if (sizes.isEmpty()) {
            CompletableFuture.runAsync(() -> second().map(name, Integer.class).put("a", 1)).join();
          }
          sizes.add(map.within(tx).size());
          size.set(sizes.getLast());
          return sizes;
        });
    assertThat(sizes).containsExactly(0L, 1L);
    assertThat(second().counter(name).get()).isEqualTo(1);
  }

  @Test
  default void compactionRestartsTransaction() {
    DistributedMap<String, Integer> map = first().map(newName(), Integer.class);
    AtomicInteger attempts = new AtomicInteger();
    Integer read =
        first()
            .transaction(tx -> {
              map.within(tx).get("a");
              if (attempts.incrementAndGet() == 1) {
                CompletableFuture.runAsync(
                        () -> {
                          map.put("b", 1);
                          compact(map.page(1).revision());
                        })
                    .join();
              }
              map.within(tx).put("c", 2);
              return map.within(tx).get("b");
            });
    assertThat(read).isEqualTo(1);
    assertThat(attempts).hasValue(2);
  }

  @Test
  default void failedTransactionWritesNothing() {
    DistributedCounter inside = first().counter(newName());
    DistributedCounter outside = first().counter(newName());
    assertThatIllegalStateException()
        .isThrownBy(
            () -> first().transaction(tx -> inside.within(tx).addAndGet(1) + outside.addAndGet(1)));
    assertThat(inside.get()).isZero();
    assertThat(outside.get()).isZero();
  }

  @Test
  default void transactionRequiresHold() throws Exception {
    String name = newName();
    DistributedCounter counter = first().counter(name);
    Hold hold = first().lock(name).acquire();
    Runnable guarded =
        () ->
            first()
                .transaction(tx -> {
                  tx.require(hold);
                  return counter.within(tx).addAndGet(1);
                });
    guarded.run();
    hold.close();
    assertThatThrownBy(guarded::run).isInstanceOf(LockLostException.class);
    assertThat(counter.get()).isEqualTo(1);
  }
}
