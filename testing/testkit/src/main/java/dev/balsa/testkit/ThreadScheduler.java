package dev.balsa.testkit;

import dev.balsa.simulator.machine.Incarnation;
import dev.balsa.simulator.machine.Machine;
import dev.balsa.simulator.machine.World;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Lets the threads of a tested program run one at a time. While all of them wait in calls of Balsa,
 * simulated time goes on. Safe for use by many threads.
 */
final class ThreadScheduler {
  /*
   * The thread that has the turn runs until it has to wait in a call. Then it plays the simulation
   * itself, event by event, until some thread need not wait any longer, and gives that one the turn.
   * So a lone thread never hands over, and the order of the threads follows from the simulation.
   *
   * A program may also start threads by itself. Such a thread gets the turn once the thread that has
   * it waits for something outside of Balsa: for this one, as a rule. Only there does the order
   * depend on real time.
   */

  /** No test waits for so long on purpose. */
  static final long WAIT_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

  private static final long LOOK_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  /** A thread that is seen waiting so many times in a row does wait. */
  private static final int LOOKS = 10;

  /** Ends a thread of a member that was killed, or of a test that is over. */
  static final class Ended extends Error {
    private static final long serialVersionUID = 1;

    Ended() {
      super("the member has ended", null, false, false);
    }
  }

  /** The member whose process a thread belongs to; none for threads of the test. */
  private static final ThreadLocal<@Nullable SimulatedMember> OWNER = new ThreadLocal<>();

  private final World world;
  private final SplittableRandom ids = new SplittableRandom(1);

  private final ArrayDeque<ProgramThread> ready = new ArrayDeque<>();
  private final Set<ProgramThread> waiting = new LinkedHashSet<>();
  private @Nullable Thread current = Thread.currentThread();
  private volatile boolean isInside;
  private volatile boolean isOver;

  /** The calling thread has the turn. */
  ThreadScheduler(World world) {
    this.world = world;
  }

  /**
   * Waits until a future has ended, while others run.
   *
   * @param nanos how long at most, in simulated time
   * @return whether it has ended
   */
  boolean await(@Nullable SimulatedMember member, CompletableFuture<?> future, long nanos)
      throws InterruptedException {
    enter();
    if (future.isDone()) {
      return true;
    }
    boolean isOwn = isOwn();
    if (member != null) {
      member.checkAlive(isOwn);
    }
    ProgramThread me = ProgramThread.current(member);
    boolean isLimited = nanos < WAIT_NANOS_MAX;
    long untilNanos = world.nowNanos() + Math.clamp(nanos, 0, WAIT_NANOS_MAX);
    synchronized (this) {
      waiting.add(me);
    }
    isInside = true;
    try {
      var unused = future.whenComplete((result, failure) -> wake(me));
      if (isLimited || !isOwn) {
        world.at(untilNanos, () -> wake(me));
      }
      play(me);
    } finally {
      isInside = false;
      synchronized (this) {
        waiting.remove(me);
      }
    }
    if (isOver) {
      throw new Ended();
    }
    if (member != null) {
      member.checkAlive(isOwn);
    }
    if (!future.isDone() && !isLimited) {
      throw new AssertionError("a thread has waited for an hour of simulated time");
    }
    return future.isDone();
  }

  /** Whether the calling thread belongs to a member, and not to the test. */
  static boolean isOwn() {
    return OWNER.get() != null;
  }

  /** The next of a sequence that is the same in each run. */
  synchronized long randomId() {
    return ids.nextLong(1, Long.MAX_VALUE);
  }

  /** The simulated time. */
  long nowNanos() {
    return world.nowNanos();
  }

  /** Runs a task later in simulated time; it must not wait. */
  void later(long nanos, Runnable task) {
    world.at(
        world.nowNanos() + nanos,
        () -> {
          task.run();
          tellNodes();
        });
  }

  /** Gets the turn for a thread that calls, unless it has it. */
  private void enter() {
    Thread me = Thread.currentThread();
    for (int looks = 0; ; ) {
      synchronized (this) {
        if (isOver) {
          throw new Ended();
        }
        if (current == null || current.equals(me)) {
          current = me;
          return;
        }
        looks = isInside || !isWaiting(current) ? 0 : looks + 1;
        if (looks >= LOOKS) {
          current = me;
          return;
        }
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }

  private static boolean isWaiting(Thread thread) {
    return switch (thread.getState()) {
      case WAITING, TIMED_WAITING, BLOCKED, TERMINATED -> true;
      case NEW, RUNNABLE -> false;
    };
  }

  /** Starts a thread, which gets its turn after those that are ready now. */
  Thread start(SimulatedMember member, String name, Runnable task) {
    ProgramThread made = new ProgramThread(member);
    Thread thread = Thread.ofVirtual().name(name).unstarted(() -> run(made, task));
    made.of(thread);
    synchronized (this) {
      if (!isOver) {
        made.wake();
        ready.add(made);
        thread.start();
      }
    }
    return thread;
  }

  private void run(ProgramThread me, Runnable task) {
    awaitTurn(me);
    OWNER.set(me.member);
    try {
      if (!isOver) {
        task.run();
      }
    } catch (Ended ended) {
      // As if its process had ended.
    } finally {
      leave();
    }
  }

  /** A thread ends, and another one gets the turn. */
  private void leave() {
    isInside = true;
    tellNodes();
    while (!isOver) {
      synchronized (this) {
        ProgramThread next = ready.poll();
        if (next != null || waiting.isEmpty()) {
          giveTurn(next);
          return;
        }
      }
      step();
    }
  }

  /** Plays the simulation until a thread may go on, which others may do before it. */
  private void play(ProgramThread me) throws InterruptedException {
    tellNodes();
    while (true) {
      synchronized (this) {
        ProgramThread next = ready.poll();
        if (next == me) {
          return;
        }
        if (next != null) {
          giveTurn(next);
          break;
        }
      }
      if (Thread.interrupted()) {
        leaveQueue(me);
        throw new InterruptedException();
      }
      step();
    }
    if (awaitTurn(me)) {
      throw new InterruptedException();
    }
  }

  /** A thread waits no longer, so what it waited for must not give it the turn later. */
  private synchronized void leaveQueue(ProgramThread thread) {
    if (!thread.wake()) {
      ready.remove(thread);
    }
  }

  private void giveTurn(@Nullable ProgramThread next) {
    isInside = false;
    current = next == null ? null : next.thread();
    if (next != null) {
      next.giveTurn();
    }
  }

  /** Waits for the turn; returns whether the thread was interrupted. */
  private boolean awaitTurn(ProgramThread me) {
    boolean isInterrupted = false;
    while (!me.hasTurn()) {
      LockSupport.park(this);
      if (Thread.interrupted()) {
        isInterrupted = true;
        wake(me);
      }
    }
    return isInterrupted;
  }

  private void step() {
    if (world.nextNanos() == Long.MAX_VALUE) {
      throw new AssertionError("every thread waits and nothing can happen: is a member running?");
    }
    world.step();
  }

  /** Threads that ran may have asked their nodes for something. */
  private void tellNodes() {
    for (Machine machine : world.machines()) {
      Incarnation process = machine.process();
      if (process != null) {
        process.asked();
      }
    }
  }

  /** A thread need not wait any longer. While its member is paused it does not go on. */
  private void wake(ProgramThread thread) {
    long goesOnNanos = thread.member == null ? 0 : thread.member.pausedUntilNanos();
    if (goesOnNanos > world.nowNanos() && !isOver) {
      world.at(goesOnNanos, () -> wake(thread));
      return;
    }
    synchronized (this) {
      if (thread.wake()) {
        ready.add(thread);
      }
    }
  }

  /** The calls of a member that was killed end, and so do its threads. */
  void ended(SimulatedMember member) {
    List<ProgramThread> ended;
    synchronized (this) {
      ended = waiting.stream().filter(each -> each.member == member).toList();
    }
    ended.forEach(this::wake);
  }

  /** Ends all threads that wait. */
  void end() {
    Set<ProgramThread> left;
    synchronized (this) {
      isOver = true;
      left = new HashSet<>(waiting);
      left.addAll(ready);
    }
    left.forEach(ProgramThread::giveTurn);
  }
}
