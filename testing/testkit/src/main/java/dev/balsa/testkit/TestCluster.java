package dev.balsa.testkit;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.Member;
import dev.balsa.internal.machine.CombinedMachine;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.kv.Store;
import dev.balsa.simulator.Run;
import dev.balsa.simulator.disk.SimClock;
import dev.balsa.simulator.machine.Incarnation;
import dev.balsa.simulator.machine.Machine;
import dev.balsa.simulator.machine.World;
import dev.balsa.simulator.plan.CalmPlan;
import dev.balsa.simulator.plan.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Members of one cluster in this process, on simulated disks, a simulated network and simulated
 * clocks. The library on top of them is the real one.
 *
 * <p>Simulated time goes on only while a test waits: in a call of Balsa, in {@link #advance}, or
 * for a future that Balsa returned. So a test never sleeps, and the same test always runs the same
 * way. Nothing goes wrong unless the test says so. All the while the simulator checks the
 * properties of Raft; a call throws if one is broken.
 *
 * <p>Threads that a test starts may use the cluster, too; they run one at a time. For use by the
 * test that got it.
 */
public final class TestCluster implements AutoCloseable {
  /** The most members of a cluster. */
  public static final int MEMBERS_MAX = 9;

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(1);
  private static final int PORT = 8000;

  /** A process and the library instance that runs on it. */
  private record Running(SimulatedMember member, BalsaMember balsa) {}

  private final World world;
  private final ThreadScheduler scheduler;
  private final SimulatedClients clients;
  private final MemberConfig cluster;
  private final @Nullable Running[] running;
  private final Set<Integer> paused = new HashSet<>();
  private Consumer<SimulatedMember> startListener = member -> {};
  private @Nullable CombinedMachine newest;

  /**
   * Starts all members, and waits until they run.
   *
   * @param members 1 to {@value #MEMBERS_MAX}
   * @param seed all chance comes from it: the same seed is the same run
   */
  public TestCluster(int members, long seed) {
    this(members, program -> program, CalmPlan.withDefaults(seed, checked(members)), null);
  }

  /**
   * The same for a program with state machines of its own.
   *
   * @param program names them, as in {@code cluster -> cluster.machine(Bank::new)}
   */
  public TestCluster(int members, long seed, UnaryOperator<MemberConfig> program) {
    this(members, program, CalmPlan.withDefaults(seed, checked(members)), null);
  }

  /**
   * Starts a cluster with the given plan.
   *
   * @param trace receives a line for each event; may be null
   */
  TestCluster(
      int members,
      UnaryOperator<MemberConfig> program,
      Plan plan,
      @Nullable Consumer<String> trace) {
    List<Member> all = new ArrayList<>();
    for (int member = 1; member <= members; member++) {
      all.add(Member.of(member, "member-" + member + ".test:" + (PORT + member)));
    }
    this.cluster = program.apply(MemberConfig.of(all));
    this.running = new Running[members];
    this.world = new Run(plan, trace).world();
    this.scheduler = new ThreadScheduler(world);
    this.clients = new SimulatedClients(scheduler, cluster.memberSettings(), plan.seed());
    world.program(this::machines);
    world.onStart(this::started);
    world.machines().forEach(Machine::start);
    await("all members to start", () -> world.machines().stream().allMatch(Machine::isUp));
  }

  private static int checked(int members) {
    if (members < 1 || members > MEMBERS_MAX) {
      throw new IllegalArgumentException(
          "a test cluster must have 1 to " + MEMBERS_MAX + " members, not " + members);
    }
    return members;
  }

  private CombinedMachine machines(Store store) {
    newest = new CombinedMachine(store, cluster.part().machines());
    return newest;
  }

  private void started(Incarnation process) {
    // The state machine is created with the process, so the newest one belongs to it.
    SimulatedMember member =
        new SimulatedMember(scheduler, process, Objects.requireNonNull(newest), world);
    startListener.accept(member);
    clients.started(member);
    running[(int) member.id() - 1] =
        new Running(member, EmbeddedMember.on(cluster, member, process::observe));
  }

  /** Sets a listener that is called with each current and future process. */
  void onStart(Consumer<SimulatedMember> listener) {
    startListener = listener;
    for (Running each : running) {
      if (each != null) {
        listener.accept(each.member());
      }
    }
  }

  /** Returns the state machine of a running member. */
  <M extends dev.balsa.Machine<?, ?, ?>> M machine(int member, Class<M> type) {
    return Objects.requireNonNull(running[index(member)]).member().machines().machine(type);
  }

  /** Waits until all members are running and have applied the same entries. */
  void settle() {
    await(
        "all members to converge",
        () -> world.machines().stream().map(TestCluster::applied).distinct().limit(2).count() == 1);
  }

  private static long applied(Machine machine) {
    Incarnation process = machine.process();
    return process == null
            || process.node().status().appliedIndex() < process.node().status().core().lastIndex()
        ? -machine.id()
        : process.node().status().appliedIndex();
  }

  /** The number of members. */
  public int size() {
    return running.length;
  }

  /**
   * What a program on a member works with.
   *
   * @throws IllegalStateException if the member does not run
   */
  public BalsaMember member(int member) {
    Running found = running[index(member)];
    if (found == null || !found.member().isAlive()) {
      throw new IllegalStateException(
          "member " + member + " is not running; call start(" + member + ")");
    }
    return found.balsa();
  }

  /**
   * Starts a client, as {@link Balsa#connect} does, in a simulated process of its own.
   *
   * @return a new client, which connects to any member and fails over to the others
   */
  public Balsa client() {
    return clients.connect(false);
  }

  /**
   * Starts a client to which the members appear to be etcd servers. It never resends a write, and
   * cannot use state machines.
   *
   * @return a new client
   */
  public Balsa etcdClient() {
    return clients.connect(true);
  }

  /**
   * Kills a client's process. Its locks remain until its lease expires.
   *
   * @param client a client of this cluster
   */
  public void kill(Balsa client) {
    clients.process(client).kill();
  }

  /**
   * Suspends all threads of a client.
   *
   * @param client a client of this cluster
   */
  public void pause(Balsa client) {
    clients.process(client).setPaused(true);
  }

  /**
   * Resumes a paused client.
   *
   * @param client a client of this cluster
   */
  public void resume(Balsa client) {
    clients.process(client).setPaused(false);
  }

  /**
   * Holds back all messages to and from a client until {@link #heal}.
   *
   * @param client a client of this cluster
   */
  public void isolate(Balsa client) {
    clients.process(client).setIsolated(true);
  }

  /**
   * Makes the network between clients and members unreliable.
   *
   * @param rate the probability that a message is lost, is delayed by seconds, or resets its
   *     connection; 0 to 1, initially 0
   */
  public void setClientFaultRate(double rate) {
    clients.setFaultRate(rate);
  }

  /** The member that leads, once there is one that a majority follows. */
  public int leader() {
    await("a leader", () -> newestLeader() != 0);
    return newestLeader();
  }

  private int newestLeader() {
    long term = 0;
    int leader = 0;
    for (Machine machine : world.machines()) {
      Incarnation process = machine.process();
      if (process != null && !paused.contains((int) machine.id()) && process.raft().term() > term) {
        term = process.raft().term();
        leader = 0;
      }
      if (process != null && process.leads() && process.raft().term() == term) {
        leader = (int) machine.id();
      }
    }
    return leader;
  }

  /** Kills the process of a member, as {@code kill -9} does. What its disk holds stays. */
  public void kill(int member) {
    end(member, Machine::kill);
  }

  /** Cuts the power of a member's machine: what was not synced may be lost or half written. */
  public void powerOff(int member) {
    end(member, Machine::cutPower);
  }

  private void end(int member, Consumer<Machine> how) {
    how.accept(machine(member));
    Running ended = running[index(member)];
    if (ended != null) {
      scheduler.ended(ended.member());
    }
  }

  /**
   * Starts a member again, and waits until it runs. Then {@link #member} gives another instance.
   */
  public void start(int member) {
    Machine machine = machine(member);
    machine.start();
    await("member " + member + " to start", machine::isUp);
  }

  /** Holds up all threads of a member, as a long garbage collection or {@code kill -STOP} does. */
  public void pause(int member) {
    machine(member);
    if (paused.add(member)) {
      extendPause(member);
    }
  }

  private void extendPause(int member) {
    if (paused.contains(member)) {
      machine(member).pause(world.nowNanos() + 2 * PAUSE_NANOS);
      world.at(world.nowNanos() + PAUSE_NANOS, () -> extendPause(member));
    }
  }

  /** Lets a paused member go on. */
  public void resume(int member) {
    machine(member);
    paused.remove(member);
    advance(Duration.ofNanos(2 * PAUSE_NANOS));
  }

  /** Lets nothing pass between a member and all others. */
  public void isolate(int member) {
    for (int other = 1; other <= size(); other++) {
      if (other != member) {
        partition(member, other);
      }
    }
  }

  /** Lets nothing pass between two members. */
  public void partition(int one, int other) {
    world.network().block(machine(one).id(), machine(other).id(), true);
    world.network().block(other, one, true);
  }

  /** Lets everything pass between all members again. */
  public void heal() {
    world.network().healAll();
    clients.heal();
  }

  /** Makes each sync of a member's disk take so much longer; zero ends it. */
  public void slowDisk(int member, Duration each) {
    machine(member).delaySyncs(each.toNanos());
  }

  /** Leaves no room on the disk of a member but for what it holds. */
  public void fillDisk(int member) {
    machine(member).disk().fill(0);
  }

  /** Gives the disk of a member room again. */
  public void freeDisk(int member) {
    machine(member).disk().disarm();
  }

  /**
   * Sets the rate of a member's clock.
   *
   * @param rate 1 is right, 1.05 is five percent too fast; 0.5 to 2
   */
  public void setClockRate(int member, double rate) {
    if (!(rate >= 0.5 && rate <= 2)) {
      throw new IllegalArgumentException("clock rate must be 0.5 to 2, not " + rate);
    }
    machine(member).setClock(Math.round(SimClock.NOMINAL_RATE * rate));
  }

  /** Lets simulated time pass. */
  public void advance(Duration time) {
    wait(new CompletableFuture<>(), time.toNanos());
  }

  /** The simulated time since the cluster was made. */
  public Duration elapsed() {
    return Duration.ofNanos(world.nowNanos());
  }

  private void await(String what, BooleanSupplier holds) {
    long deadlineNanos = world.nowNanos() + AWAIT_TIMEOUT.toNanos();
    while (!holds.getAsBoolean()) {
      if (world.nowNanos() > deadlineNanos) {
        throw new AssertionError(
            "timed out after one minute of simulated time waiting for " + what);
      }
      wait(new CompletableFuture<>(), POLL_NANOS);
    }
  }

  private void wait(CompletableFuture<Object> future, long nanos) {
    try {
      scheduler.await(null, future, nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private int index(int member) {
    if (member < 1 || member > size()) {
      throw new IllegalArgumentException("member ID must be 1 to " + size() + ", not " + member);
    }
    return member - 1;
  }

  private Machine machine(int member) {
    return world.machines().get(index(member));
  }

  /** Ends all members and the threads of their programs. */
  @Override
  public void close() {
    scheduler.end();
  }
}
