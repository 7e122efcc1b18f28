package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Configuration;
import dev.balsa.log.SegmentedLog;
import dev.balsa.node.NodeObserver;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.Transport;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that change the same value all the time. */
@SystemTest
class ShareTest {
  private static final int DELAY_MILLIS = 5;
  private static final int CLIENTS = 3;
  private static final int STEPS = 150;

  private static final Executor PAUSED =
      CompletableFuture.delayedExecutor(
          20, TimeUnit.MILLISECONDS, task -> Thread.ofVirtual().start(task));

  @TempDir Path root;

  /** The leader's way to its log is the shortest, so it could always be first. */
  @Test
  void everyMemberGetsItsShareOfTheUpdates() throws Exception {
    assertShares(balsa -> {
      Replicated<Integer> counter = balsa.value("counter", Integer.class);
      return () -> counter.update(n -> n == null ? 1 : n + 1);
    });
  }

  private void assertShares(Function<Balsa, Runnable> steps) throws Exception {
    try (ScheduledExecutorService network = Executors.newSingleThreadScheduledExecutor();
        ThreeMembers members =
            ThreeMembers.start(root, cluster -> cluster.observing(new Delayed(network)))) {
      AtomicIntegerArray done = new AtomicIntegerArray(3);
      List<CompletableFuture<Void>> clients = new ArrayList<>();
      for (Balsa balsa : members.all()) {
        Runnable step = steps.apply(balsa);
        int member = (int) balsa.self().id() - 1;
        Runnable counted =
            () -> {
              step.run();
              done.incrementAndGet(member);
            };
        for (int client = 0; client < CLIENTS; client++) {
          clients.add(repeated(counted, done));
        }
      }
      Await.result(CompletableFuture.allOf(clients.toArray(CompletableFuture[]::new)));
      for (int member = 0; member < 3; member++) {
        assertThat(done.get(member))
            .as("member %d of %s", member + 1, done)
            .isGreaterThan(all(done) / 10);
      }
    }
  }

  private static int all(AtomicIntegerArray done) {
    return done.get(0) + done.get(1) + done.get(2);
  }

  private static CompletableFuture<Void> repeated(Runnable step, AtomicIntegerArray done) {
    return CompletableFuture.runAsync(step, PAUSED)
        .thenCompose(one ->
            all(done) < STEPS ? repeated(step, done) : CompletableFuture.completedFuture(null));
  }

  /** Messages between members take some time. */
  private record Delayed(ScheduledExecutorService network) implements Cluster.Observing {
    @Override
    public NodeObserver of(SegmentedLog log) {
      return event -> {};
    }

    @Override
    public Transport between(Transport transport) {
      return new Transport() {
        @Override
        public void start(Receiver receiver) {
          transport.start(receiver);
        }

        @Override
        public void send(long to, PeerMessage message) {
          var unused =
              network.schedule(
                  () -> transport.send(to, message), DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }

        @Override
        public boolean isConnected(long member) {
          return transport.isConnected(member);
        }

        @Override
        public void members(Configuration configuration) {
          transport.members(configuration);
        }

        @Override
        public void close() {
          transport.close();
        }
      };
    }
  }
}
