package dev.balsa.playground;

import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.core.Configuration;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.Event;
import dev.balsa.core.LogId;
import dev.balsa.core.MemberState;
import dev.balsa.core.MembershipTarget;
import dev.balsa.core.RoleName;
import dev.balsa.core.safety.Violation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A deterministic simulation of a cluster of unmodified cores, with a simulated network, clock and
 * disks. The same plan and the same calls produce the same events.
 *
 * <p>The simulation advances one {@link #step} at a time. Between steps, a caller may send requests
 * and inject or repair faults, in addition to those of the plan. Every step checks the safety
 * properties and throws {@link IllegalStateException} if one is violated. Not thread-safe.
 */
public final class World {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** The mark recorded when a crash or power failure discards unsynced writes. */
  public static final String WRITES_LOST = "unsynced writes lost";

  /** The mark recorded when a member becomes leader. */
  public static final String ELECTED = "leader elected";

  private final Plan plan;
  private final boolean lockstep;
  private final SplitMix64 chance;
  private final Schedule schedule = new Schedule();
  private final Digest digest = new Digest();
  private final Map<String, Integer> marks = new TreeMap<>();
  private final SafetyChecker safety;
  private final Network network;
  private final List<Machine> machines = new ArrayList<>();
  private final long faultPhaseNanos;
  private final long endNanos;
  private List<WorldEvent> seen = new ArrayList<>();
  private long nowNanos;
  private long eventCount;
  private long requests;
  private boolean hintsWithheld;

  /** Creates a simulated cluster and starts all of its members. */
  public World(Plan plan) {
    this(plan, false, Violation::fail);
  }

  World(Plan plan, boolean lockstep, Consumer<Violation> listener) {
    this.plan = plan;
    this.lockstep = lockstep;
    this.chance = new SplitMix64(plan.seed());
    this.faultPhaseNanos = plan.faults().faultPhaseMillis() * NANOS_PER_MILLI;
    this.endNanos = faultPhaseNanos + plan.faults().settlingMillis() * NANOS_PER_MILLI;
    this.safety =
        new SafetyChecker(plan.configuration(), member -> machine(member).disk().log(), listener);
    this.network = new Network(this, plan, chance.fork(1));
    for (long id : plan.configuration().voters()) {
      add(id, plan.configuration());
    }
    for (Machine machine : machines) {
      machine.start();
    }
    new Clients(this, plan, faultPhaseNanos, chance.fork(2)).begin();
    new Nemesis(this, plan, faultPhaseNanos, chance.fork(3)).begin();
  }

  private Machine add(long id, Configuration configuration) {
    Machine machine = new Machine(this, plan, configuration, id, chance.fork(100 + id));
    machines.add(machine);
    return machine;
  }

  /**
   * Returns whether the plan's time has elapsed, or the cluster has converged after the fault
   * phase. The simulation can still be stepped afterward.
   */
  public boolean isOver() {
    return schedule.nextNanos() > endNanos || (nowNanos > faultPhaseNanos && isSettled());
  }

  /**
   * Runs the next scheduled action.
   *
   * @return the events since the previous step, in order; possibly empty
   */
  public List<WorldEvent> step() {
    nowNanos = Math.max(nowNanos, schedule.nextNanos());
    schedule.take().run();
    return seen();
  }

  /** Returns and clears the events since the last call of this method or {@link #step}. */
  public List<WorldEvent> seen() {
    List<WorldEvent> since = seen;
    seen = new ArrayList<>();
    return since;
  }

  /** Returns the simulated time of the next scheduled action, in nanoseconds. */
  public long nextNanos() {
    return schedule.nextNanos();
  }

  /**
   * Advances the clock without running any action.
   *
   * @throws IllegalArgumentException if an action is due by that time; call {@link #step} first
   */
  public void idleUntil(long nanos) {
    if (schedule.nextNanos() <= nanos) {
      throw new IllegalArgumentException(
          "cannot idle until " + nanos + ": an action is due at " + schedule.nextNanos());
    }
    nowNanos = Math.max(nowNanos, nanos);
  }

  /** Returns the simulated time since the start, in nanoseconds. */
  public long nowNanos() {
    return nowNanos;
  }

  /** Returns the current states of the members, ordered by ID. */
  public List<MemberState> members() {
    List<MemberState> states = new ArrayList<>();
    for (Machine machine : machines) {
      states.add(machine.state());
    }
    return states;
  }

  /** Returns a copy of a member's synced log from index 1, including compacted entries. */
  public List<Entry> durableLog(long member) {
    return List.copyOf(machine(member).disk().log());
  }

  /** Returns the last compacted entry of a member's log. */
  public LogId logStart(long member) {
    return machine(member).disk().start();
  }

  /** Returns the entries that any member has committed, in order from index 1. */
  public List<Entry> committed() {
    return Collections.unmodifiableList(safety.committed());
  }

  /** Returns how often each mark of the core and of this class has occurred. */
  public Map<String, Integer> marks() {
    return Collections.unmodifiableMap(marks);
  }

  /** Returns the number of events so far. */
  public long eventCount() {
    return eventCount;
  }

  /** Returns a 64-bit digest of all events and disk contents, in hexadecimal. */
  public String digest() {
    Digest all = digest.copy();
    for (MemberState member : members()) {
      all.add(member.role().name());
      all.add(member.term());
      all.add(member.votedFor());
      all.add(member.commitIndex());
      for (Entry entry : machine(member.id()).disk().log()) {
        all.add(entry.index());
        all.add(entry.term());
        all.add(entry.payload());
      }
    }
    return all.toString();
  }

  /**
   * Returns whether all members are running, one is the leader, and all have committed the same
   * complete log.
   */
  public boolean isSettled() {
    int leaders = 0;
    Configuration inForce = Configuration.NONE;
    for (Machine machine : machines) {
      if (machine.state().role() == RoleName.LEADER) {
        leaders++;
        inForce = machine.configuration();
      }
    }
    for (MemberState member : members()) {
      if (inForce.isMember(member.id())
          && (!member.running()
              || member.commitIndex() != safety.committed().size()
              || member.lastIndex() != member.commitIndex())) {
        return false;
      }
    }
    return leaders == 1 && inForce.isStable();
  }

  /**
   * Proposes commands to a member. Has no effect if the member is stopped.
   *
   * @param commands at least one command
   * @return the request ID, which appears in the member's effects
   * @throws IllegalArgumentException if there is no command
   */
  public long propose(long member, List<Bytes> commands) {
    requests++;
    machine(member).enqueue(new Event.Propose(requests, commands));
    return requests;
  }

  /**
   * Requests a read from a member. Has no effect if the member is stopped.
   *
   * @return the request ID, which appears in the member's effects
   */
  public long read(long member) {
    requests++;
    safety.reading(requests);
    machine(member).enqueue(new Event.Read(requests));
    return requests;
  }

  /**
   * Starts a new machine, which waits to be added to the cluster.
   *
   * @return its ID
   * @throws IllegalStateException if there are already {@value Configuration#VOTERS_MAX} machines
   */
  public long join() {
    long id = machines.size() + 1L;
    if (id > Configuration.VOTERS_MAX) {
      throw new IllegalStateException(
          "there are " + Configuration.VOTERS_MAX + " machines already");
    }
    safety.joined(id);
    add(id, Configuration.NONE).start();
    return id;
  }

  /**
   * Requests a membership change (§6). Has no effect unless the member is a running leader.
   *
   * @param voters the IDs of the new voters, in ascending order
   * @throws IllegalArgumentException if a member does not exist or the voters are invalid
   */
  public void change(long member, List<Long> voters) {
    for (long voter : voters) {
      machine(voter);
    }
    requests++;
    MembershipTarget change = new MembershipTarget(voters, List.of(), List.of());
    machine(member).enqueue(new Event.ChangeMembership(requests, change));
  }

  /** Requests a leadership transfer (dissertation §3.10). */
  public void transfer(long member, long to) {
    requests++;
    machine(member).enqueue(new Event.TransferLeadership(requests, machine(to).id()));
  }

  /** Makes a member take a snapshot and compact its log (§7). */
  public void snapshot(long member) {
    machine(member).takeSnapshot();
  }

  /** Kills a member's process. The write in progress completes, and queued writes are lost. */
  public void kill(long member) {
    machine(member).kill();
  }

  /** Simulates a power failure, which preserves at most a prefix of the unsynced writes. */
  public void powerOff(long member) {
    machine(member).powerOff();
  }

  /** Starts a stopped member. */
  public void start(long member) {
    machine(member).start();
  }

  /** Pauses a member's process until the given time. */
  public void pause(long member, long untilNanos) {
    machine(member).pauseUntil(untilNanos);
    emit(new WorldEvent.Paused(member, untilNanos));
  }

  /** Stalls a member's disk until the given time. */
  public void hangDisk(long member, long untilNanos) {
    machine(member).disk().hangUntil(untilNanos);
    emit(new WorldEvent.DiskHung(member, untilNanos));
  }

  /** Cuts a link in one direction. Messages in flight are also lost. */
  public void cut(long from, long to) {
    network.cut(machine(from).id(), machine(to).id());
    emit(new WorldEvent.LinkCut(from, to));
  }

  /** Restores a link in one direction. */
  public void restore(long from, long to) {
    network.restore(machine(from).id(), machine(to).id());
    emit(new WorldEvent.LinkRestored(from, to));
  }

  /** Restores all links. */
  public void heal() {
    network.heal();
    emit(new WorldEvent.LinksHealed());
  }

  /**
   * Removes conflict hints from all later rejections, so that leaders back up one entry per
   * rejection, as in the paper (§5.3).
   */
  public void withholdHints() {
    hintsWithheld = true;
  }

  boolean areHintsWithheld() {
    return hintsWithheld;
  }

  boolean isLockstep() {
    return lockstep;
  }

  /** Returns the network, through which a caller can drop or delay single messages. */
  public Network network() {
    return network;
  }

  SafetyChecker safety() {
    return safety;
  }

  /**
   * Returns the machine of a member.
   *
   * @throws IllegalArgumentException if there is no such member
   */
  Machine machine(long member) {
    Check.range("member", member, 1, machines.size());
    return machines.get((int) member - 1);
  }

  /** Schedules an action for the given time, or for the current time if that is later. */
  void at(long nanos, Runnable action) {
    schedule.add(Math.max(nanos, nowNanos), action);
  }

  void emit(WorldEvent worldEvent) {
    eventCount++;
    seen.add(worldEvent);
    digest.add(nowNanos, worldEvent);
    if (worldEvent instanceof WorldEvent.Stopped stopped && stopped.writesLost() > 0) {
      mark(WRITES_LOST);
    } else if (worldEvent instanceof WorldEvent.Turned turned) {
      for (Effect effect : turned.effects()) {
        if (effect instanceof Effect.RoleChanged changed && changed.role() == RoleName.LEADER) {
          mark(ELECTED);
        }
      }
    }
  }

  void mark(String what) {
    Integer count = marks.get(what);
    marks.put(what, count == null ? 1 : count + 1);
  }
}
