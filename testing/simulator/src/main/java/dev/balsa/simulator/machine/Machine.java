package dev.balsa.simulator.machine;

import dev.balsa.core.Recovered;
import dev.balsa.log.DamagedLogException;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.Identity;
import dev.balsa.node.PeerMessage;
import dev.balsa.simulator.disk.Damage;
import dev.balsa.simulator.disk.InjectedException;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.disk.SimClock;
import dev.balsa.simulator.disk.SimDisk;
import dev.balsa.simulator.invariants.BrokenProperty;
import dev.balsa.simulator.marks.SimMarks;
import dev.balsa.simulator.plan.Plan;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * One simulated machine: a disk and a clock that stay, and processes that come and go.
 *
 * <p>One idea: what happens to a machine: starts, crashes, damage and pauses.
 */
public final class Machine {
  /** The largest error of a clock's rate, in millionths, in the phase without faults. */
  private static final long HEALED_SKEW_MAX = 200_000;

  private final World world;
  private final long id;
  private final SeededRandom random;
  private final DiskPace pace;
  private final SimClock clock;
  private final SimDataDirectory directory;
  private final DataLoss loss;
  private final RotWatch rot;
  private @Nullable Incarnation process;
  private int starts;
  private boolean starting;
  private boolean held;
  private boolean refuses;
  private boolean left;
  private long pausedUntilNanos;
  private long applierPausedUntilNanos;

  public Machine(World world, long id) {
    Plan plan = world.plan();
    this.world = world;
    this.id = id;
    this.random = new SeededRandom(plan.seed()).fork("machine", id);
    this.pace = new DiskPace(world, this::disk, random);
    this.clock =
        new SimClock(
            world::nowNanos,
            random.below(1_000_000_000_000L),
            plan.leadership().clockRate(plan.clockSkew(), random));
    this.directory = new SimDataDirectory(plan, id, random);
    this.loss = new DataLoss(world, this, directory);
    this.rot = new RotWatch(world, this);
  }

  /** Its number, which stays. */
  public long id() {
    return id;
  }

  /** The member that runs here now; after a loss of its data it has another id. */
  public long member() {
    return directory.identity().memberId();
  }

  public SimDisk disk() {
    return directory.disk();
  }

  /** The time on its clock. */
  public long clockNanos() {
    return clock.nanos();
  }

  /** The highest rate that its clock has had, in millionths of the right one. */
  public long clockRateMax() {
    return clock.rateMax();
  }

  /** The bounds of its log. */
  public LogSettings logSettings() {
    return directory.logSettings();
  }

  /** The process, if one runs and has recovered. */
  public @Nullable Incarnation process() {
    return process;
  }

  public boolean isUp() {
    return process != null;
  }

  public boolean isStarting() {
    return starting;
  }

  public boolean leads() {
    return process != null && process.leads();
  }

  /** When its processes go on, if they are paused. */
  public long pausedUntilNanos() {
    return pausedUntilNanos;
  }

  /** When its state machine goes on, if it is paused. */
  long applierPausedUntilNanos() {
    return Math.max(pausedUntilNanos, applierPausedUntilNanos);
  }

  /** Starts a process, unless one runs already or the machine is held down. */
  public void start() {
    if (process != null || starting || held || refuses || left) {
      return;
    }
    int start = ++starts;
    OpenedLog opened = open();
    if (opened == null) {
      return;
    }
    starting = true;
    world.at(
        world.nowNanos() + diskNanos(),
        () -> {
          if (starting && starts == start) {
            starting = false;
            disk().settle();
            begin(opened);
          }
        });
  }

  private @Nullable OpenedLog open() {
    directory.starts();
    SimDisk disk = disk();
    boolean reserve = OpenedLog.hasReserve(disk, world.plan().journals());
    boolean full = disk.freeBytes() < logSettings().segmentBytes();
    try {
      OpenedLog opened = OpenedLog.of(disk, logSettings(), member(), world.plan().journals());
      if (full) {
        world.mark(SimMarks.STARTED_FULL);
      }
      return opened;
    } catch (DamagedLogException damaged) {
      refuse(damaged);
      return refuses ? null : open();
    } catch (InjectedException | DiskFullException failed) {
      if (failed instanceof DiskFullException && reserve) {
        throw new BrokenProperty(
            "a member starts on a full disk", "member " + member() + ": " + failed);
      }
      world.mark(SimMarks.START_FAILED);
      disk.exit();
      startLater();
      return null;
    } catch (IOException e) {
      throw new BrokenProperty("a healthy disk can be opened", "member " + member() + ": " + e);
    }
  }

  /**
   * Damaged data are not used: no vote, no acknowledgement, and no start until they are repaired.
   * Where members rejoin by themselves, the data are set aside.
   */
  private void refuse(DamagedLogException found) {
    Damage damage = disk().damage();
    if (damage == null) {
      throw new BrokenProperty(
          "a crash damages no log",
          "member " + member() + " refuses to start: " + found.getMessage());
    }
    world.trace(member(), "refuses to start: " + found.getMessage());
    world.mark(damage.noticed());
    rot.found(found);
    world.checker().refused(member());
    disk().exit();
    refuses = !world.plan().membership().rejoins();
    if (!refuses) {
      loss.setAside();
    }
  }

  private void begin(OpenedLog opened) {
    Recovered recovered = opened.log().recovered();
    directory.opened(recovered);
    if (world.checker().cluster().member(member()).durable().lastIndex() < recovered.lastIndex()) {
      world.mark(SimMarks.RECOVERED_MORE);
    }
    if (disk().files().size() > 1) {
      world.mark(SimMarks.RECOVERED_LONG);
    }
    opened.marks().forEach(world::mark);
    if (loss.isLost()) {
      world.checker().forgot(member(), recovered, opened.entries());
    } else {
      world.checker().started(member(), recovered, opened.entries());
    }
    Incarnation begun = new Incarnation(world, this, opened.log(), clock, random.next());
    process = begun;
    world.network().began(id);
    world.starts(begun);
    begun.begin();
  }

  /** Expects that rot is found. */
  RotWatch rot() {
    return rot;
  }

  /** How its data directory is lost. */
  public DataLoss loss() {
    return loss;
  }

  /** The identity of its data directory. */
  public Identity identity() {
    return directory.identity();
  }

  /** Its data directory. */
  SimDataDirectory directory() {
    return directory;
  }

  /** Its data directory is fenced: it stays down, or rejoins with another id. */
  void retire() {
    Incarnation retired = process;
    if (retired != null) {
      retired.close();
      disk().exit();
      ended();
      refuses = !world.plan().membership().rejoins();
      if (!refuses) {
        loss.setAside();
        startLater();
      }
    }
  }

  /** At the end: damage that was not read yet is noticed now, or did no harm. */
  public void examine() {
    if (disk().damage() == null || refuses) {
      return;
    }
    world.mark(SimMarks.DAMAGE_UNREAD);
    disk().disarm();
    if (process != null) {
      process.readBack();
    }
    kill();
    OpenedLog opened = open();
    if (opened != null) {
      world.checker().started(member(), opened.log().recovered(), opened.entries());
    }
  }

  private void startLater() {
    world.at(world.nowNanos() + 1 + random.below(4 * world.plan().electionNanos()), this::start);
  }

  /** The process dies, its machine goes on. */
  public void kill() {
    markDeath();
    disk().kill();
    ended();
  }

  /** The machine loses power. */
  public void cutPower() {
    markDeath();
    world.mark(SimMarks.POWER_CUT);
    if (disk().cutPower()) {
      world.mark(SimMarks.POWER_CUT_TORE);
    }
    ended();
  }

  private void markDeath() {
    if (starting) {
      world.mark(SimMarks.KILLED_WHILE_STARTING);
    } else if (disk().stepsInFlight() > 0) {
      world.mark(SimMarks.KILLED_WHILE_WRITING);
    }
    if (leads()) {
      world.mark(SimMarks.LEADER_KILLED);
    }
  }

  /** Stops the node on purpose, which answers all waiting clients. */
  public void stop() {
    Incarnation stopped = process;
    if (stopped == null) {
      return;
    }
    world.mark(SimMarks.STOPPED);
    stopped.close();
    disk().exit();
    ended();
  }

  /** The cluster has removed this member: it never starts again. */
  void leave() {
    left = true;
  }

  /** Whether it has learned that the cluster removed it. */
  public boolean hasLeft() {
    return left;
  }

  /** The node gave up by itself. */
  void failed(Throwable cause) {
    Incarnation failed = process;
    if (failed == null) {
      return;
    }
    if (FailureCheck.forGood(world, failed, cause)) {
      retire();
      return;
    }
    failed.close();
    disk().exit();
    ended();
    startLater();
  }

  private void ended() {
    Incarnation dead = process;
    rot.ends();
    process = null;
    starting = false;
    if (dead != null) {
      dead.end();
      world.checker().ended(member());
      world.network().ended(id);
      world.observer().stopped(dead);
    }
  }

  /** Keeps the machine from starting, or no longer. */
  public void hold(boolean down) {
    held = down;
  }

  /** Nothing runs here until a time. */
  public void pause(long untilNanos) {
    rot.heldUp(untilNanos);
    pausedUntilNanos = Math.max(pausedUntilNanos, untilNanos);
  }

  /** The state machine does nothing until a time. */
  public void pauseApplier(long untilNanos) {
    applierPausedUntilNanos = Math.max(applierPausedUntilNanos, untilNanos);
  }

  /** The disk does nothing until a time. */
  public void hangDisk(long untilNanos) {
    rot.heldUp(untilNanos);
    pace.hang(untilNanos);
  }

  /** The disk is slow until a time. */
  public void slowDisk(long untilNanos) {
    rot.heldUp(untilNanos);
    pace.slow(untilNanos);
  }

  /** Each sync takes so much longer, until it is said otherwise. */
  public void delaySyncs(long nanos) {
    pace.delaySyncs(nanos);
  }

  /** The clock runs at another rate. */
  public void skewClock(long skew) {
    setClock(world.plan().leadership().clockRate(skew, random));
  }

  /** The clock runs at this rate, in millionths of the right one. */
  public void setClock(long rate) {
    clock.setRate(rate);
    if (process != null) {
      process.clockChanged();
    }
  }

  /** Everything about this machine works as well as it can, from now on. */
  public void heal() {
    pausedUntilNanos = world.nowNanos();
    applierPausedUntilNanos = pausedUntilNanos;
    pace.heal();
    disk().disarm();
    held = false;
    if (world.plan().membership().rejoins()) {
      loss.heal();
    }
    long skew = world.plan().leadership().clockSkew(world.plan().clockSkew());
    setClock(SimClock.rate(Math.min(skew, HEALED_SKEW_MAX), random));
    start();
  }

  /** The time that the disk needs for the steps in flight. */
  long diskNanos() {
    return pace.nanos();
  }

  /** A message arrives. */
  void receive(long from, PeerMessage message) {
    if (process != null) {
      process.receive(from, message);
    }
  }

  /** A connection is gone. */
  void disconnected(long from) {
    if (process != null) {
      process.disconnected(from);
    }
  }
}
