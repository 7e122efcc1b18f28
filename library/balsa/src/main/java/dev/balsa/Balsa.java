package dev.balsa;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.MembershipTarget;
import dev.balsa.kv.Store;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.MemberId;
import dev.balsa.machine.MachineTypes;
import dev.balsa.member.ApplicationThreads;
import dev.balsa.member.DutyProposer;
import dev.balsa.member.LeaderCallbacks;
import dev.balsa.member.MemberAssembly;
import dev.balsa.member.MemberNumbers;
import dev.balsa.member.RealThreads;
import dev.balsa.member.RunningMember;
import dev.balsa.net.tcp.TcpTransport;
import dev.balsa.node.EntriesLostException;
import dev.balsa.node.MembershipView;
import dev.balsa.node.NodeObserver;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.recipes.DistributedBarrier;
import dev.balsa.recipes.DistributedLatch;
import dev.balsa.recipes.DistributedLock;
import dev.balsa.recipes.DistributedReadWriteLock;
import dev.balsa.recipes.DistributedSemaphore;
import dev.balsa.recipes.Election;
import dev.balsa.recipes.ReplicatedQueue;
import dev.balsa.recipes.holds.MemberLease;
import dev.balsa.recipes.holds.QueueConsumer;
import dev.balsa.recipes.holds.RecipeContext;
import dev.balsa.recipes.holds.WaitQueue;
import dev.balsa.requests.KeyHandle;
import dev.balsa.requests.RequestObservers;
import dev.balsa.requests.Requests;
import dev.balsa.telemetry.RequestObserver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A running member of a cluster, with access to the shared structures. Safe for use by many
 * threads.
 *
 * <p>Structures work on every member. Without a leader they wait, until the request timeout of the
 * {@link MemberSettings}. A member needs no other to start, but a majority of all to get anything
 * done.
 *
 * <p>This class is long because it covers the whole API of a member.
 */
public final class Balsa implements AutoCloseable {
  private static final long CALLBACKS_CLOSE_MILLIS = 1000;
  private static final long READY_POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Cluster cluster;
  private final RunningMember member;
  private final LeaderCallbacks leadership;
  private final Requests requests;
  private final RequestObservers observers;
  private final KnownCommands known;
  private final RecipeContext recipes;
  private final CompletableFuture<@Nullable Void> terminated = new CompletableFuture<>();

  private Balsa(
      Cluster cluster, RunningMember member, Leadership leadership, RequestObservers observers) {
    this.cluster = cluster;
    this.member = member;
    this.leadership = leadership.callbacks();
    this.requests = new Requests(member, cluster.memberSettings(), observers);
    this.observers = observers;
    this.known = new KnownCommands(requests, member, this::members);
    Bytes leases = KeyLayout.leases(member.identity().memberId());
    MemberLease lease = new MemberLease(requests, leases, cluster.memberSettings().leaseSeconds());
    this.recipes = new RecipeContext(requests, lease, self().address());
  }

  /**
   * A cluster of 1 to 9 members at these addresses; the first one is member 1.
   *
   * @param addresses as {@code host:port} or {@code [IPv6 address]:port}, the same in the same
   *     order on every member
   * @throws IllegalArgumentException if there are too few, too many or two equal ones, or one has
   *     not this form
   */
  public static Cluster cluster(String... addresses) {
    return Cluster.at(List.of(addresses));
  }

  static Balsa start(Cluster cluster, long member) {
    Leadership leadership = new Leadership(member, RealThreads.INSTANCE);
    RequestObservers observers = new RequestObservers(RealThreads.INSTANCE);
    MemberAssembly parts;
    try {
      rejectIfInterrupted(member, null);
      parts = MemberAssembly.start(cluster, member, leadership, observers);
    } catch (LinkageError unusable) {
      throw BalsaStartException.of(member, unusable);
    } catch (BalsaStartException failed) {
      rejectIfInterrupted(member, failed);
      throw failed;
    }
    return new Balsa(cluster, parts, leadership, observers).begin();
  }

  /**
   * The structures of a member that runs already, for test kits; programs use {@link
   * Cluster#start}.
   *
   * @param observed takes an observer, which must see all events of the node
   */
  public static Balsa on(Cluster cluster, RunningMember member, Consumer<NodeObserver> observed) {
    Leadership leadership =
        new Leadership(MemberId.number(member.identity().memberId()), member.threads());
    RequestObservers observers = new RequestObservers(member.threads());
    observed.accept(leadership);
    observed.accept(observers);
    return new Balsa(cluster, member, leadership, observers).begin();
  }

  private Balsa begin() {
    watch();
    leadership.start();
    DutyProposer.start(member, cluster.memberSettings());
    recipes.lease().revokeEarlier(member.node());
    known.announce(cluster.part().machines());
    return this;
  }

  /**
   * Fails early if the thread is interrupted, because an interrupt closes any file channel that the
   * thread uses and would make startup fail at an arbitrary point.
   */
  private static void rejectIfInterrupted(long member, @Nullable BalsaStartException failed) {
    if (Thread.currentThread().isInterrupted()) {
      throw new BalsaStartException(
          BalsaStartException.Kind.INTERRUPTED,
          "Member " + member + " was not started: the starting thread is interrupted",
          failed);
    }
  }

  /**
   * Completes {@link #terminated} when the member stops. A fenced member is closed, and a member
   * that has lost entries is prevented from running again.
   */
  private void watch() {
    var unused =
        CompletableFuture.allOf(
            member
                .fenced()
                .whenCompleteAsync(
                    (nothing, rejected) -> {
                      member.threads().start("balsa-retirement", this::close);
                      terminated.completeExceptionally(rejected);
                    },
                    member.threads().callbacks()),
            member
                .node()
                .terminated()
                .whenCompleteAsync(
                    (nothing, failure) -> {
                      recipes.stop();
                      if (failure == null) {
                        terminated.complete(null);
                      } else if (failure.getCause() instanceof EntriesLostException lost) {
                        member.entriesLost(lost);
                      } else {
                        terminated.completeExceptionally(failure);
                      }
                    },
                    member.threads().callbacks()));
  }

  /**
   * The value of a name, as JSON; see {@link Codec#json}.
   *
   * @param name 1 to 200 of {@code A-Z a-z 0-9 . _ -}; also the key the value lives under
   */
  public <T> Replicated<T> value(String name, Class<T> type) {
    return value(name, Codec.json(type));
  }

  /** As {@link #value(String, Class)}, with another codec. */
  public <T> Replicated<T> value(String name, Codec<T> codec) {
    return new Replicated<>(new KeyHandle<>(requests, KeyLayout.value(name), codec));
  }

  /**
   * The map of a name, with text as keys and JSON as values; see {@link Codec#json}.
   *
   * @param name 1 to 200 of {@code A-Z a-z 0-9 . _ -}; with {@code /} at its end it is the prefix
   *     of the keys
   */
  public <V> ReplicatedMap<String, V> map(String name, Class<V> type) {
    return map(name, Codec.utf8(), Codec.json(type));
  }

  /**
   * As {@link #map(String, Class)}, with other codecs; see {@link Codec#text} for keys that are
   * numbers.
   */
  public <K, V> ReplicatedMap<K, V> map(String name, Codec<K> keys, Codec<V> values) {
    return new ReplicatedMap<>(requests, KeyLayout.map(name), keys, values);
  }

  /**
   * The list of a name, with JSON as elements; see {@link Codec#json}.
   *
   * @param name 1 to 200 of {@code A-Z a-z 0-9 . _ -}; with {@code :} at its end it is the prefix
   *     of the keys
   */
  public <T> ReplicatedList<T> list(String name, Class<T> type) {
    return list(name, Codec.json(type));
  }

  /** As {@link #list(String, Class)}, with another codec. */
  public <T> ReplicatedList<T> list(String name, Codec<T> codec) {
    return new ReplicatedList<>(requests, KeyLayout.list(name), codec);
  }

  /**
   * A state machine of this program, which {@link Cluster#machine} has named.
   *
   * @param type its class
   * @throws IllegalArgumentException if it was not named
   */
  public <C, R extends @Nullable Object, S, M extends Machine<C, R, S>>
      ReplicatedMachine<M, C, R> machine(Class<M> type) {
    MachineType<C, R, S> found = MachineTypes.find(cluster.part().machines(), type);
    return new ReplicatedMachine<>(requests, found, () -> member.machines().machine(type), known);
  }

  /**
   * The counter of a name, which begins at 0.
   *
   * @param name 1 to 200 of {@code A-Z a-z 0-9 . _ -}; also the key the counter lives under
   */
  public ReplicatedCounter counter(String name) {
    return new ReplicatedCounter(requests, KeyLayout.value(name));
  }

  /**
   * The source of unique numbers of a name.
   *
   * @param name 1 to 200 of {@code A-Z a-z 0-9 . _ -}; also the key it lives under
   */
  public IdGenerator ids(String name) {
    return new IdGenerator(requests, KeyLayout.value(name));
  }

  /** The set of a name, with elements as text; see {@link Codec#text} and {@link #map}. */
  public <T> ReplicatedSet<T> set(String name, Class<T> type) {
    return set(name, Codec.text(type));
  }

  /** As {@link #set(String, Class)}, with another codec. */
  public <T> ReplicatedSet<T> set(String name, Codec<T> codec) {
    return new ReplicatedSet<>(map(name, codec, Codec.bytes()));
  }

  /** The multimap of a name, with text as keys and values; see {@link Codec#text}. */
  public <V> ReplicatedMultimap<String, V> multimap(String name, Class<V> type) {
    return multimap(name, Codec.utf8(), Codec.text(type));
  }

  /** As {@link #multimap(String, Class)}, with other codecs. */
  public <K, V> ReplicatedMultimap<K, V> multimap(String name, Codec<K> keys, Codec<V> values) {
    return new ReplicatedMultimap<>(requests, KeyLayout.map(name), keys, values);
  }

  /**
   * The lock of a name; {@code etcdctl lock /lock/NAME} takes the same one.
   *
   * @param name as for {@link #value}, or etcd's name of the lock if it begins with {@code /}. Such
   *     names must not be nested: {@code /a} would also wait for {@code /a/b}
   */
  public DistributedLock lock(String name) {
    return new DistributedLock(new WaitQueue(recipes, KeyLayout.lock(name)));
  }

  /** The read-write lock of a name; see {@link #value} for names. */
  public DistributedReadWriteLock readWriteLock(String name) {
    return new DistributedReadWriteLock(new WaitQueue(recipes, KeyLayout.readWriteLock(name)));
  }

  /** The semaphore of a name. The number of permits, from 0, applies if the semaphore is new. */
  public DistributedSemaphore semaphore(String name, int permits) {
    return new DistributedSemaphore(new WaitQueue(recipes, KeyLayout.semaphore(name)), permits);
  }

  /** Stands in an election, with this member's address as its text; see {@link #lock} for names. */
  public Election election(String name) {
    return election(name, self().address());
  }

  /** As {@link #election(String)}, with the text that {@link Election#leader} gives. */
  public Election election(String name, String text) {
    return Election.start(new WaitQueue(recipes, KeyLayout.election(name)), text);
  }

  /** The latch of a name. The count, from 0, applies if the latch is new. */
  public DistributedLatch latch(String name, long count) {
    return new DistributedLatch(recipes, KeyLayout.latch(name), count);
  }

  /** The barrier of a name. All programs must name the same number of parties, 1 to 127. */
  public DistributedBarrier barrier(String name, int parties) {
    WaitQueue queue = new WaitQueue(recipes, KeyLayout.barrier(name));
    return new DistributedBarrier(queue, parties, memberSettings().store().txnOpsMax());
  }

  /** The queue of a name, with JSON as elements; see {@link #list}. */
  public <T> ReplicatedQueue<T> queue(String name, Class<T> type) {
    return queue(name, Codec.json(type));
  }

  /** As {@link #queue(String, Class)}, with another codec. */
  public <T> ReplicatedQueue<T> queue(String name, Codec<T> codec) {
    var consumer = new QueueConsumer(recipes, KeyLayout.list(name), KeyLayout.taken(name));
    return new ReplicatedQueue<>(list(name, codec), codec, consumer);
  }

  /**
   * Reads and writes several structures as one step: all of it happens, or nothing. The body works
   * on one state of the cluster. If something that it has read changes before its writes take
   * effect, it runs again, for as long as the request timeout; so it must have no other effects.
   * Methods of recipes that can wait throw {@link IllegalStateException} in it.
   *
   * <p>A transaction reads and writes at most 128 keys each; {@link
   * dev.balsa.kv.StoreLimits#txnOpsMax()} changes that.
   *
   * @param body gets the transaction, for the method {@code in} of each structure
   * @return the result of the body
   * @throws dev.balsa.node.RequestException as {@link Replicated}
   */
  public <R extends @Nullable Object> R transaction(Function<Transaction, R> body) {
    boolean isOutermost = recipes.inTransaction().add(Thread.currentThread());
    try {
      return new Transactions(requests).run(body);
    } finally {
      if (isOutermost) {
        recipes.inTransaction().remove(Thread.currentThread());
      }
    }
  }

  /**
   * Runs a call of any structure, or several, on a virtual thread.
   *
   * @return ends as the call does
   */
  public <R extends @Nullable Object> CompletableFuture<R> async(Callable<R> call) {
    return member
        .threads()
        .run(() -> {
          try {
            return call.call();
          } catch (RuntimeException unchecked) {
            throw unchecked;
          } catch (Exception checked) {
            throw new CompletionException(checked);
          }
        });
  }

  /**
   * Calls back each time this member has begun to lead and has applied everything that was
   * committed before, so that it sees the writes of all earlier leaders; also soon, if it leads
   * already.
   *
   * <p>All callbacks run one after the other on one thread that does nothing else. For each term
   * onLeader comes before onFollower, and a term that has ended before its turn is left out. A slow
   * callback delays the next ones, never the member; its exceptions are logged.
   *
   * @param term gets the term: it rises from leader to leader, so a receiver that remembers the
   *     highest one can refuse a leader that does not know yet that it was deposed (a fencing
   *     token)
   */
  public void onLeader(LongConsumer term) {
    leadership.onLeader(term);
  }

  /**
   * Calls back each time this member stops leading, with the term that onLeader got. Others may
   * have begun to lead before. Also called when this member is closed or fails while it leads. If
   * there are several onLeader callbacks, those that had not run by the end of the term were
   * skipped.
   */
  public void onFollower(LongConsumer term) {
    leadership.onFollower(term);
  }

  /**
   * Waits until this member leads as {@link #onLeader} means it.
   *
   * @param timeout how long at most
   * @return the term, or nothing if the time is over or the member was closed
   */
  public OptionalLong waitUntilLeader(Duration timeout) throws InterruptedException {
    return leadership.await(timeout);
  }

  /**
   * Waits until the cluster answers, that is, until a majority agrees on a leader. A witness, which
   * cannot be asked, waits until it knows a leader.
   *
   * @param timeout how long at most
   * @return whether it does
   */
  public boolean waitUntilReady(Duration timeout) throws InterruptedException {
    ApplicationThreads threads = member.threads();
    long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
    long deadlineNanos = threads.nanos() + timeoutNanos;
    for (long left = timeoutNanos; left > 0; left = deadlineNanos - threads.nanos()) {
      if (member.node().status().witness()) {
        if (leader().isPresent()) {
          return true;
        }
        threads.await(new CompletableFuture<>(), READY_POLL_NANOS / 10);
        continue;
      }
      CompletableFuture<Object> response = member.node().read(Object::new);
      boolean ended = threads.await(response, Math.min(left, READY_POLL_NANOS));
      if (ended && !response.isCompletedExceptionally()) {
        return true;
      }
      if (member.node().status().phase() != NodeStatus.Phase.RUNNING) {
        return false;
      }
    }
    return false;
  }

  /**
   * Whether this member leads as {@link #onLeader} means it. It may have been deposed and not know
   * it yet.
   */
  public boolean isLeader() {
    return leadership.term() != 0;
  }

  /** The leader that this member knows of; it may have changed already. */
  public Optional<Member> leader() {
    long leader = MemberId.number(member.node().status().leader());
    return members().stream().filter(member -> member.id() == leader).findAny();
  }

  /** This member. */
  public Member self() {
    return cluster.member(MemberId.number(member.identity().memberId()));
  }

  /**
   * All members that this one knows of, this one too, voters and learners; while a change is going
   * on also those that are about to leave.
   */
  public List<Member> members() {
    Configuration now = member.node().status().members().configuration();
    return now.isNone() ? cluster.members() : MemberNumbers.of(now);
  }

  /**
   * Changes the members; see {@link RaftNode#changeMembers}. Works at the leader. For example
   * {@code changeMembers(now -> now.withVoter(4, "10.0.0.4:2380"))}, when a member 4 has been
   * started with {@link Cluster#joining}.
   *
   * @param change makes the wanted members from the present ones; addresses as {@code host:port} or
   *     {@code [IPv6 address]:port}, without which the request is refused. Called on a virtual
   *     thread, and again if the members were changed meanwhile
   * @return as {@link RaftNode#changeMembers}
   */
  public CompletableFuture<MembershipView> changeMembers(UnaryOperator<MembershipTarget> change) {
    return new MemberChange(
            member.node(),
            member.threads(),
            now -> {
              MemberNumbers numbers = new MemberNumbers(now);
              MembershipTarget changed = change.apply(numbers.withNumbers());
              changed.addresses().forEach(each -> Member.of(each.member(), each.address()));
              return numbers.withIds(changed);
            })
        .request();
  }

  /**
   * Hands leadership over to another voter. Works at the leader.
   *
   * @param to its id, as in {@link #members}
   * @return as {@link RaftNode#transferLeadership(long)}
   */
  public CompletableFuture<Long> transferLeadership(long to) {
    Configuration now = member.node().status().members().configuration();
    long id = now.isNone() ? to : new MemberNumbers(MembershipTarget.from(now)).id(to);
    return member.threads().after(member.node().transferLeadership(id), MemberId::number);
  }

  /** Has an observer see the requests of all structures from now on, for metrics or traces. */
  public void observe(RequestObserver observer) {
    observers.add(observer);
  }

  /** The name of the cluster. */
  public String clusterName() {
    return cluster.name();
  }

  /** The times and bounds of this member. */
  public MemberSettings memberSettings() {
    return cluster.memberSettings();
  }

  /** The present status of this member. */
  public NodeStatus status() {
    return member.node().status();
  }

  /** The identity of this member, on disk and for its peers. */
  public Identity identity() {
    return member.identity();
  }

  /**
   * The node below the structures, for other commands. Its futures end on threads of the member, so
   * callbacks without an executor must be short and must not wait.
   */
  public RaftNode raftNode() {
    return member.node();
  }

  /** The state of this member, for reading. */
  public Store store() {
    return member.store();
  }

  /**
   * Completes when this member has stopped, for any reason: normally after {@link #close}, with the
   * failure of the node, or with a {@link BalsaStartException} of kind RETIRED if other members
   * have refused it for good. Callbacks on it run on a virtual thread.
   */
  public CompletableFuture<@Nullable Void> terminated() {
    return terminated.copy();
  }

  /** The connections to the other members. */
  public TcpTransport transport() {
    return member.transport();
  }

  /**
   * Stops this member: tells the program that it leads no more, answers all requests that wait, and
   * gives back the address and the directory. The others go on if they are a majority. Idempotent;
   * returns in bounded time.
   *
   * <p>Never releases a lock, permit, delivery or election that is still held. It grants no new
   * ones, and waits up to {@link MemberSettings#leaseSeconds()} for other threads to release
   * theirs; they can use the member meanwhile. Whatever is still held after that is lost, and other
   * members can acquire it only when the lease has expired.
   */
  @Override
  public void close() {
    leadership.close(CALLBACKS_CLOSE_MILLIS);
    recipes.close();
    requests.close();
    member.close();
  }
}
