package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.MemberState;
import dev.balsa.core.RoleName;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.running.Leadership;
import dev.balsa.internal.threads.RealThreads;
import dev.balsa.node.NodeEvent;
import dev.balsa.recipes.DistributedValue;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeadershipTest {
  private final Leadership leadership = new Leadership(1, RealThreads.INSTANCE);
  private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

  @TempDir Path root;

  @AfterEach
  void close() {
    leadership.callbacks().close(RealThreads.INSTANCE.nanos());
  }

  private void listen() {
    leadership.callbacks().onLeader(term -> calls.add("leader " + term));
    leadership.callbacks().onFollower(term -> calls.add("follower " + term));
  }

  private void becomes(RoleName role, long term) {
    leadership.on(
        new NodeEvent.TurnEnded(
            0,
            MemberState.stopped(1, HardState.INITIAL, 0),
            List.of(),
            List.of(new Effect.RoleChanged(role, term))));
  }

  private void applies(long term) {
    leadership.on(
        new NodeEvent.Applied(new Entry(1, term, EntryKind.NO_OP, Bytes.EMPTY), Bytes.EMPTY));
  }

  private String next() throws InterruptedException {
    return String.valueOf(calls.poll(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
  }

  @Test
  void notifiesLeaderOnlyAfterEntryOfItsTermIsApplied() throws Exception {
    listen();
    becomes(RoleName.LEADER, 3);
    applies(2);
    assertThat(leadership.callbacks().term()).isZero();
    assertThat(leadership.callbacks().await(Duration.ofMillis(1))).isFalse();
    applies(3);
    assertThat(next()).isEqualTo("leader 3");
    assertThat(leadership.callbacks().term()).isEqualTo(3);
    assertThat(leadership.callbacks().await(Duration.ZERO)).isTrue();
  }

  @Test
  void reportsEndOfTermBeforeNextTerm() throws Exception {
    listen();
    becomes(RoleName.LEADER, 3);
    applies(3);
    assertThat(next()).isEqualTo("leader 3");
    becomes(RoleName.FOLLOWER, 4);
    becomes(RoleName.LEADER, 5);
    applies(5);
    assertThat(next()).isEqualTo("follower 3");
    assertThat(next()).isEqualTo("leader 5");
    leadership.on(new NodeEvent.Failed(new IllegalStateException("the disk")));
    assertThat(next()).isEqualTo("follower 5");
  }

  @Test
  void skipsTermThatEndedBeforeNotification() throws Exception {
    CountDownLatch blocked = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    leadership
        .callbacks()
        .onLeader(term -> {
          blocked.countDown();
          await(release);
        });
    listen();
    becomes(RoleName.LEADER, 1);
    applies(1);
    await(blocked);
    becomes(RoleName.FOLLOWER, 2);
    becomes(RoleName.LEADER, 3);
    applies(3);
    becomes(RoleName.FOLLOWER, 4);
    becomes(RoleName.LEADER, 5);
    applies(5);
    release.countDown();
    assertThat(next()).isEqualTo("follower 1");
    assertThat(next()).isEqualTo("leader 5");
    leadership.callbacks().close(RealThreads.INSTANCE.nanos());
    assertThat(next()).isEqualTo("follower 5");
    assertThat(calls).isEmpty();
  }

  /** The first callback runs for the whole term. */
  @Test
  void laterCallbackSkipsTermThatHasEnded() throws Exception {
    leadership
        .callbacks()
        .onLeader(term -> {
          if (term == 1) {
            becomes(RoleName.FOLLOWER, 2);
            becomes(RoleName.LEADER, 3);
            applies(3);
          }
        });
    listen();
    becomes(RoleName.LEADER, 1);
    applies(1);
    assertThat(next()).isEqualTo("follower 1");
    assertThat(next()).isEqualTo("leader 3");
  }

  @Test
  void acceptsMaximumDuration() throws Exception {
    becomes(RoleName.LEADER, 1);
    applies(1);
    assertThat(leadership.callbacks().await(ChronoUnit.FOREVER.getDuration())).isTrue();
  }

  @Test
  void lateListenerIsNotifiedOnce() throws Exception {
    becomes(RoleName.LEADER, 1);
    applies(1);
    assertThat(leadership.callbacks().await(Await.TIMEOUT)).isTrue();
    listen();
    assertThat(next()).isEqualTo("leader 1");
    leadership.callbacks().close(RealThreads.INSTANCE.nanos());
    assertThat(next()).isEqualTo("follower 1");
    assertThat(calls).isEmpty();
  }

  @Test
  void throwingCallbackDoesNotStopOthers() throws Exception {
    leadership
        .callbacks()
        .onLeader(term -> {
          throw new IllegalStateException("a clumsy callback");
        });
    listen();
    becomes(RoleName.LEADER, 1);
    applies(1);
    assertThat(next()).isEqualTo("leader 1");
    becomes(RoleName.FOLLOWER, 2);
    assertThat(next()).isEqualTo("follower 1");
  }

  @Test
  void closeInterruptsBlockedCallback() throws Exception {
    CountDownLatch interrupted = new CountDownLatch(1);
    CountDownLatch entered = new CountDownLatch(1);
    leadership
        .callbacks()
        .onLeader(term -> {
          entered.countDown();
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            interrupted.countDown();
          }
        });
    becomes(RoleName.LEADER, 1);
    applies(1);
    await(entered);
    leadership.callbacks().close(RealThreads.INSTANCE.nanos());
    assertThat(interrupted.await(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  @Test
  @SystemTest
  void termsIncreaseAndNewLeaderSeesEarlierWrites() throws Exception {
    Map<Long, Integer> seenByTerm = new ConcurrentHashMap<>();
    BlockingQueue<Long> terms = new LinkedBlockingQueue<>();
    BlockingQueue<Long> ended = new LinkedBlockingQueue<>();
    try (ThreeMembers members = ThreeMembers.start(root)) {
      for (EmbeddedMember balsa : members.all()) {
        balsa.onRaftLeader(term -> {
          Integer local = balsa.value("counter", Integer.class).local().value();
          seenByTerm.put(term, local == null ? 0 : local);
          terms.add(term);
        });
        balsa.onRaftFollower(ended::add);
      }
      long first = take(terms);
      DistributedValue<Integer> counter =
          members.get(members.follower()).value("counter", Integer.class);
      counter.set(41);
      counter.set(42);
      int old = members.leader();
      members.stop(old);
      assertThat(take(ended)).isEqualTo(first);
      long second = take(terms);
      assertThat(second).isGreaterThan(first);
      assertThat(seenByTerm).containsEntry(second, 42);
    }
    // Closing also notifies the last leader.
    assertThat(ended).containsAnyElementsOf(seenByTerm.keySet());
  }

  private static long take(BlockingQueue<Long> terms) throws InterruptedException {
    Long term = terms.poll(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    assertThat(term).isNotNull();
    return term;
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
