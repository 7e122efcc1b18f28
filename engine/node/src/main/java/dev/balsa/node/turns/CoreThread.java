package dev.balsa.node.turns;

import dev.balsa.log.AsyncLogger;
import dev.balsa.node.NanoClock;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Turns the core of a node on the thread that brings the mail, so that no other thread must wake up
 * for it. The node's own consensus thread keeps the deadlines and takes over when there is more
 * work.
 */
final class CoreThread implements AgentRunner {
  /*
   * A visitor is a thread that brings mail and turns the core for it. Arrivals lets one thread
   * inside at a time. A visitor does two rounds and then passes the core to the own thread; for
   * Arrivals this still counts as the same thread inside.
   *
   * The own thread sleeps until the deadline after the last turn. If a visitor leaves an earlier
   * deadline, it wakes the own thread.
   *
   * Some threads may not turn the core and only wake the own thread. A virtual thread may lose its
   * carrier in the middle of a turn, and heartbeats would stop until it is back. With little stack
   * left the core would fail in the middle of a turn, and the node with it.
   */
  private static final System.Logger LOGGER = AsyncLogger.of(CoreThread.class);

  private static final int VISITOR_ROUNDS_MAX = 2;
  private static final int ALL_ROUNDS = Integer.MAX_VALUE;

  /** Small stack frames that a turn needs, with a large margin. */
  private static final int FRAMES_NEEDED = 1_000;

  private static final long AWAKE = Long.MIN_VALUE;

  /** Pause between two checks of a core whose deadline has passed while another thread turns it. */
  private static final long PAUSE_NANOS = 100_000;

  private final Thread thread;
  private final Agent core;
  private final Lifecycle lifecycle;
  private final NanoClock clock;
  private final Parker parker = new Parker();

  /** The own thread is inside first, so there is no visitor before the start. */
  private final Arrivals arrivals = new Arrivals(true);

  /** Whether a visitor has passed the core to the own thread. */
  private volatile boolean given = true;

  /** Whether a thread that may not turn the core has brought mail. */
  private volatile boolean wanted;

  private volatile @Nullable Thread inside;
  private volatile long deadlineNanos = Long.MIN_VALUE;

  /** Time until which the own thread sleeps, or {@link #AWAKE}. */
  private volatile long sleepsUntilNanos = AWAKE;

  CoreThread(String name, Agent core, Lifecycle lifecycle, NanoClock clock) {
    this.core = core;
    this.lifecycle = lifecycle;
    this.clock = clock;
    this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
  }

  @Override
  public void start() {
    thread.start();
  }

  @Override
  public void wake() {
    if (arrivals.join()) {
      return;
    }
    if (!mayVisit()) {
      wanted = true;
      parker.wake();
    } else if (arrivals.enter()) {
      turn(VISITOR_ROUNDS_MAX);
    }
  }

  private static boolean mayVisit() {
    if (Thread.currentThread().isVirtual()) {
      return false;
    }
    try {
      return useStack(FRAMES_NEEDED) >= 0;
    } catch (StackOverflowError tooDeep) {
      return false;
    }
  }

  private static int useStack(int frames) {
    return frames == 0 ? 0 : 1 + useStack(frames - 1);
  }

  /** Turns the core until no more mail arrives. The caller must be inside. */
  private void turn(int roundsMax) {
    try {
      for (int round = 0; round < roundsMax; round++) {
        inside = Thread.currentThread();
        int seen = arrivals.seen();
        core.doWork();
        long nextNanos = core.deadlineNanos();
        deadlineNanos = nextNanos;
        if (lifecycle.isRunning() && (core.hasMail() || nextNanos <= clock.nanos())) {
          continue;
        }
        inside = null;
        if (arrivals.leave(seen)) {
          if (nextNanos < sleepsUntilNanos || !lifecycle.isRunning()) {
            parker.wake();
          }
          return;
        }
      }
    } catch (Throwable thrown) {
      // The agent catches exceptions of its turns. Any other must not reach the visitor.
      lifecycle.fail(thrown);
    }
    inside = null;
    given = true;
    parker.wake();
  }

  private void run() {
    try {
      while (lifecycle.isRunning()) {
        // Functions that programs chain to a future may interrupt this thread. An interrupted
        // thread cannot sleep.
        if (Thread.interrupted()) {
          LOGGER.log(System.Logger.Level.DEBUG, "an interrupt of {0} was ignored", thread);
        }
        if (takesCore()) {
          turn(ALL_ROUNDS);
        } else {
          sleep();
        }
      }
    } finally {
      while (!given && !arrivals.enter()) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
      core.close();
    }
  }

  /** Whether the own thread has work and is inside now. */
  private boolean takesCore() {
    if (given) {
      given = false;
      return true;
    }
    if (!wanted && clock.nanos() < deadlineNanos) {
      return false;
    }
    wanted = false;
    return arrivals.enter();
  }

  private void sleep() {
    parker.announce();
    try {
      // A visitor that leaves after this line sees until when this thread sleeps. The next check
      // sees earlier deadlines.
      long untilNanos = deadlineNanos;
      sleepsUntilNanos = untilNanos;
      if (given || wanted || deadlineNanos != untilNanos || !lifecycle.isRunning()) {
        return;
      }
      long waitNanos = untilNanos - clock.nanos();
      if (waitNanos > 0) {
        parker.park(waitNanos);
      } else if (arrivals.seen() != 0) {
        // The thread inside will handle the deadline in its next round.
        parker.park(PAUSE_NANOS);
      }
    } finally {
      sleepsUntilNanos = AWAKE;
      parker.revoke();
    }
  }

  @Override
  public boolean isCurrent() {
    Thread caller = Thread.currentThread();
    return caller.equals(thread) || caller.equals(inside);
  }

  @Override
  public boolean isAlive() {
    return thread.isAlive();
  }

  @Override
  public String whereabouts() {
    Thread visitor = inside;
    return AgentRunner.whereabouts(visitor == null ? thread : visitor);
  }
}
