package dev.balsa.simulator;

import dev.balsa.core.Effect;
import dev.balsa.core.Event;
import dev.balsa.core.Trace;
import dev.balsa.kv.Store;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.StateMachine;
import dev.balsa.simulator.clients.Clients;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.faults.FaultAtlas;
import dev.balsa.simulator.faults.MemberChanges;
import dev.balsa.simulator.faults.Nemesis;
import dev.balsa.simulator.faults.Transfers;
import dev.balsa.simulator.history.Linearizability;
import dev.balsa.simulator.history.Register;
import dev.balsa.simulator.history.Verdict;
import dev.balsa.simulator.invariants.BrokenProperty;
import dev.balsa.simulator.invariants.InvariantChecker;
import dev.balsa.simulator.machine.Incarnation;
import dev.balsa.simulator.machine.Machine;
import dev.balsa.simulator.machine.QuiescentCore;
import dev.balsa.simulator.machine.SimNetwork;
import dev.balsa.simulator.machine.StateCorruption;
import dev.balsa.simulator.store.StoreClients;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** One run of a whole cluster, in one thread, from one seed. */
public final class World {
  /*
   * First faults happen (safety phase), then a majority is healed and has to recover (LivenessPhase,
   * liveness phase), then the operations of clients are checked. Everything happens in the
   * schedule's order, and all chance comes from the seed, so the same plan gives the same run.
   */

  /** More events than this at one moment mean an endless loop. */
  private static final int EVENTS_AT_ONCE_MAX = 200_000;

  /** Silences long reports of failures on purpose. Kept here, because loggers are held weakly. */
  private static final List<Logger> QUIET =
      List.of(Logger.getLogger("dev.balsa.node"), Logger.getLogger("dev.balsa.log"));

  static {
    QUIET.forEach(each -> each.setLevel(Level.OFF));
  }

  /** Steps that are enough for every history except those with dozens of unknown outcomes. */
  private static final long STEPS_MAX = 2_000_000;

  private final Plan plan;
  private final @Nullable Consumer<String> trace;
  private final Schedule schedule = new Schedule();
  private final Digest digest = new Digest();
  private final MarkCounts marks = new MarkCounts();
  private final InvariantChecker checker;
  private final SimNetwork network;
  private final Clients clients;
  private final StoreClients storeClients;
  private final StaleReads staleReads;
  private final Transfers transfers;
  private final MemberChanges changes;
  private final Nemesis nemesis;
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

  /**
   * A world that has not begun.
   *
   * @param trace where every turn is printed, or null
   */
  public World(Plan plan, @Nullable Consumer<String> trace) {
    SeededRandom random = new SeededRandom(plan.seed());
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
    this.clients = new Clients(this, random.fork("clients"));
    this.storeClients = new StoreClients(this, random.fork("store clients"));
    this.staleReads = new StaleReads(this, random.fork("stale reads"));
    this.transfers = new Transfers(this, random.fork("transfers"));
    this.changes = new MemberChanges(this, random.fork("member changes"));
    this.nemesis = new Nemesis(this, random.fork("nemesis"));
    this.atlas =
        plan.membership().rejoins()
            ? FaultAtlas.ofChanging(checker.cluster())
            : new FaultAtlas(plan.configuration().voters().size());
    for (long id = 1; id <= plan.machines(); id++) {
      machines.add(new Machine(this, id));
    }
  }

  /** Runs to the end, or to the first property that does not hold. */
  public Outcome run() {
    try {
      machines.forEach(Machine::start);
      clients.begin();
      storeClients.begin();
      staleReads.begin();
      transfers.begin();
      changes.begin();
      nemesis.begin();
      runUntil(plan.safetyNanos());
      nemesis.end();
      transfers.end();
      changes.end();
      new LivenessPhase(this).run();
      transfers.check();
      changes.check();
      machines.forEach(Machine::examine);
      judge();
    } catch (BrokenProperty found) {
      broken = broken == null ? found : broken;
    } catch (RuntimeException unexpected) {
      broken = new BrokenProperty("nothing throws", unexpected.toString());
      broken.initCause(unexpected);
    }
    return new Outcome(
        plan.seed(),
        broken,
        digest.value(),
        events,
        nowNanos,
        clients.answered(),
        machines.size(),
        marks);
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

  private void judge() {
    clients.end();
    Linearizability checker = new Linearizability(STEPS_MAX);
    if (checker.check(Register.EMPTY, clients.toldHistory()) instanceof Verdict.Linearizable) {
      return;
    }
    Verdict verdict = checker.check(Register.EMPTY, clients.history());
    switch (verdict) {
      case Verdict.Linearizable none -> {}
      case Verdict.NotLinearizable no ->
          throw new BrokenProperty(
              "the operations of clients are linearizable",
              no.key()
                  + " cannot be explained; stuck at "
                  + String.valueOf(clients.history().get(no.stuck()))
                      .replace(Register.ABSENT, "nothing"));
      case Verdict.OutOfSteps out ->
          throw new BrokenProperty(
              "the operations of clients can be judged",
              out.key() + " took " + out.steps() + " steps");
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
    storeClients.starts(process);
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
  MarkCounts marks() {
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

  public Nemesis nemesis() {
    return nemesis;
  }

  public SimNetwork network() {
    return network;
  }

  MemberChanges changes() {
    return changes;
  }

  public StaleReads staleReads() {
    return staleReads;
  }

  public StoreClients storeClients() {
    return storeClients;
  }

  public Clients clients() {
    return clients;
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
  void calmDisks() {
    diskBehaviour = new Plan.Disk(diskBehaviour.syncNanos(), 0, 0, diskBehaviour.journaled());
  }
}
