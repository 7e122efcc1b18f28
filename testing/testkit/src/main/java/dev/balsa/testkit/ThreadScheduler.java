package dev.balsa.testkit;

import dev.balsa.simulator.machine.Incarnation;
import dev.balsa.simulator.machine.SimMachine;
import dev.balsa.simulator.machine.World;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs the threads of the application under test one at a time. Simulated time advances while all
 * of them are blocked in Balsa calls. Thread-safe.
 */
final class ThreadScheduler {
  /*
   * The current thread runs until it blocks in a call. It then steps the simulation itself until
   * some thread becomes runnable, and yields to that thread. A single thread therefore never
   * switches, and the simulation determines the order of threads. The application may also start
   * its own threads. Such a thread is scheduled once the current thread blocks outside Balsa,
   * usually to wait for it. Only in that case does the order depend on real time.
   */

  /** The wait limit; a longer wait indicates a hung test. */
  static final long WAIT_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

  private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  /** The number of consecutive observations after which a thread is considered blocked. */
  private static final int POLLS = 10;

  /** Unwinds a thread whose member was killed or whose test has finished. */
  static final class Ended extends Error {
    private static final long serialVersionUID = 1;

    Ended() {
      super("the member has stopped", null, false, false);
    }
  }

  /** The member that owns the current thread, or null for test threads. */
  private static final ThreadLocal<@Nullable SimulatedProcess> OWNER = new ThreadLocal<>();

  private final World world;
  private final SplittableRandom ids = new SplittableRandom(1);

  private final ArrayDeque<ApplicationThread> ready = new ArrayDeque<>();
  private final Set<ApplicationThread> waiting = new LinkedHashSet<>();
  private final Set<Thread> exited = Collections.newSetFromMap(new WeakHashMap<>());
  private @Nullable Thread current = Thread.currentThread();
  private volatile boolean isInside;
  private volatile boolean isOver;

  /** A failure of the simulation on a member's thread, which the test has not seen yet. */
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  /** Creates a scheduler whose current thread is the caller. */
  ThreadScheduler(World world) {
    this.world = world;
  }

  /**
   * Waits for a future while other threads run.
   *
   * @param nanos the timeout, in simulated time
   * @return whether the future has completed
   */
  boolean await(@Nullable SimulatedProcess member, CompletableFuture<?> future, long nanos)
      throws InterruptedException {
    enter();
    if (future.isDone()) {
      return true;
    }
    boolean isOwn = isOwn();
    if (member != null) {
      member.checkAlive(isOwn);
    }
    ApplicationThread applicationThread = ApplicationThread.current(member);
    boolean isLimited = nanos < WAIT_NANOS_MAX;
    long untilNanos = world.nowNanos() + Math.clamp(nanos, 0, WAIT_NANOS_MAX);
    synchronized (this) {
      waiting.add(applicationThread);
    }
    isInside = true;
    try {
      var unused = future.whenComplete((result, thrown) -> wake(applicationThread));
      if (isLimited || !isOwn) {
        world.at(untilNanos, () -> wake(applicationThread));
      }
      stepUntilScheduled(applicationThread);
    } finally {
      isInside = false;
      synchronized (this) {
        waiting.remove(applicationThread);
      }
    }
    if (isOver) {
      throwFailure();
      throw new Ended();
    }
    if (member != null) {
      member.checkAlive(isOwn);
    }
    if (applicationThread.isInterrupted) {
      if (!future.isDone()) {
        throw new InterruptedException();
      }
      Thread.currentThread().interrupt();
    }
    if (!future.isDone() && !isLimited) {
      throw new AssertionError("a thread has been blocked for one hour of simulated time");
    }
    return future.isDone();
  }

  /**
   * Interrupts a thread at a deterministic point. After {@link Thread#interrupt}, a waiting thread
   * would become runnable only when the operating system schedules it.
   */
  void interrupt(Thread thread) {
    ApplicationThread found;
    synchronized (this) {
      found = waiting.stream().filter(each -> each.thread().equals(thread)).findAny().orElse(null);
    }
    if (found == null) {
      thread.interrupt();
    } else {
      found.isInterrupted = true;
      wake(found);
    }
  }

  /**
   * Returns whether a thread has finished its task. It may still be alive, because it steps the
   * simulation until another thread can run.
   */
  synchronized boolean hasEnded(Thread thread) {
    return exited.contains(thread) || !thread.isAlive();
  }

  /** Returns whether the calling thread belongs to a member rather than to the test. */
  static boolean isOwn() {
    return OWNER.get() != null;
  }

  /** Returns the next ID of a deterministic sequence. */
  synchronized long randomId() {
    return ids.nextLong(1, Long.MAX_VALUE);
  }

  long nowNanos() {
    return world.nowNanos();
  }

  /** Schedules a task in simulated time; the task must not block. */
  void later(long nanos, Runnable task) {
    world.at(
        world.nowNanos() + nanos,
        () -> {
          task.run();
          wakeNodes();
        });
  }

  /** Blocks until the calling thread is the current thread. */
  private void enter() {
    Thread thread = Thread.currentThread();
    for (int looks = 0; ; ) {
      synchronized (this) {
        if (isOver) {
          throwFailure();
          throw new Ended();
        }
        if (current == null || current.equals(thread)) {
          current = thread;
          return;
        }
        looks = isInside || !isWaiting(current) ? 0 : looks + 1;
        if (looks >= POLLS) {
          current = thread;
          return;
        }
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private static boolean isWaiting(Thread thread) {
    return switch (thread.getState()) {
      case WAITING, TIMED_WAITING, BLOCKED, TERMINATED -> true;
      case NEW, RUNNABLE -> false;
    };
  }

  /** Starts a thread, which is scheduled after the threads that are already runnable. */
  Thread start(SimulatedProcess member, String name, Runnable task) {
    ApplicationThread made = new ApplicationThread(member);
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

  private void run(ApplicationThread me, Runnable task) {
    awaitTurn(me);
    OWNER.set(me.member);
    try {
      if (!isOver) {
        task.run();
      }
    } catch (Ended e) {
      // Exit silently, as if the process had been killed.
    } finally {
      synchronized (this) {
        exited.add(Thread.currentThread());
      }
      leave();
    }
  }

  /** Schedules another thread when the current one exits. */
  private void leave() {
    isInside = true;
    wakeNodes();
    while (!isOver) {
      synchronized (this) {
        ApplicationThread next = ready.poll();
        if (next != null || waiting.isEmpty()) {
          giveTurn(next);
          return;
        }
      }
      try {
        step();
      } catch (Ended failed) {
        return;
      }
    }
  }

  /** Steps the simulation until the given thread is scheduled; other threads may run first. */
  private void stepUntilScheduled(ApplicationThread me) throws InterruptedException {
    wakeNodes();
    while (true) {
      synchronized (this) {
        ApplicationThread next = ready.poll();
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

  /** Cancels a thread's wait, so that the awaited event cannot schedule it later. */
  private synchronized void leaveQueue(ApplicationThread thread) {
    if (!thread.wake()) {
      ready.remove(thread);
    }
  }

  private void giveTurn(@Nullable ApplicationThread next) {
    isInside = false;
    current = next == null ? null : next.thread();
    if (next != null) {
      next.giveTurn();
    }
  }

  /** Blocks until the thread is scheduled, and returns whether it was interrupted. */
  private boolean awaitTurn(ApplicationThread me) {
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

  /** Any thread may be stepping when a check fails, but only the test's threads can report it. */
  private void step() {
    try {
      if (world.nextNanos() == Long.MAX_VALUE) {
        throw new AssertionError(
            "all threads are blocked and no event is scheduled; check that a member is running");
      }
      world.step();
    } catch (RuntimeException | AssertionError e) {
      if (!isOwn()) {
        throw e;
      }
      failure.set(e);
      end();
      throw new Ended();
    }
  }

  /** Throws the failure that ended the simulation, once, on a thread of the test. */
  void throwFailure() {
    Throwable thrown = isOwn() ? null : failure.getAndSet(null);
    if (thrown != null) {
      throw new AssertionError(thrown.getMessage(), thrown);
    }
  }

  /** Wakes the nodes, because application threads may have submitted requests. */
  private void wakeNodes() {
    for (SimMachine machine : world.machines()) {
      Incarnation process = machine.process();
      if (process != null) {
        process.requestSubmitted();
      }
    }
  }

  /** Makes a thread runnable, as soon as its member is not paused. */
  private void wake(ApplicationThread thread) {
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

  /** Wakes the threads blocked on a killed member, so that their calls fail. */
  void ended(SimulatedProcess member) {
    List<ApplicationThread> ended;
    synchronized (this) {
      ended = waiting.stream().filter(each -> member.equals(each.member)).toList();
    }
    ended.forEach(this::wake);
  }

  /** Terminates all waiting threads. */
  void end() {
    Set<ApplicationThread> left;
    synchronized (this) {
      isOver = true;
      left = new HashSet<>(waiting);
      left.addAll(ready);
    }
    left.forEach(ApplicationThread::giveTurn);
  }
}
