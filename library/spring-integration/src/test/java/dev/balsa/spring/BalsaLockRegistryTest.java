package dev.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.recipes.DistributedLock;
import dev.balsa.testing.Await;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;
import org.springframework.integration.support.locks.LockRegistry;

/** Tests the contract of {@code LockRegistry} with one registry on a member and one on a client. */
@BalsaTest(members = 3)
class BalsaLockRegistryTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private TestCluster cluster;
  private Balsa client;
  private BalsaLockRegistry first;
  private BalsaLockRegistry second;

  @BeforeEach
  void start(TestCluster cluster) {
    this.cluster = cluster;
    first = new BalsaLockRegistry(cluster.member(1));
    client = cluster.client();
    second = new BalsaLockRegistry(client);
  }

  @Test
  void springCanInjectItAsARegistryOfDistributedLocks() {
    var wanted = ResolvableType.forClassWithGenerics(LockRegistry.class, DistributedLock.class);

    assertThat(
            wanted.isAssignableFromResolvedPart(ResolvableType.forClass(BalsaLockRegistry.class)))
        .isTrue();
  }

  @Test
  void equalKeysReturnTheSameObject() {
    Lock lock = first.obtain("order:" + first.size());

    assertThat(first.obtain("order:0")).isSameAs(lock).isNotSameAs(first.obtain("order:1"));
  }

  @Test
  @FaultsTest
  void unreferencedLocksAreForgottenButStayHeld() {
    Lock referenced = first.obtain("referenced");
    first.obtain("held").lock();
    for (int order = 0; order < 1000; order++) {
      first.obtain("order:" + order);
    }

    Await.until(
        "the unreferenced locks are collected",
        () -> {
          System.gc();
          return first.size() <= 2;
        });

    assertThat(first.obtain("referenced")).isSameAs(referenced);
    assertThat(isFree("held")).isFalse();
    first.obtain("held").unlock();
    assertThat(isFree("held")).isTrue();
  }

  @Test
  void anotherRegistryWaitsUntilTheLockIsReleased() throws Exception {
    first.obtain("export").lock();
    assertThatThrownBy(() -> second.executeLocked("export", SECOND, () -> "ran"))
        .isInstanceOf(TimeoutException.class);
    var waiter = client.async(() -> second.executeLocked("export", () -> "ran"));
    cluster.advance(SECOND);
    assertThat(waiter).isNotDone();

    first.obtain("export").unlock();

    assertThat(waiter.join()).isEqualTo("ran");
    assertThat(isFree("export")).isTrue();
  }

  @Test
  void anotherThreadCanNeitherLockNorUnlock() {
    Lock lock = first.obtain("export");
    var sameMember = new BalsaLockRegistry(cluster.member(1));
    lock.lock();

    assertThat(cluster.member(1).async(lock::tryLock).join()).isFalse();
    assertThat(cluster.member(1).async(sameMember.obtain("export")::tryLock).join()).isFalse();
    var unlock =
        cluster
            .member(1)
            .async(() -> {
              lock.unlock();
              return true;
            });
    assertThatThrownBy(unlock::join).hasCauseInstanceOf(IllegalMonitorStateException.class);
    assertThat(isFree("export")).isFalse();
  }

  @Test
  void aLockIsReentrant() throws InterruptedException {
    first.obtain("export").lock();
    first.obtain("export").lockInterruptibly();
    assertThat(first.obtain("export").tryLock()).isTrue();
    assertThat(first.obtain("export").tryLock(1, TimeUnit.SECONDS)).isTrue();

    for (int holds = 4; holds > 0; holds--) {
      assertThat(isFree("export")).isFalse();
      first.obtain("export").unlock();
    }

    assertThat(isFree("export")).isTrue();
    assertThatThrownBy(first.obtain("export")::unlock)
        .isInstanceOf(IllegalMonitorStateException.class);
  }

  @Test
  void anInterruptedWaiterNeverGetsTheLock() {
    first.obtain("export").lock();
    var thread = new AtomicReference<Thread>();
    CompletableFuture<String> waiter =
        cluster
            .member(3)
            .async(() -> {
              thread.set(Thread.currentThread());
              return new BalsaLockRegistry(cluster.member(3)).executeLocked("export", () -> "ran");
            });
    cluster.advance(SECOND);

    thread.get().interrupt();

    assertThatThrownBy(waiter::join).hasCauseInstanceOf(InterruptedException.class);
    first.obtain("export").unlock();
    cluster.advance(SECOND);
    assertThat(isFree("export")).isTrue();
  }

  @Test
  void onlyTheInterruptibleMethodsRejectAnInterruptedThread() {
    Lock lock = first.obtain("export");

    Thread.currentThread().interrupt();
    assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
    Thread.currentThread().interrupt();
    lock.lock();
    lock.unlock();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(isFree("export")).isTrue();
  }

  @Test
  void differentKeysAreIndependent() {
    String[] keys = {"a/b", "a", "/a/b", "/a", "%2Fa", "/lock/a", "zoë@example.org"};

    for (String key : keys) {
      assertThat(isFree(key)).as(key).isTrue();
      first.obtain(key).lock();
      assertThat(isFree(key)).as(key).isFalse();
    }
    assertThat(cluster.member(2).lock("zoë@example.org").tryLock()).isFalse();
  }

  @Test
  void aLostLockThatWasNeverUnlockedCanBeUsedAgain() throws InterruptedException {
    second.obtain("/export").lock();
    cluster.isolate(client);
    cluster.advance(Duration.ofSeconds(15));
    cluster.heal();
    cluster.advance(Duration.ofSeconds(5));
    assertThat(second.obtain("/export").isHeldByCurrentThread()).isFalse();

    assertThat(second.executeLocked("/export", () -> client.lock("/export").holdCount())).isOne();
    assertThat(first.obtain("/export").tryLock()).isTrue();
  }

  @Test
  void aKeyMustBeAString() {
    assertThatThrownBy(() -> first.obtain(42)).hasMessageContaining("must be a String");
  }

  private boolean isFree(String key) {
    Lock lock = second.obtain(key);
    boolean isLocked = lock.tryLock();
    if (isLocked) {
      lock.unlock();
    }
    return isLocked;
  }
}
