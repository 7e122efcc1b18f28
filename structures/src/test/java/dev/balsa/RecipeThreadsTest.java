package dev.balsa;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.RequestException.NotDone;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.Election;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.ReplicatedQueue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Recipes on threads that really run at the same time, which those of the test kit never do. */
@Timeout(300)
class RecipeThreadsTest {
  private static final Duration LONG = ofSeconds(60);
  private static final int THREADS = 9;
  private static final int ROUNDS = Integer.getInteger("balsa.rounds", 10);

  @TempDir Path folder;
  private final AtomicInteger inside = new AtomicInteger();

  private boolean work(Balsa member) throws Exception {
    ReplicatedQueue<Long> queue = member.queue("q", Long.class);
    for (int round = 1; round <= ROUNDS; round++) {
      try (Hold hold = member.lock("l").acquire()) {
        assertThat(inside.incrementAndGet()).isEqualTo(1);
        queue.put(hold.token());
        inside.decrementAndGet();
      }
      try (Hold permit = member.semaphore("s", 2).acquire(1);
          Delivery<Long> job = queue.receive(LONG)) {
        member.transaction(tx -> {
          tx.require(permit);
          tx.done(job);
          return member.map("m", Long.class).in(tx).putIfAbsent("" + job.value(), 1L);
        });
      }
      try (Election election = member.election("e")) {
        assertThat(election.waitUntilLeader(LONG)).isPresent();
      }
      assertThat(member.barrier("b", THREADS).await(LONG)).isEqualTo(round);
    }
    return true;
  }

  @Test
  void noThreadMissesItsTurn() throws Exception {
    try (ThreeMembers members = ThreeMembers.start(folder)) {
      Balsa first = members.get(1);
      first
          .map("m", Long.class)
          .listen(change -> first.latch("heard", THREADS * (long) ROUNDS).countDown());
      var all =
          IntStream.range(0, THREADS)
              .mapToObj(i -> first.async(() -> work(members.get(1 + i % 3))))
              .toList();
      all.forEach(CompletableFuture::join);
      assertThat(members.get(2).latch("heard", 1).await(LONG)).isTrue();
      assertThat(first.map("m", Long.class).size()).isEqualTo(THREADS * (long) ROUNDS);
    }
  }

  @Test
  void closingAMemberEndsEveryWait() throws Exception {
    List<CompletableFuture<?>> waits = new ArrayList<>();
    CompletableFuture<Boolean> lost = new CompletableFuture<>();
    try (Balsa member =
        Balsa.cluster(ThreeMembers.freeAddresses(1).getFirst()).directory(folder).start(1)) {
      member.lock("l").acquire().onLost(() -> lost.complete(true));
      waits.add(member.async(member.queue("q", Long.class)::take));
      waits.add(member.async(member.queue("q", Long.class)::take));
      waits.add(member.async(member.lock("l")::acquire));
      waits.add(member.async(() -> member.latch("l", 1).await(ofMinutes(9))));
      waits.add(member.async(() -> member.barrier("b", 2).await(ofMinutes(9))));
      assertThat(member.lock("l").tryAcquire(ofMillis(300))).isNull();
    }
    assertThat(lost).succeedsWithin(LONG);
    for (CompletableFuture<?> wait : waits) {
      assertThatThrownBy(() -> wait.get(60, TimeUnit.SECONDS)).hasCauseInstanceOf(NotDone.class);
    }
  }

  @Test
  void aStartFromRealFilesRevokesTheOldLease() throws Exception {
    Cluster cluster =
        Balsa.cluster(ThreeMembers.freeAddresses(1).getFirst())
            .directory(folder)
            .settings(MemberSettings.STANDARD.withLeaseSeconds(600));
    try (Balsa member = cluster.start(1)) {
      member.lock("l").acquire();
      // Without its node the member cannot revoke the lease when it closes.
      member.raftNode().close();
    }
    try (Balsa member = cluster.start(1)) {
      assertThat(member.lock("l").tryAcquire(LONG)).isNotNull();
    }
  }
}
