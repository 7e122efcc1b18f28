package dev.balsa.contract;

import static dev.balsa.contract.Deployment.assertRejected;
import static dev.balsa.contract.Deployment.inBackground;
import static dev.balsa.contract.Deployment.newName;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.exception.RejectedException;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What closing an instance or an election does, with real threads. */
interface ShutdownContract extends Deployment {
  @Test
  default void closeOnAnInterruptedThreadStopsGrantingThenInterruptsThenWaits() throws Exception {
    List<Balsa> instances = newInstanceAndObserver();
    Balsa closing = instances.getFirst();
    Balsa observer = instances.getLast();
    String name = newName();
    Thread closer = Thread.currentThread();
    CountDownLatch working = new CountDownLatch(1);
    LeaderElection withListener = closing.election(name + "listener");
    withListener.onFollower(_ -> closing.close());
    withListener.campaign().waitUntilLeader();
    CompletableFuture<?> export =
        closing.runAsync(() -> {
          try (LeaderElection election = closing.election(name).campaign();
              Hold hold = closing.lock(name).acquire()) {
            election.waitUntilLeader();
            try {
              working.countDown();
              new CountDownLatch(1).await();
            } catch (InterruptedException closingHasBegun) {
              closer.interrupt();
              closing.close();
              assertRejected(RejectedException.Reason.CLOSED, closing.lock(newName())::acquire);
              assertThat(hold.isHeld()).isTrue();
              closing.async(() -> closing.counter(name).addAndGet(1)).join();
            }
          }
        });
    working.await();

    closer.interrupt();
    closing.close();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(export).isCompleted();
    assertThat(observer.counter(name).get()).isEqualTo(1);
    assertThat(observer.election(name).candidates()).isEmpty();
    assertThat(observer.election(name + "listener").candidates()).isEmpty();
    try (Hold next = observer.lock(name).tryAcquire(Duration.ZERO)) {
      assertThat(next).isNotNull();
    }
  }

  @Test
  default void terminatedIsDoneAfterCloseWhichRunsNoDependentAction() throws Exception {
    Balsa closing = newInstanceAndObserver().getFirst();
    CompletableFuture<?> terminated = closing.terminated();
    CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
    List<CompletableFuture<Thread>> actions = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      CompletableFuture<Thread> action = new CompletableFuture<>();
      actions.add(action);
      var _ =
          terminated.thenRun(() -> {
            action.complete(Thread.currentThread());
            closing.close();
            mayReturn.join();
          });
    }

    closing.close();

    assertThat(closing.terminated()).isCompleted();
    for (CompletableFuture<Thread> action : actions) {
      assertThat(Await.result(action)).isNotEqualTo(Thread.currentThread());
    }
    mayReturn.complete(true);
  }

  /** The rejection of the lock races with the closing of the elections. */
  @Test
  default void leaderWhoseWaitIsRejectedByCloseHandsOver() throws Exception {
    List<Balsa> instances = newInstanceAndObserver();
    Balsa closing = instances.getFirst();
    Balsa observer = instances.getLast();
    String lock = newName();
    List<String> names = Stream.generate(Deployment::newName).limit(20).toList();
    CountDownLatch leading = new CountDownLatch(names.size());
    try (Hold _ = observer.lock(lock).acquire()) {
      for (String name : names) {
        LeaderElection election = closing.election(name);
        election.onLeader(_ -> {
          leading.countDown();
          closing.lock(lock).acquire().close();
        });
        election.campaign();
      }
      leading.await();

      closing.close();
    }

    assertThat(names).allMatch(name -> observer.election(name).candidates().isEmpty());
  }

  @Test
  default void concurrentClosesKeepALeadershipThatIsInUseAndAllWait() throws Exception {
    List<Balsa> instances = newInstanceAndObserver();
    Balsa closing = instances.getFirst();
    List<String> names = List.of(newName(), newName(), newName(), newName());
    for (String name : names) {
      closing.election(name).campaign().waitUntilLeader();
    }
    CyclicBarrier together = new CyclicBarrier(4);
    List<Future<?>> closers = new ArrayList<>();
    for (int i = 0; i < together.getParties(); i++) {
      closers.add(
          inBackground(() -> {
            together.await();
            closing.close();
            assertRejected(
                RejectedException.Reason.CLOSED, () -> closing.counter("c").addAndGet(1));
            return true;
          }));
    }
    for (Future<?> closer : closers) {
      Await.result(closer);
    }
    assertThat(names).allMatch(name -> instances.getLast().election(name).leader().isPresent());
  }

  @Test
  default void onFollowerRunsOnceForEachLeadershipThatWasSeen() throws Exception {
    for (int round = 0; round < 60; round++) {
      List<Long> ended = new CopyOnWriteArrayList<>();
      LeaderElection election = first().election(newName());
      CompletableFuture<?> terminated = election.onFollower(ended::add).terminated();
      election.campaign();
      long token = election.waitUntilLeader().token();
      if (round % 2 == 0) {
        election.resign();
      }
      election.close();
      Await.result(terminated);
      assertThat(ended).as("round %d", round).startsWith(token).doesNotHaveDuplicates();
    }
  }
}
