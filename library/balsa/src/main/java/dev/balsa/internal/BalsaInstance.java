package dev.balsa.internal;

import dev.balsa.Balsa;
import dev.balsa.DistributedMachine;
import dev.balsa.codec.Codec;
import dev.balsa.codec.TypeToken;
import dev.balsa.core.Bytes;
import dev.balsa.internal.backend.Backend;
import dev.balsa.internal.barrier.BarrierRecipe;
import dev.balsa.internal.data.CounterRecipe;
import dev.balsa.internal.data.DequeRecipe;
import dev.balsa.internal.data.IdBlocks;
import dev.balsa.internal.data.MapRecipe;
import dev.balsa.internal.data.SetRecipe;
import dev.balsa.internal.data.Transactions;
import dev.balsa.internal.data.ValueRecipe;
import dev.balsa.internal.election.ElectionRecipe;
import dev.balsa.internal.holds.LockMode;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.holds.SharedLease;
import dev.balsa.internal.latch.LatchRecipe;
import dev.balsa.internal.locks.LockRecipe;
import dev.balsa.internal.locks.ReadWriteLockRecipe;
import dev.balsa.internal.machine.MachineRecipe;
import dev.balsa.internal.partitions.PartitionsRecipe;
import dev.balsa.internal.queue.QueueConsumer;
import dev.balsa.internal.queue.QueueKeys;
import dev.balsa.internal.queue.QueueRecipe;
import dev.balsa.internal.queue.Queues;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.requests.Retries;
import dev.balsa.internal.semaphore.SemaphoreRecipe;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.AsyncCall;
import dev.balsa.internal.threads.Callback;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.InstanceState;
import dev.balsa.internal.threads.RetriedCode;
import dev.balsa.internal.threads.Signal;
import dev.balsa.recipes.DistributedBarrier;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.DistributedDeque;
import dev.balsa.recipes.DistributedLatch;
import dev.balsa.recipes.DistributedLock;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.DistributedReadWriteLock;
import dev.balsa.recipes.DistributedSemaphore;
import dev.balsa.recipes.DistributedSet;
import dev.balsa.recipes.DistributedValue;
import dev.balsa.recipes.IdGenerator;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.recipes.PartitionGroup;
import dev.balsa.recipes.Subscription;
import dev.balsa.recipes.Transaction;
import dev.balsa.telemetry.Metric;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Creates the recipes of a member or a client on top of its backend. */
public abstract class BalsaInstance implements Balsa {
  /** How long {@link #waitUntilReady} waits if its timeout leaves no time for a response. */
  private static final Duration READY_CHECK_MAX = Duration.ofSeconds(1);

  /** The waits for elections, listeners and registrations, which follow that for async calls. */
  private static final long CALLBACKS_MILLIS = 5_000;

  /** For what follows the wait for holders: the revocation, loss actions and the last writes. */
  private static final long RELEASE_MILLIS = 2_000;

  protected final Requests requests;
  protected final RecipeContext recipes;
  private final @Nullable String namespace;

  /** The time that closing gives the application. The backend's own time comes after it. */
  private final Duration workTime;

  private final Reachability reachability;
  private final Queues queues = new Queues();

  /** In the order of their start, so that a simulation stops them in a repeatable order. */
  private final Set<AsyncCall<?>> asyncCalls = Collections.synchronizedSet(new LinkedHashSet<>());

  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  /**
   * Creates an instance without sending a request.
   *
   * @param namespace the namespace of all structures, or null for none
   * @param leasePrefix the prefix of the keys that record the leases of a member, or null for a
   *     client
   * @param address identifies this instance in the keys of its locks
   */
  protected BalsaInstance(
      Backend backend,
      @Nullable String namespace,
      @Nullable Bytes leasePrefix,
      int leaseSeconds,
      String address) {
    this.namespace = namespace;
    long callsMillis = backend.requestTimeoutMillis() + CALLBACKS_MILLIS;
    this.workTime = Duration.ofMillis(Math.max(callsMillis, leaseSeconds * 1000L) + RELEASE_MILLIS);
    this.requests = new Requests(backend);
    this.reachability = new Reachability(requests);
    this.recipes =
        new RecipeContext(requests, new SharedLease(requests, leasePrefix, leaseSeconds), address);
    var _ = backend.stopped().thenCompose(nothing -> stopAsyncCalls());
  }

  /** Returns the place of a key in the namespace of this instance. */
  public final Bytes key(Bytes relative) {
    return KeyLayout.inNamespace(namespace, relative);
  }

  @Override
  public <T> DistributedValue<T> value(String name, Class<T> type) {
    return value(name, Codec.json(type));
  }

  @Override
  public <T> DistributedValue<T> value(String name, Codec<T> codec) {
    return new ValueRecipe<>(recipes, new KeyHandle<>(requests, key(KeyLayout.value(name)), codec));
  }

  @Override
  public <V> DistributedMap<String, V> map(String name, Class<V> type) {
    return map(name, Codec.utf8(), Codec.json(type));
  }

  @Override
  public <K, V> DistributedMap<K, V> map(String name, Codec<K> keys, Codec<V> values) {
    return new MapRecipe<>(recipes, key(KeyLayout.map(name)), keys, values);
  }

  @Override
  public <T> DistributedDeque<T> deque(String name, Class<T> type) {
    return deque(name, Codec.json(type));
  }

  @Override
  public <T> DistributedDeque<T> deque(String name, Codec<T> codec) {
    return new DequeRecipe<>(requests, key(KeyLayout.deque(name)), codec);
  }

  @Override
  public DistributedCounter counter(String name) {
    return new CounterRecipe(requests, key(KeyLayout.counter(name)));
  }

  @Override
  public IdGenerator ids(String name) {
    return new IdBlocks(requests, key(KeyLayout.ids(name)));
  }

  @Override
  public <T> DistributedSet<T> set(String name, Class<T> type) {
    return set(name, Codec.text(type));
  }

  @Override
  public <T> DistributedSet<T> set(String name, Codec<T> codec) {
    return new SetRecipe<>(
        new MapRecipe<>(recipes, key(KeyLayout.set(name)), codec, Codec.bytes()));
  }

  @Override
  public DistributedLock lock(String name) {
    return new LockRecipe(recipes, key(KeyLayout.lock(name)), LockMode.EXCLUSIVE);
  }

  @Override
  public DistributedLock etcdLock(String name) {
    return new LockRecipe(recipes, KeyLayout.etcdRecipe(name), LockMode.EXCLUSIVE);
  }

  @Override
  public DistributedReadWriteLock readWriteLock(String name) {
    return new ReadWriteLockRecipe(recipes, key(KeyLayout.readWriteLock(name)));
  }

  @Override
  public DistributedSemaphore semaphore(String name, int permits) {
    return SemaphoreRecipe.open(recipes, key(KeyLayout.semaphore(name)), permits);
  }

  @Override
  public LeaderElection election(String name) {
    return new ElectionRecipe(recipes, key(KeyLayout.election(name)));
  }

  @Override
  public LeaderElection etcdElection(String name) {
    return new ElectionRecipe(recipes, KeyLayout.etcdRecipe(name));
  }

  @Override
  public PartitionGroup partitions(String name, int size) {
    return new PartitionsRecipe(recipes, key(KeyLayout.partitions(name)), size);
  }

  @Override
  public DistributedLatch latch(String name, long count) {
    return new LatchRecipe(recipes, key(KeyLayout.latch(name)), count);
  }

  @Override
  public DistributedBarrier barrier(String name, int parties) {
    return new BarrierRecipe(recipes, key(KeyLayout.barrier(name)), parties);
  }

  @Override
  public <T> DistributedQueue<T> queue(String name, Class<T> type) {
    return queue(name, Codec.json(type));
  }

  @Override
  public <T> DistributedQueue<T> queue(String name, Codec<T> codec) {
    var keys = new QueueKeys(key(KeyLayout.queue(name)));
    return new QueueRecipe<>(requests, new QueueConsumer(recipes, queues, keys), codec);
  }

  @Override
  public <R extends @Nullable Object> R transaction(Function<Transaction, R> body) {
    return new Transactions(requests).run(body);
  }

  @Override
  public void runInTransaction(Consumer<Transaction> body) {
    transaction(tx -> {
      body.accept(tx);
      return true;
    });
  }

  @Override
  public <C, R> DistributedMachine<C, R> machine(
      String name, Class<C> commandType, Class<R> resultType) {
    return MachineRecipe.of(requests, name, commandType, resultType, this::machineFailure);
  }

  @Override
  public <C, R> DistributedMachine<C, R> machine(
      String name, TypeToken<C> commandType, TypeToken<R> resultType) {
    return MachineRecipe.of(
        requests, name, commandType.type(), resultType.type(), this::machineFailure);
  }

  @Override
  public List<Metric> metrics() {
    return PartitionsRecipe.metrics(recipes);
  }

  @Override
  public InstantSource clock() {
    return () -> Instant.ofEpochMilli(requests.threads().wallMillis());
  }

  /** Returns the threads and the clock that this instance gives to the application. */
  public final ApplicationThreads threads() {
    return requests.threads();
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    Retries.throwIfInterrupted();
    Deadline deadline = Deadline.after(requests.threads(), duration);
    while (!deadline.hasExpired()) {
      new Signal().await(deadline);
    }
  }

  @Override
  public boolean waitUntilReady(Duration timeout) throws InterruptedException {
    RetriedCode.check();
    return awaitReady(timeout.isPositive() ? timeout : READY_CHECK_MAX);
  }

  @Override
  public Subscription onReachabilityChange(Consumer<Boolean> listener) {
    RetriedCode.check();
    return reachability.add(this, listener);
  }

  /** Implements {@link #waitUntilReady} for a positive timeout. */
  protected abstract boolean awaitReady(Duration timeout) throws InterruptedException;

  /** Returns the exception that a state machine in this process threw at a log index, or null. */
  protected @Nullable Throwable machineFailure(long index) {
    return null;
  }

  @Override
  public <R extends @Nullable Object> CompletableFuture<R> async(Callable<R> call) {
    RetriedCode.check();
    AsyncCall<R> created =
        AsyncCall.create(threads(), Objects.requireNonNull(call, "call"), requests.state());
    asyncCalls.add(created);
    var _ = created.finished().thenRun(() -> asyncCalls.remove(created));
    boolean isStopped =
        requests.state().isAtLeast(InstanceState.Phase.FLUSHING)
            || requests.backend().stopped().isDone();
    return isStopped ? created.reject() : created.start();
  }

  @Override
  public final void close() {
    RetriedCode.check();
    if (!requests.state().beginClose()) {
      // The first call may be waiting for this thread.
      if (!Callback.isCalling()
          && List.copyOf(asyncCalls).stream().noneMatch(AsyncCall::isCurrent)
          && !recipes.lease().isHeldByCurrentThread()) {
        Deadline.never(threads()).awaitUninterruptibly(closed);
      }
      return;
    }
    try {
      endWork();
    } finally {
      try {
        closeBackend();
      } finally {
        closed.complete(true);
      }
    }
  }

  /** Ends the recipes and the asynchronous calls, while the backend still serves their cleanup. */
  private void endWork() {
    // Closing must not interrupt the thread that closes.
    asyncCalls.removeIf(AsyncCall::isCurrent);
    recipes.close(() -> {
      Deadline deadline = recipes.requestDeadline();
      CompletableFuture<?> interrupted = stopAsyncCalls();
      closeCallbacks();
      // The interrupted code may still close its holds and elections, and start further calls.
      deadline.awaitUninterruptibly(interrupted);
    });
    requests.state().advanceTo(InstanceState.Phase.FLUSHING);
    var last = CompletableFuture.allOf(stopAsyncCalls(), requests.pendingWrites());
    closeDeadline(Duration.ZERO).earlier(recipes.requestDeadline()).awaitUninterruptibly(last);
  }

  /** Returns the end of the application's time in {@link #close}, plus a reserve after it. */
  protected final Deadline closeDeadline(Duration reserve) {
    return requests.state().afterCloseBegan(workTime.plus(reserve));
  }

  /** Ends the callbacks that only this kind of instance has, and waits a bounded time for them. */
  protected void closeCallbacks() {}

  /** Fails the pending requests and releases all resources. Called once, and ignores interrupts. */
  protected abstract void closeBackend();

  /** Interrupts each call once, and returns a future for the end of those that it interrupts. */
  private CompletableFuture<?> stopAsyncCalls() {
    List<CompletableFuture<?>> stopped = new ArrayList<>();
    for (AsyncCall<?> call : List.copyOf(asyncCalls)) {
      if (call.stop()) {
        stopped.add(call.finished());
      }
    }
    return CompletableFuture.allOf(stopped.toArray(CompletableFuture<?>[]::new));
  }
}
