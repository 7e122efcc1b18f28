package dev.balsa.testkit;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.MemberBuilder;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.simulator.disk.SimClock;
import dev.balsa.simulator.machine.SimMachine;
import dev.balsa.simulator.plan.CalmPlan;
import dev.balsa.simulator.plan.Plan;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a cluster inside a test: the real library on simulated disks, a simulated network and
 * simulated clocks. Create one with a constructor or with {@link BalsaTest}.
 *
 * {@snippet :
 * try (TestCluster cluster = new TestCluster(3, 1)) {
 *   int first = cluster.leader();
 *   cluster.member(first).value("greeting", String.class).set("hello");
 *   cluster.kill(first);
 *   String kept = cluster.member(cluster.leader()).value("greeting", String.class).get();
 * }
 * }
 *
 * <p>Simulated time advances only while the test waits: in a Balsa call, in {@link #advance}, or
 * for a future that Balsa returned. A test therefore never sleeps, and the same seed always gives
 * the same run. Faults occur only when the test injects them. The simulator checks Raft's safety
 * properties throughout, and a call throws if one is violated or a member stops unexpectedly.
 *
 * <p>Members are identified by IDs that start at 1. Methods throw {@link IllegalArgumentException}
 * for an unknown or removed member.
 *
 * <p>The application's threads run one at a time. A thread that the test starts itself may use the
 * cluster, but runs only while the test waits for something else, such as that thread. Use {@link
 * Balsa#async} or {@link #executor} for work that must continue during {@link #advance}. Their
 * threads run in the same order in every run.
 *
 * <p>No simulated time passes while a thread waits outside Balsa, so the test fails with the
 * thread's stack in these cases:
 *
 * <ul>
 *   <li>A thread calls {@link Thread#sleep} instead of {@link Balsa#sleep}. Threads are inspected
 *       every 10 ms, so a single shorter sleep can go unnoticed.
 *   <li>A process, a callback or an asynchronous call waits for a latch, a queue or a future that
 *       neither Balsa nor the test kit returned.
 *   <li>A thread waits ten real seconds for a Java lock or monitor, which another thread may hold
 *       during a Balsa call.
 *   <li>A loop only reads {@link Balsa#clock}.
 * </ul>
 */
public final class TestCluster implements AutoCloseable {
  /** The maximum number of members, including those that have been removed. */
  public static final int MEMBERS_MAX = 9;

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long AWAIT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final UnaryOperator<MemberConfig> options;
  private final SimulatedMembers members;

  /**
   * Starts a cluster with the default configuration.
   *
   * @param members the number of members, from 1 to {@value #MEMBERS_MAX}
   * @param seed the source of all randomness, such as network delays
   */
  public TestCluster(int members, long seed) {
    this(members, seed, builder -> {});
  }

  /**
   * Starts a cluster whose members have state machines or other options.
   *
   * @param members the number of members, from 1 to {@value #MEMBERS_MAX}
   * @param seed the source of all randomness, such as network delays
   * @param configuration configures each member, as in {@code b -> b.machine(Bank::new)}. It may be
   *     called many times. Options for IDs, directories and TLS have no effect
   * @throws IllegalArgumentException if the configuration sets the members, makes a member join or
   *     rejoin, or raises the maximum request size
   */
  public TestCluster(int members, long seed, Consumer<MemberBuilder> configuration) {
    this(
        members,
        SimulatedMembers.options(configuration),
        CalmPlan.withDefaults(seed, checked(members)),
        null);
  }

  /**
   * Starts a cluster with the given plan.
   *
   * @param trace receives a line for each event; may be null
   */
  TestCluster(
      int size, UnaryOperator<MemberConfig> options, Plan plan, @Nullable Consumer<String> trace) {
    this.options = options;
    this.members = new SimulatedMembers(size, options, plan, trace);
    try {
      members.current().forEach(id -> members.machine(id).start());
      await("all members to start", () -> members.current().allMatch(this::isUp));
    } catch (RuntimeException | Error failure) {
      // The caller gets no cluster to close, so BlockedThreads would interrupt a later test.
      members.scheduler.end();
      throw failure;
    }
  }

  static int checked(int members) {
    if (members < 1 || members > MEMBERS_MAX) {
      throw new IllegalArgumentException(
          "a test cluster must have 1 to " + MEMBERS_MAX + " members, not " + members);
    }
    return members;
  }

  private boolean isUp(int member) {
    return members.machine(member).isUp();
  }

  /** Sets a listener that is called with each current and future process. */
  void onStart(Consumer<SimulatedMember> listener) {
    members.onStart(listener);
  }

  /** Returns the state machine of a running member. */
  <M extends dev.balsa.Machine<?, ?, ?>> M machine(int member, Class<M> type) {
    return members.running(member).process().machines().machine(type);
  }

  ThreadScheduler scheduler() {
    return members.scheduler;
  }

  SimulatedMember process(int member) {
    return members.running(member).process();
  }

  SimulatedProcess process(Balsa client) {
    return members.clients.process(client);
  }

  int leaseSeconds() {
    return members.clients.leaseSeconds();
  }

  /** Returns the highest revision that a running member has applied. */
  long revision() {
    return members
        .current()
        .filter(this::isUp)
        .mapToLong(member -> members.running(member).process().store().revision())
        .max()
        .orElse(0);
  }

  /** Waits until all members are running and have applied the same entries. */
  void settle() {
    await("all members to converge", members::haveConverged);
  }

  /** {@return the highest member ID, which is the number of members unless one was removed} */
  public int size() {
    return members.size();
  }

  /**
   * Returns a running member. After a restart, it is a different instance.
   *
   * @param member the member's ID
   * @return the member
   * @throws IllegalStateException if the member is not running
   */
  public BalsaMember member(int member) {
    return members.running(member).balsa();
  }

  /**
   * Waits until there is a leader in the highest term of the members that are not paused. An
   * isolated leader counts until it steps down or the others start a new term.
   *
   * @return the leader's ID
   * @throws AssertionError if there is none within a minute of simulated time
   */
  public int leader() {
    await("a leader", () -> members.newestLeader() != 0);
    return members.newestLeader();
  }

  /**
   * Starts a member with the cluster's initial configuration, and adds it as a voter.
   *
   * @return the new member's ID
   * @throws IllegalStateException if {@value #MEMBERS_MAX} IDs have been used
   */
  public int addMember() {
    return join(members.add(options));
  }

  /**
   * Starts a member with its own configuration, and adds it as a voter.
   *
   * @param configuration as for {@link #restart}
   * @return the new member's ID
   * @throws IllegalStateException if {@value #MEMBERS_MAX} IDs have been used
   */
  public int addMember(Consumer<MemberBuilder> configuration) {
    return join(members.add(SimulatedMembers.options(configuration)));
  }

  private int join(int member) {
    start(member);
    member(leader()).addVoter(member, SimulatedMembers.address(member));
    return member;
  }

  /**
   * Removes a member from the cluster, and stops it. Its ID is not used again.
   *
   * @param member the member's ID
   * @throws IllegalStateException if no other member is running
   */
  public void removeMember(int member) {
    members.machine(member);
    int leader = leader();
    int caller =
        leader != member
            ? leader
            : members
                .current()
                .filter(id -> id != member && isUp(id))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no other member is running"));
    member(caller).removeMember(member);
    members.remove(member);
  }

  /**
   * Closes a member if it is running, and starts it with another configuration, as in a rolling
   * upgrade. Waits until it is running, but not until it has caught up.
   *
   * @param member the member's ID
   * @param configuration replaces the member's configuration, also for later starts. The election
   *     timeout, heartbeat interval and request timeout should remain those of the cluster
   */
  public void restart(int member, Consumer<MemberBuilder> configuration) {
    members.configure(member, SimulatedMembers.options(configuration));
    if (isUp(member)) {
      member(member).close();
    }
    members.end(member, SimMachine::stop);
    start(member);
  }

  /**
   * Starts a member that has stopped, and waits until it is running.
   *
   * @param member the member's ID
   */
  public void start(int member) {
    members.machine(member).start();
    await("member " + member + " to start", () -> isUp(member));
  }

  /**
   * Starts a client in a separate simulated process. Like all clients of a test cluster, it is
   * {@linkplain dev.balsa.ClientBuilder#lazy lazy}, so it can start while the members are down. It
   * uses the {@linkplain MemberBuilder#namespace namespace} of the cluster's configuration.
   *
   * @return a new client, which connects to any member and fails over to the others
   */
  public Balsa client() {
    return members.clients.connect(false, members.namespace);
  }

  /**
   * Starts a client in a {@linkplain dev.balsa.ClientBuilder#namespace namespace}.
   *
   * @param namespace the name of the namespace
   * @return a new client
   */
  public Balsa client(String namespace) {
    return members.clients.connect(false, Objects.requireNonNull(namespace, "namespace"));
  }

  /** Starts a client with a name for messages. */
  Balsa client(boolean isEtcd, String name) {
    return members.clients.connect(isEtcd, members.namespace, name);
  }

  /**
   * Starts a client to which the members appear to be etcd servers. It never resends a write, and
   * cannot use state machines. Each new leader restarts the timers of the client's leases, so its
   * times to live and delays start again. Unlike a real etcd, it does not add its election timeout
   * to these timers, and never revokes a lease early.
   *
   * @return a new client
   */
  public Balsa etcdClient() {
    return members.clients.connect(true, members.namespace);
  }

  /**
   * Creates an executor whose threads belong to a member or a client, as {@link
   * ApplicationRun#executor} does. Its tasks run while simulated time advances.
   *
   * @param process a member or a client of this cluster
   * @param threads the number of threads, which must be positive
   * @return a new executor
   */
  public ScheduledExecutorService executor(Balsa process, int threads) {
    return new SimulatedThreadPool(process, threads);
  }

  /**
   * Kills a member's process, as {@code kill -9} does. Its disk keeps every completed write.
   *
   * @param member the member's ID
   */
  public void kill(int member) {
    members.end(member, SimMachine::kill);
  }

  /**
   * Kills a client's process. Its locks remain until its lease expires.
   *
   * @param client a client of this cluster
   */
  public void kill(Balsa client) {
    members.clients.process(client).kill();
  }

  /**
   * Cuts the power to a member's machine. Writes that were not synced may be lost or torn.
   *
   * @param member the member's ID
   */
  public void powerOff(int member) {
    members.end(member, SimMachine::cutPower);
  }

  /**
   * Suspends all threads of a member, as a long garbage collection does.
   *
   * @param member the member's ID
   */
  public void pause(int member) {
    members.setPaused(member, true);
  }

  /**
   * Suspends all threads of a client.
   *
   * @param client a client of this cluster
   */
  public void pause(Balsa client) {
    members.clients.process(client).setPaused(true);
  }

  /**
   * Resumes a paused member, which takes 20 ms of simulated time.
   *
   * @param member the member's ID
   */
  public void resume(int member) {
    members.setPaused(member, false);
    sleep(2 * SimulatedMembers.PAUSE_NANOS);
  }

  /**
   * Resumes a paused client.
   *
   * @param client a client of this cluster
   */
  public void resume(Balsa client) {
    members.clients.process(client).setPaused(false);
  }

  /**
   * Blocks all messages between a member and the other members until {@link #heal}.
   *
   * @param member the member's ID
   */
  public void isolate(int member) {
    members.machine(member);
    for (int other = 1; other <= MEMBERS_MAX; other++) {
      block(member, other);
    }
  }

  /**
   * Holds back all messages to and from a client until {@link #heal}.
   *
   * @param client a client of this cluster
   */
  public void isolate(Balsa client) {
    members.clients.process(client).setIsolated(true);
  }

  /**
   * Blocks all messages between two members until {@link #heal}.
   *
   * @param one the ID of one member
   * @param other the ID of the other member
   */
  public void partition(int one, int other) {
    block(members.machine(one).id(), members.machine(other).id());
  }

  private void block(long one, long other) {
    if (one != other) {
      members.world.network().block(one, other, true);
      members.world.network().block(other, one, true);
    }
  }

  /** Ends all partitions, and the isolation of all members and clients. */
  public void heal() {
    members.world.network().healAll();
    members.clients.heal();
  }

  /**
   * Makes the network between clients and members unreliable.
   *
   * @param rate the probability that a message is lost, is delayed by seconds, or resets its
   *     connection; 0 to 1, initially 0
   */
  public void setClientFaultRate(double rate) {
    members.clients.setFaultRate(rate);
  }

  /**
   * Delays each sync of a member's disk. A sync that has begun keeps its delay.
   *
   * @param member the member's ID
   * @param delay the additional time, which must not be negative; zero ends the fault
   */
  public void slowDisk(int member, Duration delay) {
    members.machine(member).delaySyncs(nanos(delay));
  }

  /**
   * Leaves no free space on a member's disk until {@link #freeDisk}.
   *
   * @param member the member's ID
   */
  public void fillDisk(int member) {
    members.machine(member).disk().fill(0);
  }

  /**
   * Restores the free space on a member's disk.
   *
   * @param member the member's ID
   */
  public void freeDisk(int member) {
    members.machine(member).disk().disarm();
  }

  /**
   * Sets the rate of a member's clock.
   *
   * @param member the member's ID
   * @param rate from 0.5 to 2; 1 is accurate, and 1.05 is five percent fast
   */
  public void setClockRate(int member, double rate) {
    if (!(rate >= 0.5 && rate <= 2)) {
      throw new IllegalArgumentException("clock rate must be 0.5 to 2, not " + rate);
    }
    members.machine(member).setClock(Math.round(SimClock.NOMINAL_RATE * rate));
  }

  /**
   * Advances simulated time, during which members and application threads run.
   *
   * @param time the time to advance, which must not be negative
   */
  public void advance(Duration time) {
    long stepNanos = ThreadScheduler.WAIT_NANOS_MAX / 2;
    long leftNanos = nanos(time);
    do {
      sleep(Math.min(leftNanos, stepNanos));
      leftNanos -= stepNanos;
    } while (leftNanos > 0 && !Thread.currentThread().isInterrupted());
  }

  /** {@return the simulated time since the cluster was created} */
  public Duration elapsed() {
    return Duration.ofNanos(members.world.nowNanos());
  }

  private static long nanos(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("the duration must not be negative: " + time);
    }
    return time.toNanos();
  }

  private void await(String what, BooleanSupplier condition) {
    long deadlineNanos = members.world.nowNanos() + AWAIT_NANOS;
    while (!condition.getAsBoolean()) {
      if (Thread.currentThread().isInterrupted()) {
        throw new AssertionError("interrupted while waiting for " + what);
      }
      if (members.world.nowNanos() > deadlineNanos) {
        throw new AssertionError(
            "timed out after one minute of simulated time waiting for " + what);
      }
      sleep(POLL_NANOS);
    }
  }

  private void sleep(long nanos) {
    await(new CompletableFuture<>(), Duration.ofNanos(nanos));
  }

  /** Advances simulated time until a future has completed, or by the timeout. */
  void await(CompletableFuture<?> future, Duration timeout) {
    try {
      members.scheduler.await(null, future, timeout.toNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops all members and clients, and ends their threads. */
  @Override
  public void close() {
    try {
      members.clients.check.beforeEnd(this);
    } finally {
      members.scheduler.end();
    }
    members.scheduler.ending().throwFailure();
  }
}
