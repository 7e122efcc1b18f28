package dev.balsa.simulator.machine;

import dev.balsa.core.Bytes;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.Event;
import dev.balsa.core.Trace;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreView;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.StateMachine;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.invariants.BrokenProperty;
import dev.balsa.simulator.invariants.InvariantChecker;
import dev.balsa.simulator.marks.MarkCounts;
import dev.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The environment of a simulated cluster: its machines, its network, and its clock. Events run on
 * one thread in the order of the schedule, so the same plan always gives the same run.
 */
public final class World {
  /** More events than this at one moment mean an endless loop. */
  private static final int EVENTS_AT_ONCE_MAX = 200_000;

  /** Silences long reports of failures on purpose. Kept here, because loggers are held weakly. */
  private static final List<Logger> QUIET =
      List.of(Logger.getLogger("dev.balsa.node"), Logger.getLogger("dev.balsa.log"));

  static {
    QUIET.forEach(each -> each.setLevel(Level.OFF));
  }

  private final Plan plan;
  private final @Nullable Consumer<String> trace;
  private final Schedule schedule = new Schedule();
  private final Digest digest = new Digest();
  private final MarkCounts marks = new MarkCounts();
  private final InvariantChecker checker;
  private final SimNetwork network;
  private final Observer observer;
  private final FaultAtlas atlas;
  private final StateCorruption corruption = new StateCorruption(this);
  private final List<Machine> machines = new ArrayList<>();
  private Function<Store, StateMachine> program = store -> store;
  private Consumer<Incarnation> startListener = process -> {};
  private Plan.Disk diskBehaviour;
  private @Nullable BrokenProperty broken;
  private long nowNanos;
  private long events;
  private int eventsAtOnce;

  /** Follows the members, to check their results and to inject faults at critical moments. */
  public interface Observer {
    /** Reports that a process is about to take its first turn. */
    void started(Incarnation process);

    /** Reports that a process has stopped or crashed. */
    void stopped(Incarnation process);

    /** Reports that some member knows that the log is committed up to an index. */
    void committed(long index);

    /** Reports that a member has applied an entry to its store. */
    void applied(Entry entry, Bytes result, StoreView view);

    /** Reports that a machine has started a write that truncates its log. */
    void truncating(Machine machine);

    /** Reports that a machine has started to sync a snapshot. */
    void syncingSnapshot(Machine machine);

    /** Reports that the disk of a machine is full. */
    void diskFull(Machine machine);

    /** Returns whether a client is waiting for a response from a machine. */
    boolean hasOpenRequests(Machine machine);
  }

  /**
   * Creates a world whose machines have not started.
   *
   * @param trace receives a line for every event, or null
   */
  public World(Plan plan, @Nullable Consumer<String> trace, Observer observer) {
    SeededRandom random = new SeededRandom(plan.seed());
    this.observer = observer;
    this.plan = plan;
    this.trace = trace;
    this.diskBehaviour = plan.disk();
    this.checker =
        new InvariantChecker(
            plan.configuration(),
            plan.machines(),
            plan.electionNanos(),
            plan.leadership().leaseDriftPermille(),
            id -> machine(id).clockNanos());
    this.network = new SimNetwork(this, random.fork("network"), plan.network(), plan.machines());
    this.atlas =
        plan.membership().rejoins()
            ? FaultAtlas.ofChanging(checker.cluster())
            : new FaultAtlas(plan.configuration().voters().size());
    for (long id = 1; id <= plan.machines(); id++) {
      machines.add(new Machine(this, id));
    }
  }

  /** Lets things happen until a time. */
  public void runUntil(long nanos) {
    while (!schedule.isEmpty() && schedule.nextNanos() <= nanos) {
      step();
    }
    nowNanos = Math.max(nowNanos, nanos);
  }

  /** When the next thing happens, or {@link Long#MAX_VALUE} if nothing will. */
  public long nextNanos() {
    return schedule.isEmpty() ? Long.MAX_VALUE : schedule.nextNanos();
  }

  /** Lets the next thing happen. */
  public void step() {
    long next = schedule.nextNanos();
    Runnable action = schedule.take();
    eventsAtOnce = next == nowNanos ? eventsAtOnce + 1 : 0;
    nowNanos = next;
    events++;
    action.run();
    if (broken != null) {
      throw broken;
    }
    if (eventsAtOnce > EVENTS_AT_ONCE_MAX) {
      throw new BrokenProperty(
          "time goes on", "something is turned again and again at " + nowNanos);
    }
  }

  /** Calls back with each process before its first turn. */
  public void onStart(Consumer<Incarnation> listener) {
    startListener = listener;
  }

  /**
   * Has each process apply commands to another state machine than its store.
   *
   * @param newProgram makes it around the store, which it must keep up to date
   */
  public void program(Function<Store, StateMachine> newProgram) {
    program = newProgram;
  }

  /** Makes the state machine of a process around its store. */
  public Function<Store, StateMachine> program() {
    return program;
  }

  /** A process is about to take its first turn. */
  public void starts(Incarnation process) {
    observer.started(process);
    startListener.accept(process);
  }

  /** Remembers the first property that does not hold, where an exception would not come through. */
  public void guard(Runnable check) {
    try {
      check.run();
    } catch (BrokenProperty found) {
      if (broken == null) {
        broken = found;
      }
    }
  }

  /** Has something happen at a time. */
  public void at(long nanos, Runnable action) {
    schedule.at(Math.max(nanos, nowNanos), action);
  }

  /** A rare event happened. */
  public void mark(String what) {
    marks.add(what);
  }

  /** How often rare events happened so far. */
  public MarkCounts marks() {
    return marks;
  }

  /** Prints an event, if the run has a reader. */
  public void trace(long member, String line) {
    if (trace != null) {
      trace.accept(
          nowNanos / 1_000
              + " us"
              + (member == 0 ? " " : " member " + MemberId.text(member) + " ")
              + line);
    }
  }

  /** Prints a turn of a member's core, if the run has a reader. */
  public void trace(long member, List<Event> events, List<Effect> effects) {
    if (trace != null) {
      events.forEach(event -> trace(member, "  " + Trace.line(event)));
      effects.forEach(effect -> trace(member, "    " + Trace.line(effect)));
    }
  }

  /** Whether clients are silent for a while. */
  public boolean isLull() {
    return QuiescentCore.isLull(plan, nowNanos);
  }

  Observer observer() {
    return observer;
  }

  /** Returns the first violation that {@link #guard} has caught, or null. */
  public @Nullable BrokenProperty violation() {
    return broken;
  }

  /** Returns the number of events so far. */
  public long events() {
    return events;
  }

  public Plan plan() {
    return plan;
  }

  public long nowNanos() {
    return nowNanos;
  }

  public Digest digest() {
    return digest;
  }

  public InvariantChecker checker() {
    return checker;
  }

  public FaultAtlas atlas() {
    return atlas;
  }

  public StateCorruption corruption() {
    return corruption;
  }

  public SimNetwork network() {
    return network;
  }

  public List<Machine> machines() {
    return machines;
  }

  /** The machine of a leader, if one leads, or thinks so. */
  public @Nullable Machine leading() {
    for (Machine machine : machines) {
      if (machine.leads()) {
        return machine;
      }
    }
    return null;
  }

  /** The process of a leader, as {@link #leading}. */
  public @Nullable Incarnation leader() {
    Machine machine = leading();
    return machine == null ? null : machine.process();
  }

  /** The machine on which a member runs, or ran before it lost its data. */
  public Machine machine(long member) {
    return machines.get((int) MemberId.number(member) - 1);
  }

  public int size() {
    return machines.size();
  }

  public Plan.Disk diskBehaviour() {
    return diskBehaviour;
  }

  /** From now on disks are as fast as they usually are. */
  public void calmDisks() {
    diskBehaviour = new Plan.Disk(diskBehaviour.syncNanos(), 0, 0, diskBehaviour.journaled());
  }
}
