package dev.balsa;

import dev.balsa.codec.Codec;
import dev.balsa.codec.TypeToken;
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
import dev.balsa.telemetry.RequestObserver;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The data structures and coordination recipes of a cluster. {@link #builder} starts a member of
 * the cluster in this process, and {@link #connect} returns a client with the same API.
 *
 * {@snippet :
 * try (Balsa local =
 *     Balsa.builder().members("127.0.0.1:2380").directory(Path.of("data")).start()) {
 *   DistributedMap<String, String> greetings = local.map("greetings", String.class);
 *   greetings.put("hello", "world");
 *   System.out.println(greetings.get("hello"));
 * }
 * }
 *
 * <p>Objects with the same kind and name refer to the same data on all members and clients that use
 * the same {@linkplain ClientBuilder#namespace namespace}. Reads are linearizable, except for
 * {@linkplain dev.balsa.recipes.LocalRead local reads} and those of a {@link
 * dev.balsa.recipes.NearCache}, and each write is applied at most once. A request that fails throws
 * a {@link dev.balsa.exception.RequestFailedException}, whose subclass indicates whether it may
 * have taken effect.
 *
 * <p>Thread-safe. An application normally creates one instance and closes it on shutdown.
 *
 * <p>Applications must not implement this interface; a release may add methods.
 */
public interface Balsa extends AutoCloseable {
  /** {@return a new builder for a member that runs in this process} */
  static MemberBuilder builder() {
    return provider(MemberBuilder.class, "dev.balsa.internal.builder.EmbeddedMemberBuilder")
        .orElseThrow();
  }

  /**
   * Connects to a Balsa or etcd cluster with the default settings.
   *
   * @param endpoints the client addresses of one or more members, such as {@code localhost:2379}
   * @return the client, which the caller must close
   * @throws dev.balsa.exception.BalsaStartException if no endpoint responds in time
   * @throws IllegalArgumentException if there is no endpoint or one is malformed
   * @throws IllegalStateException if the artifact {@code dev.balsa:balsa-client} is missing
   */
  static Balsa connect(String... endpoints) {
    return client(endpoints).connect();
  }

  /**
   * Returns a new builder for a client of a Balsa or etcd cluster.
   *
   * @param endpoints the client addresses of one or more members, such as {@code localhost:2379}
   * @return the builder
   * @throws IllegalArgumentException if there is no endpoint or one is malformed
   * @throws IllegalStateException if the artifact {@code dev.balsa:balsa-client} is missing
   */
  static ClientBuilder client(String... endpoints) {
    return provider(ClientBuilder.class, "dev.balsa.internal.grpc.GrpcClientBuilder")
        .orElseThrow(() ->
            new IllegalStateException(
                "connecting to a cluster requires the artifact dev.balsa:balsa-client;"
                    + " add it to the application's dependencies"))
        .endpoints(endpoints);
  }

  /** Finds a service provider, by its class name if a fat jar has lost the service file. */
  private static <T> Optional<T> provider(Class<T> service, String className) {
    keepClassLoaderCollectable();
    Optional<T> listed = ServiceLoader.load(service, Balsa.class.getClassLoader()).findFirst();
    try {
      return listed.isPresent()
          ? listed
          : Optional.of(
              Class.forName(className).asSubclass(service).getConstructor().newInstance());
    } catch (ClassNotFoundException absent) {
      return Optional.empty();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create " + className, e);
    }
  }

  /**
   * Turns off Netty's events for the Flight Recorder if the application can be undeployed, unless
   * it has chosen otherwise. Since 4.2.20, Netty registers a listener for them that the JDK keeps,
   * and with it the class loader. Netty reads the property when it is first used.
   */
  private static void keepClassLoaderCollectable() {
    if (!Objects.equals(Balsa.class.getClassLoader(), ClassLoader.getSystemClassLoader())) {
      System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
    }
  }

  /**
   * Returns a value that is stored as {@linkplain Codec#json(Class) JSON}.
   *
   * @param <T> the type of the value
   * @param name 1 to 1,000 characters of well-formed Unicode text
   * @param type the class of the value
   * @return the value
   * @throws IllegalArgumentException if the name is invalid or the type is not supported
   */
  <T> DistributedValue<T> value(String name, Class<T> type);

  /**
   * Returns a value that uses the given codec.
   *
   * @param <T> the type of the value
   * @param name 1 to 1,000 characters of well-formed Unicode text
   * @param codec the codec of the value
   * @return the value
   * @throws IllegalArgumentException if the name is invalid
   */
  <T> DistributedValue<T> value(String name, Codec<T> codec);

  /**
   * Returns a map with string keys that stores its values as {@linkplain Codec#json(Class) JSON}.
   *
   * @param <V> the type of the values
   * @param name 1 to 1,000 characters of well-formed Unicode text
   * @param type the class of the values
   * @return the map
   * @throws IllegalArgumentException if the name is invalid or the type is not supported
   */
  <V> DistributedMap<String, V> map(String name, Class<V> type);

  /**
   * Returns a map that uses the given codecs.
   *
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @param name 1 to 1,000 characters of well-formed Unicode text
   * @param keys the codec of the keys
   * @param values the codec of the values
   * @return the map
   * @throws IllegalArgumentException if the name is invalid
   */
  <K, V> DistributedMap<K, V> map(String name, Codec<K> keys, Codec<V> values);

  /**
   * Returns a deque that stores its elements as {@linkplain Codec#json(Class) JSON}.
   *
   * @param <T> the type of the elements
   * @param name 1 to 1,000 characters of well-formed Unicode text
   * @param type the class of the elements
   * @return the deque
   * @throws IllegalArgumentException if the name is invalid or the type is not supported
   */
  <T> DistributedDeque<T> deque(String name, Class<T> type);

  /**
   * Returns a deque that uses the given codec.
   *
   * @param <T> the type of the elements
   * @param name 1 to 1,000 characters of well-formed Unicode text
   * @param codec the codec of the elements
   * @return the deque
   * @throws IllegalArgumentException if the name is invalid
   */
  <T> DistributedDeque<T> deque(String name, Codec<T> codec);

  /**
   * Returns a counter, which starts at 0.
   *
   * @param name 1 to 1,000 characters of well-formed Unicode text
   * @return the counter
   * @throws IllegalArgumentException if the name is invalid
   */
  DistributedCounter counter(String name);

  /**
   * Returns a generator of IDs that are unique among all generators of this name.
   *
   * @param name 1 to 1,000 characters of well-formed Unicode text
   * @return a new generator, which the caller should keep
   * @throws IllegalArgumentException if the name is invalid
   */
  IdGenerator ids(String name);

  /**
   * Returns a set that stores its elements as {@linkplain Codec#text text}.
   *
   * @param <T> the type of the elements
   * @param name 1 to 1,000 characters of well-formed Unicode text
   * @param type the class of the elements
   * @return the set
   * @throws IllegalArgumentException if the name is invalid or the type is not supported
   */
  <T> DistributedSet<T> set(String name, Class<T> type);

  /**
   * Returns a set that uses the given codec.
   *
   * @param <T> the type of the elements
   * @param name 1 to 1,000 characters of well-formed Unicode text
   * @param codec the codec of the elements
   * @return the set
   * @throws IllegalArgumentException if the name is invalid
   */
  <T> DistributedSet<T> set(String name, Codec<T> codec);

  /**
   * Returns the lock with the given name. Locks with different names are independent.
   *
   * @param name the name
   * @return the lock
   */
  DistributedLock lock(String name);

  /**
   * Returns the lock that {@code etcdctl lock} and other clients of etcd know by the given name.
   * Because other applications share it, it is outside this instance's {@linkplain
   * ClientBuilder#namespace namespace}.
   *
   * @param name etcd's name of the lock. The lock treats every key that starts with the name and a
   *     slash as a waiter, so {@code /a} also waits for {@code /a/b}, and {@code a} for the entries
   *     of the map {@code a}
   * @return the lock
   */
  DistributedLock etcdLock(String name);

  /**
   * Returns the read-write lock with the given name.
   *
   * @param name the name
   * @return the lock
   */
  DistributedReadWriteLock readWriteLock(String name);

  /**
   * Opens the semaphore with the given name, and creates it if it does not exist. Unlike the other
   * factory methods, this one contacts the cluster, so an application that must start during an
   * outage should call it when it needs the semaphore.
   *
   * @param name the name
   * @param permits the initial number of permits, at least 0; ignored if the semaphore exists. To
   *     change the number, call {@link DistributedSemaphore#resize}
   * @return the semaphore
   * @throws dev.balsa.exception.RequestFailedException if the cluster does not respond
   */
  DistributedSemaphore semaphore(String name, int permits);

  /**
   * Returns a new participant in the election with the given name. It is not a candidate until
   * {@link LeaderElection#campaign()} is called.
   *
   * @param name the name
   * @return the participant
   */
  LeaderElection election(String name);

  /**
   * Like {@link #election}, for the election that {@code etcdctl elect} and other clients of etcd
   * know by the given name.
   *
   * @param name etcd's name of the election, with the same rules as for {@link #etcdLock}
   * @return the participant
   */
  LeaderElection etcdElection(String name);

  /**
   * Returns a group of partitions, which its instances divide among themselves. Sends no request.
   *
   * @param name the name of the group
   * @param size the number of partitions, from 1 to {@value PartitionGroup#SIZE_MAX}; it must be
   *     the same for all instances
   * @return the group
   * @throws IllegalArgumentException if the name or the size is invalid
   */
  PartitionGroup partitions(String name, int size);

  /**
   * Returns the latch with the given name.
   *
   * @param name the name
   * @param count the initial count, at least 0; ignored if the latch exists
   * @return the latch
   */
  DistributedLatch latch(String name, long count);

  /**
   * Returns the barrier with the given name.
   *
   * @param name the name
   * @param parties the number of parties in a round, at least 1 and the same in all processes
   * @return the barrier
   */
  DistributedBarrier barrier(String name, int parties);

  /**
   * Returns the queue with the given name, whose elements are stored as JSON.
   *
   * @param name the name
   * @param type the class of the elements
   * @param <T> the type of the elements
   * @return the queue
   */
  <T> DistributedQueue<T> queue(String name, Class<T> type);

  /**
   * Returns the queue with the given name, whose elements are stored with the given codec.
   *
   * @param name the name
   * @param codec the codec of the elements
   * @param <T> the type of the elements
   * @return the queue
   */
  <T> DistributedQueue<T> queue(String name, Codec<T> codec);

  /**
   * Runs a serializable transaction. The body reads one revision of the cluster and sees its own
   * writes, which are committed atomically when it returns. If it throws, nothing is written.
   *
   * <p>The body runs again if a key that it read has changed, so it must have no other effects. It
   * also runs again if the cluster has discarded the revision that it was reading, or if the lease
   * behind a time to live has ended. In the body, a call on any instance that reads or writes
   * outside the transaction, waits, or starts or ends something, such as a listener or a hold,
   * throws {@link IllegalStateException}. The exception is {@link IdGenerator#next}, for which a
   * retry only skips IDs. The same rule applies to the function of {@code compute}.
   *
   * <p>By default, a transaction that writes can read 128 keys and write 128 keys, or 127 with
   * etcd. See {@link MemberBuilder#maxTxnOps}. A read of a range, such as {@code size()}, counts as
   * one key plus each key in the range. Clearing a structure counts as one write, and can lower the
   * limit on reads to 124. A queue cannot be cleared in a transaction.
   *
   * @param <R> the type of the result
   * @param body receives the transaction, for the {@code within} method of each data structure
   * @return the result of the attempt that committed
   * @throws dev.balsa.exception.RejectedException if nothing was written, for example because
   *     conflicts lasted until the request timeout
   * @throws dev.balsa.exception.UnknownOutcomeException if the transaction may have committed
   */
  <R extends @Nullable Object> R transaction(Function<Transaction, R> body);

  /**
   * Like {@link #transaction}, for a body without a result.
   *
   * @param body receives the transaction, for the {@code within} method of each data structure
   * @throws dev.balsa.exception.RejectedException if nothing was written
   * @throws dev.balsa.exception.UnknownOutcomeException if the transaction may have committed
   */
  void runInTransaction(Consumer<Transaction> body);

  /**
   * Returns a handle that sends commands to a state machine. It sends no request, so a name or type
   * that does not match the members' state machine is detected by the first command.
   *
   * @param <C> the type of commands
   * @param <R> the type of results
   * @param name the {@linkplain Machine#name name} of the state machine
   * @param commandType the state machine's type of commands; for a sealed interface, the interface
   *     itself
   * @param resultType the state machine's type of results
   * @return the handle
   * @throws IllegalArgumentException if the name is invalid or a type cannot be encoded
   */
  <C, R> DistributedMachine<C, R> machine(String name, Class<C> commandType, Class<R> resultType);

  /**
   * Returns a handle for a state machine with generic types, such as an {@code Optional} result.
   *
   * @param <C> the type of commands
   * @param <R> the type of results
   * @param name the {@linkplain Machine#name name} of the state machine
   * @param commandType the state machine's type of commands
   * @param resultType the state machine's type of results
   * @return the handle
   * @throws IllegalArgumentException if the name is invalid or a type cannot be encoded
   */
  <C, R> DistributedMachine<C, R> machine(
      String name, TypeToken<C> commandType, TypeToken<R> resultType);

  /**
   * Runs blocking code on a new thread. Separate calls are not ordered.
   *
   * {@snippet :
   * CompletableFuture<Long> report = balsa.async(() -> {
   *   try (Hold hold = balsa.lock("report").acquire()) {
   *     return balsa.counter("reports").addAndGet(1);
   *   }
   * });
   * report.cancel(true); // interrupts the code, which stops waiting for the lock or releases it
   * }
   *
   * <p>The code is interrupted if the returned future is canceled, even with {@code cancel(false)},
   * or is completed from outside, as by {@code orTimeout}. If the code still returns, and its
   * result is itself a {@link dev.balsa.recipes.Hold}, a {@link Subscription}, a {@link
   * dev.balsa.recipes.Registration}, a {@link LeaderElection} or a {@link
   * dev.balsa.recipes.NearCache} that this code has created, that object is closed. Nothing else is
   * undone; in particular, an element that it has taken from a queue is not put back.
   *
   * <p>Canceling a dependent stage, or giving that stage a timeout, has no effect on the code. So
   * acquire and release within the code, as above. If the code throws, and a second later nobody
   * has waited for the future or added a stage to it, the exception is logged. A timeout is not
   * such a stage.
   *
   * <p>The code is also interrupted when this instance stops. The future then fails with a {@link
   * dev.balsa.exception.RejectedException} in place of an {@code InterruptedException}, or if the
   * instance had already stopped.
   *
   * @param <R> the type of the result
   * @param call the code to run
   * @return a future that completes with the result or the exception of the code
   */
  <R extends @Nullable Object> CompletableFuture<R> async(Callable<R> call);

  /**
   * Like {@link #async}, for code without a result, such as a loop.
   *
   * @param task the code to run
   * @return a future that completes with null or with the exception of the code
   */
  default CompletableFuture<@Nullable Void> runAsync(BlockingTask task) {
    Objects.requireNonNull(task, "task");
    return this.<@Nullable Void>async(() -> {
      task.run();
      return null;
    });
  }

  /**
   * Returns the wall clock of this process. It is the system's clock, except in the test kit, where
   * it shows simulated time. It is not synchronized with other processes.
   *
   * @return the clock, with a resolution of one millisecond
   */
  InstantSource clock();

  /**
   * Suspends the current thread like {@link Thread#sleep(Duration)}. In the test kit, it waits in
   * simulated time, and lets other threads run.
   *
   * @param duration the minimum time to sleep; zero or less means none
   * @throws InterruptedException if the thread is interrupted on entry or while sleeping
   */
  void sleep(Duration duration) throws InterruptedException;

  /**
   * Waits until the cluster serves requests, that is, until a majority has elected a leader.
   *
   * @param timeout the maximum time to wait; zero or less means one second, the time for one check
   * @return true if the cluster is ready; false if the timeout expired or this instance has stopped
   * @throws InterruptedException if the thread is interrupted while waiting
   */
  boolean waitUntilReady(Duration timeout) throws InterruptedException;

  /**
   * Registers a listener that is called with whether the cluster is reachable, and again after each
   * change. The cluster is reachable while it has a leader and serves this instance. To find out,
   * an instance with listeners sends one read per second.
   *
   * <p>The first call comes within about a second. After that, the cluster becomes unreachable when
   * it has not responded for the request timeout, limited to between 5 and 30 seconds, so a
   * failover is not reported. Reachability says nothing about a lock; see {@link
   * dev.balsa.recipes.Hold#onLost}.
   *
   * <p>The listener runs on a background thread and may block, in which case it may skip changes.
   * If it throws, it is called again. It is not told that this instance has stopped; see {@link
   * #terminated}.
   *
   * @param listener receives true if the cluster is reachable
   * @return the subscription, which ends with this instance
   * @throws IllegalStateException if called in the body of a transaction
   */
  Subscription onReachabilityChange(Consumer<Boolean> listener);

  /**
   * Adds an observer of all subsequent requests, for metrics or tracing.
   *
   * @param observer the observer
   * @return the subscription, which removes the observer; a request that has already begun is still
   *     reported to its {@link RequestObserver.Observation}, so that its span or timer ends
   */
  Subscription observe(RequestObserver observer);

  /**
   * {@return the counters and gauges of this instance} Every instance has the gauges {@code
   * balsa.partitions.owned} and {@code balsa.partitions.failing}, which add up all groups that it
   * has joined. A member also has those of its Raft node and its store.
   */
  List<Metric> metrics();

  /**
   * Returns a future that completes when this instance has stopped. It completes normally after
   * {@link #close}. It fails with the cause if a member cannot continue, for example with a {@link
   * dev.balsa.exception.BalsaStartException} if it is fenced or too old for the cluster. It also
   * fails if the cluster rejects a {@linkplain ClientBuilder#lazy lazy} client, and if a client's
   * endpoint turns out to be {@code etcd grpc-proxy}. Dependent actions may block.
   *
   * <p>All callers share the future, so polling it keeps no memory, and completing or canceling it
   * has no effect. Its {@code copy}, {@code orTimeout} and {@code completeOnTimeout} return a new
   * future, which belongs to the caller.
   *
   * @return the future
   */
  CompletableFuture<@Nullable Void> terminated();

  /**
   * Stops this member or client, in three steps.
   *
   * <ol>
   *   <li>It grants no new lock, permit, delivery, leadership or partition.
   *   <li>It interrupts the code of {@link #async}, and ends elections and listeners.
   *   <li>It waits up to the request timeout for that code and for asynchronous writes, and up to
   *       the {@linkplain MemberBuilder#leaseTtl lease TTL} for other threads to release their
   *       holds. They can use this instance in the meantime.
   * </ol>
   *
   * <p>It then fails the pending requests and releases its resources. A leader transfers leadership
   * first. Closing never releases anything that is still held; that is lost, and others can acquire
   * it once the lease has expired.
   *
   * <p>With the default settings, this method returns within 25 seconds, whatever the application
   * and the cluster do. Raising the request timeout or the lease TTL extends that bound by at most
   * the larger increase. If a member's disk or state machine is still stuck then, the member logs
   * an error, and its directory may stay locked. Otherwise, a member's files are closed when this
   * method returns, even if a disk error has stopped it. A call from a state machine or a request
   * observer does not wait for that.
   *
   * <p>An interrupt does not shorten the wait, and the interrupt status is preserved. A further
   * call changes nothing. It waits for the first one, unless it comes from a callback, from the
   * code of {@link #async} or from the thread of a hold.
   */
  @Override
  void close();
}
