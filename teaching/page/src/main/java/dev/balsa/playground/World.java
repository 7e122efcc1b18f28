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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A cluster of shipped cores with a network, time and disks of its own, all from one seed. The same
 * plan and the same calls give the same happenings.
 *
 * <p>It goes on one {@link #step} at a time. Between steps a caller may ask, break and repair
 * things; the faults of the plan happen as well. Every step checks the safety properties, and
 * throws {@link IllegalStateException} naming a broken one. Not safe for use by many threads.
 */
public final class World {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** Mark: a process ended or the power failed while writes were not synced. */
  public static final String WRITES_LOST = "unsynced writes lost";

  /** Mark: a member became leader. */
  public static final String ELECTED = "leader elected";

  private final Plan plan;
  private final boolean lockstep;
  private final Chance chance;
  private final Schedule schedule = new Schedule();
  private final Digest digest = new Digest();
  private final Map<String, Integer> marks = new TreeMap<>();
  private final Safety safety;
  private final Network network;
  private final List<Machine> machines = new ArrayList<>();
  private final long troubledNanos;
  private final long endNanos;
  private List<WorldEvent> seen = new ArrayList<>();
  private long nowNanos;
  private long happenings;
  private long requests;
  private boolean hintsWithheld;

  /** A world in which nothing has happened but that all members have started. */
  public World(Plan plan) {
    this(plan, false, Violation::fail);
  }

  World(Plan plan, boolean lockstep, Consumer<Violation> listener) {
    this.plan = plan;
    this.lockstep = lockstep;
    this.chance = new Chance(plan.seed());
    this.troubledNanos = plan.trouble().troubledMillis() * NANOS_PER_MILLI;
    this.endNanos = troubledNanos + plan.trouble().settlingMillis() * NANOS_PER_MILLI;
    this.safety =
        new Safety(plan.configuration(), member -> machine(member).disk().log(), listener);
    this.network = new Network(this, plan, chance.fork(1));
    for (long id : plan.configuration().voters()) {
      add(id, plan.configuration());
    }
    for (Machine machine : machines) {
      machine.start();
    }
    new Clients(this, plan, troubledNanos, chance.fork(2)).begin();
    new Nemesis(this, plan, troubledNanos, chance.fork(3)).begin();
  }

  private Machine add(long id, Configuration configuration) {
    Machine machine = new Machine(this, plan, configuration, id, chance.fork(100 + id));
    machines.add(machine);
    return machine;
  }

  /**
   * Whether the plan's time has passed, or the faults have ended and the cluster has settled. The
   * world may still be stepped.
   */
  public boolean isOver() {
    return schedule.nextNanos() > endNanos || (nowNanos > troubledNanos && isSettled());
  }

  /**
   * Goes on to the next event.
   *
   * @return the events since the step before, in order; maybe none
   */
  public List<WorldEvent> step() {
    nowNanos = Math.max(nowNanos, schedule.nextNanos());
    schedule.take().run();
    return seen();
  }

  /**
   * The events since the last call of this method or {@link #step}: those that the caller caused.
   */
  public List<WorldEvent> seen() {
    List<WorldEvent> since = seen;
    seen = new ArrayList<>();
    return since;
  }

  /** When the next thing is due, in nanoseconds of this world. */
  public long nextNanos() {
    return schedule.nextNanos();
  }

  /**
   * Lets time go by in which nothing is due.
   *
   * @throws IllegalArgumentException if something is due by then, which {@link #step} must do first
   */
  public void idleUntil(long nanos) {
    if (schedule.nextNanos() <= nanos) {
      throw new IllegalArgumentException(
          "idle until " + nanos + ": something is due at " + schedule.nextNanos());
    }
    nowNanos = Math.max(nowNanos, nanos);
  }

  /** The time since the beginning of this world, in nanoseconds. */
  public long nowNanos() {
    return nowNanos;
  }

  /** The present states of the members, by id. */
  public List<MemberState> members() {
    List<MemberState> states = new ArrayList<>();
    for (Machine machine : machines) {
      states.add(machine.state());
    }
    return states;
  }

  /**
   * A copy of the log on a member's disk, in order from index 1, with the entries that a snapshot
   * replaced.
   */
  public List<Entry> durableLog(long member) {
    return List.copyOf(machine(member).disk().log());
  }

  /** The last entry that a member's log no longer holds, since a snapshot replaces it. */
  public LogId logStart(long member) {
    return machine(member).disk().start();
  }

  /** All entries that a member knows to be committed, in order from index 1. */
  public List<Entry> committed() {
    return Collections.unmodifiableList(safety.committed());
  }

  /** How often each rare thing happened: the marks of the core and those of this class. */
  public Map<String, Integer> marks() {
    return Collections.unmodifiableMap(marks);
  }

  /** The number of events. */
  public long happenings() {
    return happenings;
  }

  /** 64 bits over all events and over the contents of all disks, in hexadecimal. */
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

  /** Whether all members run, one leads, and all have committed the same log to its end. */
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
   * Asks a member to append commands; nothing happens if it does not run.
   *
   * @param commands at least one
   * @return the number of the request, as it appears in the effects of the member's turns
   * @throws IllegalArgumentException if there is no command
   */
  public long propose(long member, List<Bytes> commands) {
    requests++;
    machine(member).hear(new Event.Propose(requests, commands));
    return requests;
  }

  /**
   * Asks a member to read; nothing happens if it does not run.
   *
   * @return the number of the request, as it appears in the effects of the member's turns
   */
  public long read(long member) {
    requests++;
    safety.reading(requests);
    machine(member).hear(new Event.Read(requests));
    return requests;
  }

  /**
   * Starts another machine, which waits to be made a member.
   *
   * @return its id
   * @throws IllegalStateException if there are {@value Configuration#VOTERS_MAX} already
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
   * Asks a member that others vote from now on (§6); only a leader can do that, and nothing happens
   * if the asked one does not run.
   *
   * @param voters their ids, ascending
   * @throws IllegalArgumentException if there is no such member, or they cannot be a cluster
   */
  public void change(long member, List<Long> voters) {
    for (long voter : voters) {
      machine(voter);
    }
    requests++;
    MembershipTarget change = new MembershipTarget(voters, List.of(), List.of());
    machine(member).hear(new Event.ChangeMembership(requests, change));
  }

  /** Asks a member to have another one lead in its place (dissertation §3.10). */
  public void transfer(long member, long to) {
    requests++;
    machine(member).hear(new Event.TransferLeadership(requests, machine(to).id()));
  }

  /** Has a member write its state down, and forget the entries that led to it (§7). */
  public void snapshot(long member) {
    machine(member).takeSnapshot();
  }

  /** Ends a member's process: the write under way is completed, waiting ones are lost. */
  public void kill(long member) {
    machine(member).kill();
  }

  /** Cuts a member's power: at most a part of the unsynced writes is left. */
  public void cutPower(long member) {
    machine(member).cutPower();
  }

  /** Starts a member that does not run. */
  public void start(long member) {
    machine(member).start();
  }

  /** Lets a member's process sleep until a time. */
  public void pause(long member, long untilNanos) {
    machine(member).pauseUntil(untilNanos);
    saw(new WorldEvent.Paused(member, untilNanos));
  }

  /** Lets a member's disk complete nothing until a time. */
  public void hangDisk(long member, long untilNanos) {
    machine(member).disk().hangUntil(untilNanos);
    saw(new WorldEvent.DiskHung(member, untilNanos));
  }

  /** Cuts one direction; messages that are on their way are lost as well. */
  public void cut(long from, long to) {
    network.cut(machine(from).id(), machine(to).id());
    saw(new WorldEvent.LinkCut(from, to));
  }

  /** Repairs one direction. */
  public void mend(long from, long to) {
    network.mend(machine(from).id(), machine(to).id());
    saw(new WorldEvent.LinkMended(from, to));
  }

  /** Repairs all directions. */
  public void heal() {
    network.heal();
    saw(new WorldEvent.LinksHealed());
  }

  /**
   * From now on refusals of entries do not say where the logs may agree, so that leaders go back by
   * one entry for each refusal, as in the paper (§5.3).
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

  Safety safety() {
    return safety;
  }

  /**
   * The machine of a member.
   *
   * @throws IllegalArgumentException if there is no such member
   */
  Machine machine(long member) {
    Check.range("member", member, 1, machines.size());
    return machines.get((int) member - 1);
  }

  /** Has something happen at a time, or now if that is past. */
  void at(long nanos, Runnable action) {
    schedule.add(Math.max(nanos, nowNanos), action);
  }

  void saw(WorldEvent worldEvent) {
    happenings++;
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
