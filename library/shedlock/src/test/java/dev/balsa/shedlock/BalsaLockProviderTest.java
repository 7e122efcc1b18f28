package dev.balsa.shedlock;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.codec.Codec;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.TestCluster;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the contract of {@code LockProvider} in simulated time. */
@BalsaTest(members = 3)
@CampaignPart("models")
class BalsaLockProviderTest {
  /** The time that a few simulated requests take. */
  private static final Duration LATENCY = ofMillis(30);

  private static final Duration MINUTE = ofMinutes(1);

  private TestCluster cluster;
  private BalsaLockProvider first;
  private BalsaLockProvider second;

  @BeforeEach
  void start(TestCluster cluster) {
    this.cluster = cluster;
    InstantSource simulated = () -> Instant.EPOCH.plus(cluster.elapsed());
    ClockProvider.setClock(simulated.withZone(ZoneOffset.UTC));
    first = new BalsaLockProvider(cluster.member(1));
    second = new BalsaLockProvider(cluster.member(2));
    assertThat(isFree()).isTrue();
  }

  @AfterEach
  void restoreTheClock() {
    ClockProvider.setClock(Clock.systemUTC());
  }

  /** Applications with different releases share these entries, so never change this test. */
  @Test
  void aLockIsAnEntryOfTheMapNamedShedlock() {
    var tokens = cluster.member(3).map("shedlock", Codec.utf8(), Codec.utf8());
    assertThat(first.lock(new LockConfiguration(ClockProvider.now(), "né/w", MINUTE, ZERO)))
        .isPresent();
    assertThat(tokens.get("né/w")).hasSize(36);
  }

  @Test
  void aLockExcludesEveryoneUntilItIsUnlocked() {
    SimpleLock lock = lock(first, MINUTE, ZERO).orElseThrow();

    assertThat(lock(first, MINUTE, ZERO)).isEmpty();
    assertThat(isFree()).isFalse();
    assertThat(second.lock(new LockConfiguration(ClockProvider.now(), "réport", MINUTE, ZERO)))
        .isPresent();

    lock.unlock();
    assertThat(isFree()).isTrue();
    assertThatIllegalStateException().isThrownBy(lock::unlock);
  }

  @Test
  void theExecutorSkipsATaskThatIsRunningElsewhere() {
    List<String> ran = new ArrayList<>();
    var executor = new DefaultLockingTaskExecutor(first);
    Runnable task = () -> ran.add("task");

    SimpleLock elsewhere = lock(second, MINUTE, ZERO).orElseThrow();
    executor.executeWithLock(task, report(MINUTE, ZERO));
    ran.add("unlock");
    elsewhere.unlock();
    executor.executeWithLock(task, report(MINUTE, ZERO));

    assertThat(ran).containsExactly("unlock", "task");
  }

  @Test
  void oneOfSeveralSimultaneousCallersGetsTheLock() {
    var responses =
        Stream.of(1, 2, 3)
            .map(cluster::member)
            .map(member -> member.async(() -> lock(new BalsaLockProvider(member), MINUTE, ZERO)))
            .toList();

    assertThat(responses.stream().flatMap(response -> response.join().stream())).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {50, 1000, 2500})
  void aLockExpiresAfterLockAtMostFor(long millis) {
    assertThat(lock(first, ofMillis(millis), ZERO)).isPresent();

    assertExpiresAfter(ofMillis(millis));
  }

  @ParameterizedTest
  @ValueSource(longs = {100, 1000})
  @FaultsTest
  void anUnlockedLockExpiresAfterLockAtLeastFor(long millis) {
    Duration end = cluster.elapsed().plusMillis(millis);
    lock(first, MINUTE, ofMillis(millis)).orElseThrow().unlock();

    assertExpiresAfter(end.minus(cluster.elapsed()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @FaultsTest
  void aClientHoldsExtendsAndUnlocks(boolean isEtcd) {
    var client = new BalsaLockProvider(isEtcd ? cluster.etcdClient() : cluster.client());
    SimpleLock lock = lock(client, MINUTE, ZERO).orElseThrow();
    assertThat(isFree()).isFalse();
    lock.unlock();

    assertThat(lock(client, MINUTE, ZERO).orElseThrow().extend(ofMillis(100), ZERO)).isPresent();

    assertExpiresAfter(ofMillis(100));
  }

  @Test
  void lockAtLeastForCountsFromTheAcquisition() {
    SimpleLock lock = lock(first, MINUTE, ofSeconds(1)).orElseThrow();
    cluster.advance(ofSeconds(1));
    lock.unlock();

    assertThat(isFree()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(longs = {100, 3000})
  void anExtensionReplacesTheRemainingTime(long millis) {
    SimpleLock lock = lock(first, ofSeconds(1), ZERO).orElseThrow();
    assertThat(lock.extend(ofMillis(millis), ZERO)).isPresent();

    assertExpiresAfter(ofMillis(millis));
    assertThatIllegalStateException().isThrownBy(lock::unlock);
  }

  @Test
  void anExtensionReplacesLockAtLeastFor() {
    SimpleLock lock = lock(first, MINUTE, ZERO).orElseThrow();
    Duration end = cluster.elapsed().plusSeconds(1);
    lock.extend(MINUTE, ofSeconds(1)).orElseThrow().unlock();

    assertExpiresAfter(end.minus(cluster.elapsed()));
  }

  @Test
  void anExpiredLockCannotBeExtendedEvenIfItIsFree() {
    SimpleLock lock = lock(first, ofMillis(50), ZERO).orElseThrow();
    cluster.advance(ofMillis(100));

    assertThat(lock.extend(MINUTE, ZERO)).isEmpty();
    assertThat(isFree()).isTrue();
  }

  @Test
  void aLateHolderDoesNotAffectTheNextLock() {
    SimpleLock unlocking = lock(first, ofMillis(50), ZERO).orElseThrow();
    cluster.advance(ofMillis(100));
    SimpleLock extending = lock(first, ofMillis(50), ZERO).orElseThrow();
    cluster.advance(ofMillis(100));
    assertThat(lock(first, ofSeconds(5), ZERO)).isPresent();
    Duration end = cluster.elapsed().plusSeconds(5);

    unlocking.unlock();
    assertThat(extending.extend(ofMillis(50), ZERO)).isEmpty();

    assertExpiresAfter(end.minus(cluster.elapsed()));
  }

  @Test
  void aHolderThatWasPausedDoesNotRemoveTheNextLock() {
    assertThat(lock(first, ofSeconds(1), ZERO)).isPresent();
    cluster.pause(1);
    cluster.advance(ofSeconds(8));
    assertThat(lock(second, MINUTE, ZERO)).isPresent();

    cluster.resume(1);
    cluster.advance(ofSeconds(3));

    assertThat(isFree()).isFalse();
  }

  @Test
  void bothDurationsOutlastTheHolder() {
    lock(first, MINUTE, ofSeconds(10)).orElseThrow().unlock();
    var other = new LockConfiguration(ClockProvider.now(), "other", ofSeconds(10), ZERO);
    assertThat(first.lock(other)).isPresent();
    cluster.kill(1);

    cluster.advance(ofMillis(9800));
    assertThat(isFree()).isFalse();
    assertThat(second.lock(other)).isEmpty();
    cluster.advance(ofSeconds(5));
    assertThat(isFree()).isTrue();
    assertThat(second.lock(other)).isPresent();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @FaultsTest
  void anUnlockThatHasBegunOrFollowsTheInterruptFinishesDuringClose(boolean hasMinimum) {
    for (int micros = -1; micros < 3000; micros += 300) {
      Balsa client = cluster.client();
      Duration atLeast = hasMinimum ? ofMillis(900) : ZERO;
      SimpleLock lock = lock(new BalsaLockProvider(client), MINUTE, atLeast).orElseThrow();
      boolean waitsForInterrupt = micros < 0;
      CompletableFuture<?> task =
          client.runAsync(() -> {
            try {
              client.sleep(waitsForInterrupt ? MINUTE : ZERO);
            } finally {
              lock.unlock();
            }
          });
      cluster.advance(Duration.ofNanos(1000L * Math.max(0, micros)));
      client.close();
      assertThat(task).isDone();
      cluster.advance(hasMinimum ? Duration.ofSeconds(4) : ZERO);
      assertThat(isFree()).as("closed after %d us", micros).isTrue();
    }
  }

  @Test
  void anInterruptedTaskUnlocks() {
    SimpleLock lock = lock(first, MINUTE, ZERO).orElseThrow();

    Thread.currentThread().interrupt();
    lock.unlock();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(isFree()).isTrue();
  }

  @Test
  void lockingFailsWithoutAMajority() throws InterruptedException {
    cluster.isolate(1);

    assertRequestFails(() -> lock(first, MINUTE, ZERO));
    assertThat(first.awaitUnlocked(ZERO)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyFailedRequestThrowsLockException(boolean isClosed) {
    Duration hour = Duration.ofHours(1);
    SimpleLock plain = lock(first, hour, ZERO).orElseThrow();
    SimpleLock withMinimum =
        first.lock(new LockConfiguration(ClockProvider.now(), "other", hour, hour)).orElseThrow();
    if (isClosed) {
      cluster.member(1).close();
    } else {
      cluster.isolate(1);
    }

    assertRequestFails(() -> plain.extend(hour, ZERO));
    assertRequestFails(plain::unlock);
    assertRequestFails(withMinimum::unlock);
    assertRequestFails(() -> lock(first, MINUTE, ZERO));
  }

  @Test
  @FaultsTest
  void aLockWithAnUnknownOutcomeIsRemoved() {
    int unknownOutcomes = 0;
    for (int micros = 0; micros < 3000; micros += 300) {
      Balsa member = cluster.member(1);
      var locking = member.async(() -> lock(first, Duration.ofHours(1), ZERO));
      cluster.advance(Duration.ofNanos(1000L * micros));
      cluster.isolate(1);
      Throwable failure =
          locking.handle((lock, failed) -> failed == null ? null : failed.getCause()).join();
      cluster.heal();
      cluster.advance(ofSeconds(5));
      if (failure == null) {
        locking.join().orElseThrow().unlock();
      } else if (failure instanceof UnknownOutcomeException
          || failure.getCause() instanceof UnknownOutcomeException) {
        unknownOutcomes++;
      }
      assertThat(isFree()).as("isolated after %d us", micros).isTrue();
    }
    assertThat(unknownOutcomes).isPositive();
  }

  @Test
  void awaitUnlockedWaitsForTasksButNotForLockAtLeastFor() throws InterruptedException {
    SimpleLock lock = lock(first, ofSeconds(1), ZERO).orElseThrow();
    SimpleLock extended = lock.extend(MINUTE, MINUTE).orElseThrow();
    assertThat(first.awaitUnlocked(ofSeconds(2))).isFalse();

    extended.unlock();
    assertThat(first.awaitUnlocked(ZERO)).isTrue();
  }

  /** Compares random calls with a model that knows only the holder and when its lock ends. */
  @Test
  void randomCallsAgreeWithAModel() {
    var random = new Random(1);
    List<SimpleLock> open = new ArrayList<>();
    SimpleLock holder = null;
    Duration end = ZERO;
    Duration minimumEnd = ZERO;
    for (int step = Effort.choose(300, 300, 50_000); step > 0; step--) {
      cluster.advance(ofMillis(random.nextInt(150)));
      if (end.minus(cluster.elapsed()).abs().compareTo(LATENCY.multipliedBy(2)) < 0) {
        cluster.advance(LATENCY.multipliedBy(4)); // either result is legal around the end
      }
      Duration now = cluster.elapsed();
      boolean isHeld = now.compareTo(end) < 0;
      Duration atMost = ofMillis(50 + random.nextInt(600));
      Duration atLeast = random.nextBoolean() ? ZERO : atMost.dividedBy(2);
      Optional<SimpleLock> granted;
      if (open.isEmpty() || random.nextBoolean()) {
        granted = lock(random.nextBoolean() ? first : second, atMost, atLeast);
        assertThat(granted.isPresent()).as("lock at %s", now).isEqualTo(!isHeld);
      } else {
        SimpleLock lock = open.remove(random.nextInt(open.size()));
        boolean isHolder = isHeld && lock.equals(holder);
        if (random.nextBoolean()) {
          lock.unlock();
          end = isHolder ? minimumEnd : end;
          continue;
        }
        granted = lock.extend(atMost, atLeast);
        assertThat(granted.isPresent()).as("extension at %s", now).isEqualTo(isHolder);
      }
      if (granted.isPresent()) {
        holder = granted.get();
        open.add(holder);
        end = now.plus(atMost);
        minimumEnd = now.plus(atLeast);
      }
    }
  }

  private static void assertRequestFails(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(LockException.class)
        .hasCauseInstanceOf(RequestFailedException.class);
  }

  private void assertExpiresAfter(Duration time) {
    cluster.advance(time.minus(LATENCY));
    assertThat(isFree()).as("free early").isFalse();
    cluster.advance(LATENCY.multipliedBy(2));
    assertThat(isFree()).as("free on time").isTrue();
  }

  private boolean isFree() {
    Optional<SimpleLock> lock = lock(second, MINUTE, ZERO);
    lock.ifPresent(SimpleLock::unlock);
    return lock.isPresent();
  }

  private static Optional<SimpleLock> lock(
      BalsaLockProvider provider, Duration atMost, Duration atLeast) {
    return provider.lock(report(atMost, atLeast));
  }

  private static LockConfiguration report(Duration atMost, Duration atLeast) {
    return new LockConfiguration(ClockProvider.now(), "nightly report", atMost, atLeast);
  }
}
