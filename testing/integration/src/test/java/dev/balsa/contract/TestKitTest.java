package dev.balsa.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.codec.Codec;
import dev.balsa.exception.RejectedException;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Runs the contracts that need no real threads on the instances of the test kit. */
@FaultsTest
class TestKitTest {
  abstract static class Simulated implements DecodingContract, AsyncContract {
    final TestCluster cluster = new TestCluster(3, Seeds.FIRST);
    private final Balsa first;

    Simulated(Function<TestCluster, Balsa> instance) {
      first = instance.apply(cluster);
    }

    @AfterEach
    void stop() {
      cluster.close();
    }

    @Override
    public Balsa first() {
      return first;
    }

    @Override
    public Balsa second() {
      return cluster.member(2);
    }

    @Override
    public void until(String description, Callable<Boolean> condition) {
      for (int steps = 0; !assertDoesNotThrow(condition::call); steps++) {
        assertThat(steps).as(description).isLessThan(600);
        cluster.advance(Duration.ofMillis(100));
      }
    }

    void isolate() {
      if (first instanceof BalsaMember) {
        cluster.isolate(1);
      } else {
        cluster.isolate(first);
      }
    }

    @Test
    void outageFailsAllWaitingWritesOfAKeyTogether() {
      DistributedCounter counter = first.counter("c");
      counter.set(0);
      isolate();
      Duration start = cluster.elapsed();
      var pending =
          IntStream.range(0, 100).mapToObj(i -> counter.compareAndSetAsync(i, i + 1)).toList();
      for (var each : pending) {
        assertThatThrownBy(each::join).hasCauseInstanceOf(RejectedException.class);
      }
      assertThat(cluster.elapsed().minus(start)).isLessThan(Duration.ofSeconds(25));
      cluster.heal();
      cluster.advance(Duration.ofSeconds(10));
      assertThat(counter.compareAndSetAsync(0, 1).join()).isTrue();
    }

    @Test
    void waitingWritesAreLimited() {
      var map = first.map("m", Codec.utf8(), Codec.bytes());
      var _ = map.compareAndSetAsync("k", null, new byte[1]);
      var pending =
          IntStream.range(0, 64).mapToObj(_ -> map.putAsync("k", new byte[1 << 20])).toList();
      assertThat(pending.subList(0, 63)).noneMatch(CompletableFuture::isDone);
      assertThatThrownBy(pending.getLast()::join)
          .cause()
          .isInstanceOfSatisfying(
              RejectedException.class,
              e -> assertThat(e.reason()).isEqualTo(RejectedException.Reason.OVERLOADED));
    }

    @Test
    void interruptAtAnyPointOfATakeLosesNoElement() throws Exception {
      DistributedQueue<Integer> queue = first.queue("q", Integer.class);
      List<Object> outcomes = new CopyOnWriteArrayList<>();
      for (int millis = 0; millis < 30; millis++) {
        queue.put(1);
        queue.put(1);
        Callable<Boolean> take =
            () -> {
              try {
                return outcomes.add(queue.take());
              } catch (InterruptedException | RuntimeException thrown) {
                return outcomes.add(thrown);
              }
            };
        var takes = List.of(first.async(take), first.async(take));
        cluster.advance(Duration.ofMillis(millis));
        takes.forEach(each -> each.cancel(true));
        cluster.advance(Duration.ofSeconds(1));
      }
      outcomes.removeIf(InterruptedException.class::isInstance);
      outcomes.addAll(queue.asBlockingQueue());
      assertThat(outcomes).hasSize(60).containsOnly(1);
    }

    /** Crashes the consumer at many points of a take. */
    @Test
    void elementThatCannotBeDecodedSurvivesACrashOfItsConsumer() throws Exception {
      DistributedQueue<String> queue = first.queue("q", String.class);
      for (int millis = 0; millis < 30; millis += 2) {
        queue.put("text");
        Balsa consumer = millis % 4 == 0 ? cluster.client() : cluster.etcdClient();
        var _ = consumer.async(consumer.queue("q", Long.class)::take);
        cluster.advance(Duration.ofMillis(millis));
        cluster.kill(consumer);
      }
      for (int i = 0; i < 15; i++) {
        assertThat(queue.poll(Duration.ofMinutes(2))).isEqualTo("text");
      }
    }
  }

  @Nested
  class Member extends Simulated {
    Member() {
      super(cluster -> cluster.member(1));
    }
  }

  @Nested
  class Client extends Simulated {
    Client() {
      super(TestCluster::client);
    }
  }

  @Nested
  class EtcdClient extends Simulated {
    EtcdClient() {
      super(TestCluster::etcdClient);
    }
  }
}
