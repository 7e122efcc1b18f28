package dev.balsa;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.exception.RejectedException;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.testing.Await;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests recipes on truly concurrent threads, which the test kit does not provide. */
@SystemTest
@CampaignPart("recipes")
class RecipeThreadsTest {
  private static final int THREADS = 9;
  private static final int ROUNDS = Effort.choose(10, 10, 200);

  @TempDir Path directory;
  private final AtomicInteger inside = new AtomicInteger();

  private boolean work(EmbeddedMember member) throws Exception {
    DistributedQueue<Long> queue = member.queue("q", Long.class);
    for (int round = 1; round <= ROUNDS; round++) {
      try (Hold hold = member.lock("l").acquire()) {
        assertThat(inside.incrementAndGet()).isEqualTo(1);
        queue.put(hold.token());
        inside.decrementAndGet();
      }
      try (Hold permit = member.semaphore("s", 2).acquire(1);
          Delivery<Long> job = queue.receive(Await.TIMEOUT)) {
        member.transaction(tx -> {
          tx.require(permit);
          tx.done(job);
          return member.map("m", Long.class).within(tx).putIfAbsent("" + job.value(), 1L);
        });
      }
      try (LeaderElection election = member.election("e").campaign()) {
        assertThat(election.waitUntilLeader(Await.TIMEOUT)).isNotNull();
      }
      assertThat(member.barrier("b", THREADS).await(Await.TIMEOUT)).isEqualTo(round);
    }
    return true;
  }

  @Test
  void everyThreadMakesProgress() throws Exception {
    try (ThreeMembers members = ThreeMembers.start(directory)) {
      EmbeddedMember first = members.get(1);
      first
          .map("m", Long.class)
          .listen(change -> first.latch("heard", THREADS * (long) ROUNDS).countDown());
      var all =
          IntStream.range(0, THREADS)
              .mapToObj(i -> first.async(() -> work(members.get(1 + i % 3))))
              .toList();
      all.forEach(CompletableFuture::join);
      assertThat(members.get(2).latch("heard", 1).await(Await.TIMEOUT)).isTrue();
      assertThat(first.map("m", Long.class).size()).isEqualTo(THREADS * (long) ROUNDS);
    }
  }

  @Test
  void closeFailsAllWaits() throws Exception {
    List<CompletableFuture<?>> waits = new ArrayList<>();
    CompletableFuture<Boolean> lost = new CompletableFuture<>();
    try (EmbeddedMember member = Clusters.of(1).directory(directory).start(1)) {
      member.lock("l").acquire().onLost(() -> lost.complete(true));
      waits.add(member.async(member.queue("q", Long.class)::take));
      waits.add(member.async(member.queue("q", Long.class)::take));
      waits.add(member.async(member.lock("l")::acquire));
      waits.add(member.async(() -> member.latch("l", 1).await(ofMinutes(9))));
      waits.add(member.async(() -> member.barrier("b", 2).await(ofMinutes(9))));
      assertThat(member.lock("l").tryAcquire(ofMillis(300))).isNull();
    }
    assertThat(lost).succeedsWithin(Await.TIMEOUT);
    for (CompletableFuture<?> wait : waits) {
      assertThatThrownBy(() -> Await.result(wait)).hasCauseInstanceOf(RejectedException.class);
    }
  }

  @Test
  void restartRevokesPreviousLease() throws Exception {
    MemberConfig cluster =
        Clusters.of(1).directory(directory).settings(Clusters.SETTINGS.withLeaseSeconds(600));
    try (EmbeddedMember member = cluster.start(1)) {
      member.lock("l").acquire();
      // Without its node the member cannot revoke the lease when it closes.
      member.raftNode().close();
    }
    try (EmbeddedMember member = cluster.start(1)) {
      assertThat(member.lock("l").tryAcquire(Await.TIMEOUT)).isNotNull();
    }
  }
}
