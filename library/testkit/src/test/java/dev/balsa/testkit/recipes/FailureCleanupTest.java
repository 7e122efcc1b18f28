package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.HoldEndedException;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.internal.backend.Backend;
import dev.balsa.internal.backend.WatchListener;
import dev.balsa.internal.data.MapRecipe;
import dev.balsa.internal.election.ElectionRecipe;
import dev.balsa.internal.holds.LockMode;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.holds.SharedLease;
import dev.balsa.internal.locks.LockRecipe;
import dev.balsa.internal.partitions.PartitionsRecipe;
import dev.balsa.internal.queue.QueueConsumer;
import dev.balsa.internal.queue.QueueKeys;
import dev.balsa.internal.queue.QueueRecipe;
import dev.balsa.internal.queue.Queues;
import dev.balsa.internal.remote.RemoteBalsa;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.requests.Retries;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.DistributedLock;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.DistributedReadWriteLock;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.recipes.Registration;
import dev.balsa.recipes.Subscription;
import dev.balsa.testing.Await;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.TestCluster;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a failure of the cluster or of the application leaves behind ends without intervention. */
@BalsaTest(members = 1)
@FaultsTest
class FailureCleanupTest {
  private static final Duration REQUEST_TIMEOUT = ofSeconds(2);

  private final RejectedException denied =
      new RejectedException(RejectedException.Reason.PERMISSION_DENIED, "planted");

  private final List<WatchListener> watches = new ArrayList<>();
  private boolean areWritesDenied;
  private boolean isNextResponseLost;
  private boolean isFull;
  private boolean isUnavailable;
  private boolean isPasswordWrong;
  private int txnOpsMax = Integer.MAX_VALUE;
  private @Nullable KvError grantError;
  private TestCluster cluster;
  private Balsa client;
  private Balsa other;

  @BeforeEach
  void connect(TestCluster started) {
    cluster = started;
    client = cluster.client();
    other = cluster.member(cluster.leader());
  }

  private void loseLease() {
    cluster.isolate(client);
    cluster.advance(ofSeconds(15));
    cluster.heal();
    cluster.advance(ofSeconds(5));
  }

  @Test
  void lockCanBeAcquiredAfterGuardSkippedUnlock() {
    DistributedLock lock = client.lock("l");
    lock.lock();
    lock.lock();
    long lostToken = lock.current().token();
    loseLease();
    assertThat(lock.isHeldByCurrentThread()).isFalse();

    lock.lock();
    assertThat(lock.current().token()).isGreaterThan(lostToken);
    assertThat(other.lock("l").tryLock()).isFalse();
    lock.unlock();
    assertThat(lock.holdCount()).isZero();
    assertThat(other.lock("l").tryLock()).isTrue();
  }

  @Test
  void reenteringReportsUnnoticedLossOnce() {
    DistributedLock lock = client.lock("l");
    lock.lock();
    loseLease();
    assertThatThrownBy(lock::tryLock).isInstanceOf(HoldEndedException.class);
    assertThat(lock.tryLock()).isTrue();
  }

  @Test
  void lostReadLockDoesNotMakeWriteLockAnUpgrade() {
    DistributedReadWriteLock lock = client.readWriteLock("l");
    lock.readLock().lock();
    loseLease();
    assertThat(lock.readLock().isHeldByCurrentThread()).isFalse();
    assertThat(lock.writeLock().tryLock()).isTrue();
    assertThat(lock.readLock().holdCount()).isZero();
  }

  @Test
  void locksOfEndedThreadAreReleasedButItsHoldsAreNot() {
    AtomicInteger losses = new AtomicInteger();
    Hold handedOver =
        client
            .async(() -> {
              client.lock("l").lock();
              client.lock("l").current().onLost(losses::incrementAndGet);
              client.readWriteLock("l").readLock().lock();
              return client.lock("kept").acquire();
            })
            .join();
    client.lock("alive").lock();
    cluster.advance(ofSeconds(5));
    assertThat(other.lock("l").tryLock()).isTrue();
    assertThat(other.readWriteLock("l").writeLock().tryLock()).isTrue();
    assertThat(losses).hasValue(1);
    assertThat(handedOver.isHeld()).isTrue();
    assertThat(client.lock("alive").isHeldByCurrentThread()).isTrue();
  }

  @Test
  void keyIsDeletedAfterItsWatchFails() throws Exception {
    Hold hold = lockWithFaults().acquire();
    cluster.advance(ofSeconds(1)); // The hold starts its watch.
    watches.getLast().onFailure(denied);
    assertThat(hold.isHeld()).isFalse();
    assertThat(other.lock("l").tryAcquire(ofSeconds(5))).isNotNull();
  }

  @Test
  void deniedReleaseSucceedsWhenPermissionReturns() throws Exception {
    Hold hold = lockWithFaults().acquire();
    areWritesDenied = true;
    hold.close();
    cluster.advance(ofSeconds(5));
    areWritesDenied = false;
    assertThat(other.lock("l").tryAcquire(ofSeconds(5))).isNotNull();
  }

  @Test
  void deniedJoinLeavesNothingToRetry() {
    RecipeContext context = plantedContext();
    var _ = context.lease().get();
    areWritesDenied = true;
    var group = new PartitionsRecipe(context, KeyLayout.partitions("g"), 8);
    assertThatThrownBy(() -> group.join((_, _) -> {})).hasMessageContaining("planted");
    cluster.advance(ofSeconds(1));
    assertThat(context.participants()).isEmpty();
  }

  @Test
  void membershipEndsIfItsClaimsAreRejected() {
    txnOpsMax = 64;
    var group = new PartitionsRecipe(plantedContext(), KeyLayout.partitions("g"), 128);
    Subscription membership = group.join((_, _) -> {});
    cluster.advance(ofSeconds(1));
    assertThat(membership.terminated()).isCompletedExceptionally();
  }

  @Test
  void userWhoMayOnlyReadSeesQueueWhileDelayedElementIsDue() {
    DistributedQueue<String> queue = other.queue("q", Codec.utf8());
    queue.put("ready");
    queue.put("due", ofSeconds(1));
    cluster.advance(ofSeconds(5));
    RecipeContext context = plantedContext();
    var consumer = new QueueConsumer(context, new Queues(), new QueueKeys(Bytes.utf8("/queue/q/")));
    var view = new QueueRecipe<>(context.requests(), consumer, Codec.utf8()).asBlockingQueue();
    areWritesDenied = true;
    assertThat(view.size()).isEqualTo(1);
    assertThat(view.peek()).isEqualTo("ready");
    assertThat(List.copyOf(view)).containsExactly("ready");
    assertThatThrownBy(view::poll).hasMessageContaining("planted");
    areWritesDenied = false;
    assertThat(List.copyOf(view)).containsExactly("ready", "due");
  }

  @Test
  void releaseOfBusyLockTakesOneRequestTimeoutDuringOutage() throws Exception {
    DistributedLock lock = lockWithFaults();
    Hold first = lock.acquire();
    var second = client.async(lock::acquire);
    cluster.advance(ofSeconds(1));
    first.close();
    Hold hold = second.join();
    // So soon after a release, the key of a new waiter is sent with the next release.
    var third = client.async(lock::acquire);
    cluster.advance(Duration.ofMillis(1));
    isUnavailable = true;
    Duration start = cluster.elapsed();
    hold.close();
    assertThat(cluster.elapsed().minus(start)).isCloseTo(REQUEST_TIMEOUT, ofSeconds(1));
    isUnavailable = false;
    assertThat(third.join().isHeld()).isTrue();
  }

  /** Returns the lock "l" on a backend that exposes its watches and can deny writes. */
  private DistributedLock lockWithFaults() {
    return new LockRecipe(plantedContext(), KeyLayout.lock("l"), LockMode.EXCLUSIVE);
  }

  private RecipeContext plantedContext() {
    Backend real = ((RemoteBalsa) client).backend();
    Object backend =
        Proxy.newProxyInstance(
            Backend.class.getClassLoader(),
            new Class<?>[] {Backend.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("watch")) {
                watches.add((WatchListener) arguments[2]);
              }
              if (isPasswordWrong && method.getName().matches("read|write")) {
                return CompletableFuture.failedFuture(new KvException(KvError.AUTH_FAILED));
              }
              if (grantError != null
                  && method.getName().equals("write")
                  && arguments[0] instanceof LeaseGrantRequest) {
                return CompletableFuture.failedFuture(new KvException(grantError));
              }
              if (isFull
                  && method.getName().equals("write")
                  && arguments[0] instanceof TxnRequest txn
                  && !txn.success().stream().allMatch(DeleteRangeRequest.class::isInstance)) {
                return CompletableFuture.failedFuture(new KvException(KvError.NO_SPACE));
              }
              if (method.getName().equals("write")
                  && arguments[0] instanceof TxnRequest txn
                  && txn.success().size() > txnOpsMax) {
                return CompletableFuture.failedFuture(new KvException(KvError.TOO_MANY_OPS));
              }
              if (isUnavailable && method.getName().equals("write")) {
                return client.async(() -> {
                  client.sleep(REQUEST_TIMEOUT);
                  throw new RejectedException(RejectedException.Reason.UNAVAILABLE, "planted");
                });
              }
              if (isNextResponseLost && method.getName().equals("write")) {
                isNextResponseLost = false;
                return ((CompletableFuture<?>) method.invoke(real, arguments))
                    .thenRun(() -> {
                      throw new UnknownOutcomeException("planted", null);
                    });
              }
              return areWritesDenied && method.getName().equals("write")
                  ? CompletableFuture.failedFuture(denied)
                  : method.invoke(real, arguments);
            });
    Requests requests = new Requests((Backend) backend);
    return new RecipeContext(requests, new SharedLease(requests, null, 10), "client");
  }

  private DistributedMap<String, String> plantedMap() {
    return new MapRecipe<>(plantedContext(), KeyLayout.map("m"), Codec.utf8(), Codec.utf8());
  }

  private Map<String, String> entries() {
    return other.map("m", Codec.utf8(), Codec.utf8()).all();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deniedRegistrationIsReportedAndRemovedOnceThatIsPermitted(boolean isWatchDenied) {
    DistributedMap<String, String> map = plantedMap();
    Registration<String> registration = map.register("k", "1");
    AtomicInteger losses = new AtomicInteger();
    registration.hold().onLost(losses::incrementAndGet);
    cluster.advance(ofSeconds(1)); // The watch starts.
    areWritesDenied = true;
    if (isWatchDenied) {
      watches.getFirst().onFailure(denied);
    }
    assertThatThrownBy(() -> registration.set("2")).hasMessageContaining("planted");
    assertThatThrownBy(() -> map.register("k", "3")).hasMessageContaining("planted");
    assertThatThrownBy(registration.terminated()::join).hasMessageContaining("planted");
    cluster.advance(ofMinutes(1));
    assertThat(losses).hasValue(1);
    assertThat(entries()).isEqualTo(Map.of("k", "1"));

    areWritesDenied = false;
    cluster.advance(ofSeconds(2));
    assertThat(entries()).isEmpty();
    assertThat(map.register("k", "4").hold()).isNotNull();
  }

  @Test
  void deniedFollowerIsReported() {
    Subscription subscription = plantedMap().follow(state -> {});
    cluster.advance(ofSeconds(1));
    watches.getFirst().onFailure(denied);
    assertThatThrownBy(subscription.terminated()::join).hasMessageContaining("planted");
  }

  @Test
  void soleCandidateRetriesFailedOnLeaderAfterPause() {
    List<String> calls = new ArrayList<>();
    LeaderElection election = client.election("e");
    election.onFollower(token -> calls.add("follows"));
    election.onLeader(hold -> {
      calls.add("leads");
      throw new IllegalStateException("planted");
    });
    election.campaign();
    cluster.advance(ofSeconds(5));
    assertThat(calls).startsWith("leads", "follows", "leads").hasSizeLessThanOrEqualTo(12);
  }

  @Test
  void lossInterruptsOnLeaderSoThatCandidateLeadsAgain() {
    List<String> calls = new ArrayList<>();
    LeaderElection election = client.election("e");
    election.onFollower(token -> calls.add("follows"));
    election.onLeader(hold -> {
      calls.add("leads");
      try {
        client.latch("never", 1).await(ofMinutes(10));
      } catch (InterruptedException e) {
        calls.add("interrupted");
        Thread.currentThread().interrupt();
      }
    });
    election.campaign();
    cluster.advance(ofSeconds(2));
    loseLease();
    cluster.advance(ofSeconds(10));
    assertThat(calls).containsExactly("leads", "interrupted", "follows", "leads");
  }

  @Test
  void holdOfLeaderLastsThroughOnFollowerAndClosingItEndsTheTerm() throws Exception {
    List<Boolean> heldInOnFollower = new ArrayList<>();
    LeaderElection election = client.election("e").campaign();
    Hold first = election.waitUntilLeader();
    election.onFollower(token -> heldInOnFollower.add(first.isHeld()));
    cluster.advance(ofSeconds(1));
    election.resign();
    Hold second = election.waitUntilLeader();
    assertThat(heldInOnFollower).containsExactly(true);
    assertThat(first.isHeld()).isFalse();

    cluster.advance(ofSeconds(1));
    second.close();
    assertThat(election.waitUntilLeader().token()).isGreaterThan(second.token());
    assertThat(heldInOnFollower).hasSize(2);
  }

  @Test
  void timedOutCallTakesNoElementAndLeavesBarrier() {
    List<CompletableFuture<?>> calls =
        List.of(
            client.async(client.queue("q", String.class)::take),
            client.async(client.barrier("b", 2)::await));
    cluster.advance(ofSeconds(2));
    calls.forEach(call -> call.completeExceptionally(new TimeoutException()));
    cluster.advance(ofSeconds(1));
    other.queue("q", String.class).put("kept");
    cluster.advance(ofSeconds(1));
    assertThat(other.queue("q", String.class).size()).isOne();
    assertThat(other.barrier("b", 2).waiting()).isZero();
  }

  @Test
  void resultsOfCanceledCallAreClosed() {
    List<Object> heard = new ArrayList<>();
    List<Callable<AutoCloseable>> creations =
        List.of(
            client.lock("l")::acquire,
            () -> client.map("m", String.class).listen(heard::add),
            () -> client.election("e").campaign());
    for (Callable<AutoCloseable> creation : creations) {
      CompletableFuture<AutoCloseable> call =
          client.async(() -> {
            AutoCloseable handle = creation.call();
            assertThatThrownBy(() -> client.sleep(ofMinutes(1)))
                .isInstanceOf(InterruptedException.class);
            return handle;
          });
      cluster.advance(ofSeconds(2));
      call.cancel(false);
    }
    cluster.advance(ofSeconds(2));
    other.map("m", String.class).put("k", "v");
    cluster.advance(ofSeconds(1));
    assertThat(other.lock("l").tryLock()).isTrue();
    assertThat(other.election("e").leader()).isEmpty();
    assertThat(heard).isEmpty();
  }

  @Test
  void resizedSemaphoreOpensWithOldAndNewNumber() {
    client.semaphore("s", 3);
    other.semaphore("s", 5).resize(5);
    assertThat(client.semaphore("s", 3).permits()).isEqualTo(5);
  }

  @Test
  void namesWithLeadingSlashDoNotNest() throws Exception {
    client.lock("/a/b").acquire();
    assertThat(other.lock("/a").tryLock()).isTrue();
  }

  private DistributedQueue<String> plantedQueue() {
    RecipeContext context = plantedContext();
    var consumer = new QueueConsumer(context, new Queues(), new QueueKeys(Bytes.utf8("/queue/q/")));
    return new QueueRecipe<>(context.requests(), consumer, Codec.utf8());
  }

  @Test
  void putBackWithUnknownOutcomeIsNotRepeated() {
    DistributedQueue<String> queue = plantedQueue();
    var call =
        client.async(() -> {
          String element = queue.take();
          isNextResponseLost = true;
          return element;
        });
    cluster.advance(ofSeconds(1));
    call.cancel(false);
    queue.put("e");
    cluster.advance(ofSeconds(5));
    assertThat(isNextResponseLost).isFalse();
    assertThat(queue.size()).isOne();
  }

  @Test
  void idleConsumerOnEtcdGetsDueElementWhenSpaceReturns() {
    client = cluster.etcdClient();
    DistributedQueue<String> queue = plantedQueue();
    queue.put("e", ofSeconds(2));
    isFull = true;
    var taken = client.async(queue::take);
    cluster.advance(ofSeconds(10));
    assertThat(taken).isNotDone();
    queue.put("ready");
    assertThat(taken)
        .as("a full store can be drained")
        .succeedsWithin(ofSeconds(5))
        .isEqualTo("ready");
    taken = client.async(queue::take);
    cluster.advance(ofSeconds(10));
    assertThat(taken).isNotDone();
    isFull = false;
    cluster.advance(ofSeconds(2));
    assertThat(taken).isCompletedWithValue("e");
  }

  @Test
  void viewDrainsFullStoreThatCannotMoveDueElement() {
    var random = new SplittableRandom(Seeds.FIRST);
    List<String> available = random.ints(random.nextInt(1, 9)).mapToObj(Integer::toString).toList();
    DistributedQueue<String> queue = plantedQueue();
    queue.put("due", ofSeconds(1));
    available.forEach(queue::put);
    cluster.advance(ofSeconds(5));
    isFull = true;
    BlockingQueue<String> view = queue.asBlockingQueue();
    assertThat(view.peek()).isEqualTo(available.getFirst());
    assertThat(List.copyOf(view)).isEqualTo(available);
    List<String> drained = new ArrayList<>();
    view.drainTo(drained);
    assertThat(drained).isEqualTo(available);
    isFull = false;
    assertThat(view.peek()).isEqualTo("due");
  }

  @Test
  void reloadWaitsOutPasswordChange() {
    List<Map<String, String>> states = new ArrayList<>();
    var followerEnd = plantedMap().follow(states::add).terminated();
    var registrationEnd = plantedMap().register("k", "1").terminated();
    cluster.advance(ofSeconds(1));
    isPasswordWrong = true;
    List.copyOf(watches).forEach(watch -> watch.onGap(1));
    other.map("m", Codec.utf8(), Codec.utf8()).put("new", "2");
    cluster.advance(ofSeconds(3));
    isPasswordWrong = false;
    cluster.advance(ofSeconds(2));
    assertThat(followerEnd).isNotDone();
    assertThat(registrationEnd).isNotDone();
    assertThat(states.getLast()).isEqualTo(Map.of("k", "1", "new", "2"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"listen", "listen after a revision", "follow", "onLeaderChange"})
  void listenerThatStartsDuringOutageWaitsOutPasswordChange(String call) {
    var random = new SplittableRandom(Seeds.FIRST);
    List<String> heard = new ArrayList<>();
    Consumer<Object> listener = event -> heard.add(event.toString());
    cluster.isolate(client);
    Subscription subscription =
        switch (call) {
          case "listen" -> plantedMap().listen(listener::accept);
          case "follow" -> plantedMap().follow(listener::accept);
          case "onLeaderChange" -> plantedElection().onLeaderChange(listener::accept);
          default -> plantedMap().listen(0, listener::accept);
        };
    var end = subscription.terminated();
    cluster.advance(Duration.ofMillis(random.nextInt(100, 12_000)));
    isPasswordWrong = true;
    // The request in progress times out, and the next one is rejected.
    cluster.advance(Duration.ofMillis(random.nextInt(6_000, 12_000)));
    cluster.heal();
    isPasswordWrong = false;
    cluster.advance(ofSeconds(10));
    other.map("m", Codec.utf8(), Codec.utf8()).put("k", "news");
    other.election("e").campaign("news");
    cluster.advance(ofSeconds(2));
    assertThat(end).isNotDone();
    assertThat(heard.getLast()).contains("news");
  }

  private LeaderElection plantedElection() {
    return new ElectionRecipe(plantedContext(), KeyLayout.election("e"));
  }

  @ParameterizedTest
  @EnumSource(names = {"NO_SPACE", "TOO_MANY_LEASES", "LEASES_FULL", "AUTH_FAILED"})
  void candidateLeadsAgainOnceItCanGetNewLease(KvError error) throws Exception {
    LeaderElection election = plantedElection().campaign();
    election.waitUntilLeader();
    grantError = error;
    loseLease();
    assertThat(election.isLeader()).isFalse();
    grantError = null;
    assertThat(election.waitUntilLeader(ofSeconds(30))).isNotNull();
  }

  @ParameterizedTest
  @EnumSource(names = {"NO_SPACE", "TOO_MANY_LEASES", "LEASES_FULL", "AUTH_FAILED"})
  void aCampaignLogsEachLastingFailureOnce(KvError error) throws Exception {
    LeaderElection election = plantedElection().campaign();
    election.waitUntilLeader();
    for (int outage = 0; outage < 2; outage++) {
      grantError = error;
      List<String> lines =
          logged(
              "dev.balsa.internal.holds",
              () -> {
                loseLease();
                cluster.advance(ofSeconds(40));
              });
      assertThat(lines).filteredOn(line -> line.startsWith("cannot acquire")).hasSize(1);
      grantError = null;
      assertThat(election.waitUntilLeader(ofSeconds(30))).isNotNull();
    }
  }

  @Test
  void aClientLogsEachLastingOutageOnce() throws Exception {
    client.election("e").campaign().waitUntilLeader();
    for (int seconds : new int[] {4, 60, 4, 4, 4, 30}) {
      List<String> lines =
          logged(
              "dev.balsa.internal.remote",
              () -> {
                cluster.isolate(client);
                cluster.advance(ofSeconds(seconds));
                cluster.heal();
                cluster.advance(ofSeconds(10));
              });
      assertThat(lines).as("after %d s", seconds).hasSize(seconds > 10 ? 1 : 0);
    }
  }

  private static List<String> logged(String name, Runnable action) {
    List<String> lines = new ArrayList<>();
    Logger logger = Logger.getLogger(name);
    logger.setFilter(line -> !lines.add(line.getMessage()));
    try {
      action.run();
      AsyncLogger.flush(Await.TIMEOUT.toMillis());
      return lines;
    } finally {
      logger.setFilter(null);
    }
  }

  @Test
  void backgroundWorkWaitsOutFailedLoginOfItsFirstRequest() {
    List<String> logged = new ArrayList<>();
    List<Logger> loggers =
        Stream.of(Retries.class, Registration.class)
            .map(type -> Logger.getLogger(type.getPackageName()))
            .toList();
    loggers.forEach(logger -> logger.setFilter(line -> !logged.add(line.getMessage())));
    try {
      List<Object> heard = new ArrayList<>();
      other.election("e").campaign("leader");
      isPasswordWrong = true;
      plantedMap().follow(heard::add);
      plantedElection().onLeaderChange(heard::add);
      plantedMap().registerInBackground("k", "v");
      cluster.advance(ofSeconds(20));
      assertThat(heard).isEmpty();

      isPasswordWrong = false;
      cluster.advance(ofSeconds(3));
      assertThat(heard).contains(Map.of("k", "v"), Optional.of("leader"));
      AsyncLogger.flush(Await.TIMEOUT.toMillis());
      assertThat(logged).hasSize(3).allMatch(line -> line.contains("authentication failed"));
    } finally {
      loggers.forEach(logger -> logger.setFilter(null));
    }
  }

  @Test
  void consumerWithoutALeaseDrainsFullStoreBehindAnOpenDelivery() throws Exception {
    try (TestCluster small = new TestCluster(2, 1, builder -> builder.quotaBytes(32 << 10))) {
      DistributedQueue<String> queue = small.member(1).queue("q", String.class);
      queue.put("held");
      queue.receive();
      assertThatThrownBy(() -> IntStream.range(0, 1000).forEach(i -> queue.put("" + i % 10)))
          .hasMessageContaining("space");
      DistributedQueue<String> consumer = small.member(2).queue("q", String.class);
      assertThat(List.of(consumer.take(), consumer.take())).containsExactly("0", "1");
    }
  }
}
