package dev.balsa.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.server.FakeReplica;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class RequestBatchTest {
  private final FakeReplica replica = new FakeReplica();
  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final RequestBatch batch = new RequestBatch(replica, replica.store, loop::add);

  @Test
  void readersOfARoundShareAReadAndALaterOneDoesNot() throws InterruptedException {
    List<String> answered = new ArrayList<>();
    replica.fallSilent();
    batch.read((view, failure) -> answered.add("first"));
    batch.read((view, failure) -> answered.add("second"));
    endRound();
    batch.read((view, failure) -> answered.add("late"));
    replica.awaitUnanswered().complete(null);
    endRound();
    assertThat(answered).containsExactly("first", "second");
    replica.awaitUnanswered().complete(null);
    endRound();
    assertThat(answered).endsWith("late");
  }

  @Test
  void eachProposalEndsByItself() throws InterruptedException {
    replica.fallSilent();
    CompletableFuture<Bytes> first = batch.propose(Bytes.utf8("a"));
    CompletableFuture<Bytes> second = batch.propose(Bytes.utf8("b"));
    endRound();
    replica.awaitUnanswered().completeExceptionally(new TimeoutException());
    assertThat(first).isCompletedExceptionally();
    assertThat(second).isNotDone();
  }

  private void endRound() {
    while (!loop.isEmpty()) {
      loop.remove().run();
    }
  }
}
