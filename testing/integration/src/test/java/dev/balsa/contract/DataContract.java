package dev.balsa.contract;

import static dev.balsa.contract.Deployment.assertRejected;
import static dev.balsa.contract.Deployment.newName;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.codec.Codec;
import dev.balsa.codec.TypeToken;
import dev.balsa.exception.RejectedException.Reason;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.DistributedDeque;
import dev.balsa.recipes.DistributedSet;
import dev.balsa.recipes.DistributedValue;
import dev.balsa.testing.Await;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Values, counters, IDs, sets and deques. */
interface DataContract extends Deployment {
  @Test
  default void value() {
    String name = newName();
    Codec<List<Purchase>> codec = Codec.json(new TypeToken<List<Purchase>>() {});
    DistributedValue<List<Purchase>> value = first().value(name, codec);
    DistributedValue<List<Purchase>> other = second().value(name, codec);
    List<Purchase> tea = List.of(new Purchase("tea", 1));
    assertThat(value.get()).isNull();
    assertThat(value.compareAndSet(null, tea)).isTrue();
    assertThat(other.compareAndSet(null, List.of())).isFalse();
    assertThat(other.getAsync().join()).isEqualTo(tea);
    assertThat(other.compute(_ -> List.of())).isEmpty();
    Await.until("the local copy is current", () -> List.of().equals(value.local().value()));
    value.clear();
    assertThat(other.get()).isNull();
    value.set(List.of());
    other.clearAsync().join();
    assertThat(value.get()).isNull();
  }

  @Test
  default void counter() {
    String name = newName();
    DistributedCounter counter = first().counter(name);
    assertThat(counter.get()).isZero();
    assertThat(counter.addAndGet(-3)).isEqualTo(-3);
    assertThat(second().counter(name).compareAndSet(-3, 10)).isTrue();
    assertThat(counter.compareAndSet(-3, 11)).isFalse();
    counter.set(Long.MAX_VALUE);
    assertRejected(Reason.FAILED_PRECONDITION, () -> counter.add(1));
    assertThat(counter.get()).isEqualTo(Long.MAX_VALUE);
    counter.clear();
    assertThat(counter.get()).isZero();
  }

  @Test
  default void contendedCounterReturnsEachSumOnce() throws Exception {
    String name = newName();
    assertThat(contend(balsa -> balsa.counter(name).addAndGet(1)))
        .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(1, 40).boxed().toList());
  }

  @Test
  default void idsAreUniqueAndIndependentOfCounter() throws Exception {
    String name = newName();
    assertThat(contend(balsa -> balsa.ids(name).next())).doesNotHaveDuplicates();
    assertThat(first().counter(name).get()).isZero();
  }

  @Test
  default void setAndItsView() {
    String name = newName();
    DistributedSet<String> set = first().set(name, String.class);
    Set<String> view = second().set(name, String.class).asSet();
    assertThat(set.add("a")).isTrue();
    assertThat(view.add("a")).isFalse();
    assertThat(view.addAll(List.of("b", "", "c"))).isTrue();
    assertThat(set.remove("c")).isTrue();
    assertThat(set.contains("c")).isFalse();
    assertThat(view).isEqualTo(set.all()).containsExactlyInAnyOrder("", "a", "b");
    assertThat(view.removeIf("a"::equals)).isTrue();
    set.clear();
    assertThat(set.size()).isZero();
  }

  @Test
  default void deque() {
    String name = newName();
    DistributedDeque<Integer> deque = first().deque(name, Integer.class);
    DistributedDeque<Integer> other = second().deque(name, Integer.class);
    assertThat(deque.pollFirst()).isNull();
    deque.addLast(2);
    other.addFirst(1);
    var third = deque.addLastAsync(3);
    deque.addLastAsync(4).join();
    third.join();
    assertThat(other.all()).containsExactly(1, 2, 3, 4);
    assertThat(other.peekFirst()).isEqualTo(1);
    assertThat(other.peekLast()).isEqualTo(4);
    assertThat(deque.pollFirst()).isEqualTo(1);
    assertThat(deque.pollLast()).isEqualTo(4);
    Await.until("the local copy is current", () -> other.local().value().equals(List.of(2, 3)));
    deque.clear();
    assertThat(other.size()).isZero();
  }

  @Test
  default void contendedDequeReturnsEachElementOnce() throws Exception {
    String name = newName();
    List<String> added =
        contend(balsa -> {
          String element = newName();
          balsa.deque(name, String.class).addLast(element);
          return element;
        });
    assertThat(contend(balsa -> String.valueOf(balsa.deque(name, String.class).pollFirst())))
        .containsExactlyInAnyOrderElementsOf(added);
  }
}
