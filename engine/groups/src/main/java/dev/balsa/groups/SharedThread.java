package dev.balsa.groups;

import dev.balsa.log.AsyncLogger;
import dev.balsa.node.NanoClock;
import dev.balsa.node.turns.Agent;
import dev.balsa.node.turns.AgentRunner;
import dev.balsa.node.turns.Lifecycle;
import dev.balsa.node.turns.Parker;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A thread that runs the agents of many nodes. An agent runs only when it is woken or its deadline
 * expires, so idle agents use no CPU.
 */
final class SharedThread {
  /*
   * An agent runs for one of two reasons. A woken agent is queued once, no matter how often it is
   * woken. Each agent also has one timer in a heap. A heartbeat postpones a follower's deadline but
   * leaves its timer in place; the deadline is rechecked when the timer fires. The heap therefore
   * changes about once per election timeout rather than on every heartbeat. Only an earlier
   * deadline needs a new timer; the old one is identified by its time and ignored.
   *
   * Deadlines are rounded up to a fixed granularity, so that timers fire together, messages are
   * sent in one write, and the number of wake-ups is independent of the number of agents.
   *
   * An agent that did work is requeued behind all others, so it cannot delay them for more than one
   * turn. An exception from an agent fails only that agent's node.
   */
  private static final System.Logger LOGGER = AsyncLogger.of(SharedThread.class);

  /** The maximum number of turns between two timer checks. */
  private static final int TURNS_MAX = 256;

  private final Thread thread;
  private final NanoClock clock;
  private final long gridNanos;
  private final Parker parker = new Parker();
  private final ConcurrentLinkedQueue<Runner> ready = new ConcurrentLinkedQueue<>();
  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(Comparator.comparingLong(Timer::nanos));
  private final AtomicInteger agents = new AtomicInteger();
  private volatile boolean closing;

  private record Timer(long nanos, Runner runner) {}

  /**
   * Creates a thread.
   *
   * @param clock the clock of the agents' deadlines
   * @param gridNanos deadlines are rounded up to multiples of this
   */
  SharedThread(String name, NanoClock clock, long gridNanos) {
    this.clock = clock;
    this.gridNanos = gridNanos;
    this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  /** Stops the thread once its last agent has closed. Does not block. */
  void close() {
    closing = true;
    parker.wake();
  }

  /** Waits up to the given time for the thread to exit, and returns whether it did. */
  boolean join(long nanos) {
    boolean interrupted = false;
    long startNanos = System.nanoTime();
    try {
      while (thread.isAlive()) {
        long leftMillis = (nanos - (System.nanoTime() - startNanos)) / 1_000_000L;
        if (leftMillis <= 0) {
          return false;
        }
        try {
          thread.join(leftMillis);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      return true;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  boolean isCurrent() {
    return Thread.currentThread().equals(thread);
  }

  int agents() {
    return agents.get();
  }

  Runner runner(Agent agent, Lifecycle lifecycle) {
    agents.incrementAndGet();
    return new Runner(agent, lifecycle);
  }

  private void run() {
    while (true) {
      if (runExpired(clock.nanos()) + runReady() > 0) {
        continue;
      }
      parker.announce();
      try {
        if (ready.isEmpty()) {
          if (closing && agents.get() == 0) {
            return;
          }
          Timer next = timers.peek();
          long waitNanos = next == null ? Long.MAX_VALUE : next.nanos() - clock.nanos();
          if (waitNanos > 0) {
            parker.park(waitNanos);
          }
        }
      } finally {
        parker.revoke();
      }
    }
  }

  private int runExpired(long nowNanos) {
    int due = 0;
    for (Timer timer = timers.peek();
        timer != null && timer.nanos() <= nowNanos;
        timer = timers.peek()) {
      timers.remove();
      due += timer.runner().alarm(timer.nanos(), nowNanos) ? 1 : 0;
    }
    return due;
  }

  private int runReady() {
    int turned = 0;
    while (turned < TURNS_MAX) {
      Runner next = ready.poll();
      if (next == null) {
        break;
      }
      next.turn();
      turned++;
    }
    return turned;
  }

  /** Runs one agent on this thread. */
  final class Runner implements AgentRunner {
    private final Agent agent;
    private final Lifecycle lifecycle;
    private final AtomicBoolean queued = new AtomicBoolean();
    private volatile boolean closed;

    /** The expiry time of the current timer. */
    private long alarmNanos = Long.MAX_VALUE;

    private Runner(Agent agent, Lifecycle lifecycle) {
      this.agent = agent;
      this.lifecycle = lifecycle;
    }

    @Override
    public void start() {
      wake();
    }

    @Override
    public boolean isCurrent() {
      return SharedThread.this.isCurrent();
    }

    @Override
    public boolean isAlive() {
      return !closed;
    }

    @Override
    public String describeLocation() {
      return AgentRunner.describeLocation(thread);
    }

    /** An idle agent may have no timer, so wake it to recheck its deadline. */
    @Override
    public void deadlineChanged() {
      wake();
    }

    @Override
    public void wake() {
      if (!queued.get() && queued.compareAndSet(false, true)) {
        ready.add(this);
        parker.wake();
      }
    }

    private boolean alarm(long nanos, long nowNanos) {
      if (nanos != alarmNanos || closed) {
        return false;
      }
      alarmNanos = Long.MAX_VALUE;
      if (lifecycle.isRunning() && agent.idleDeadlineNanos() > nowNanos) {
        arm();
        return false;
      }
      turn();
      return true;
    }

    private void turn() {
      // Clear the flag first: events that arrive from now on may need another turn.
      queued.set(false);
      if (closed) {
        return;
      }
      // Callbacks that clients attach to a future may interrupt this thread; see DedicatedThread.
      if (Thread.interrupted()) {
        LOGGER.log(System.Logger.Level.DEBUG, "ignored an interrupt of {0}", thread.getName());
      }
      try {
        if (!lifecycle.isRunning()) {
          end();
        } else if (agent.doWork() > 0) {
          wake();
        } else {
          arm();
        }
      } catch (Throwable thrown) {
        lifecycle.fail(thrown);
        wake();
      }
    }

    private void arm() {
      long deadline = agent.idleDeadlineNanos();
      if (deadline > Long.MAX_VALUE - gridNanos) {
        return;
      }
      long nanos = Math.ceilDiv(deadline, gridNanos) * gridNanos;
      if (nanos < alarmNanos) {
        alarmNanos = nanos;
        timers.add(new Timer(nanos, this));
      }
    }

    private void end() {
      closed = true;
      try {
        agent.close();
      } catch (Throwable thrown) {
        LOGGER.log(
            System.Logger.Level.ERROR, "failed to close an agent on " + thread.getName(), thrown);
      } finally {
        agents.decrementAndGet();
      }
    }
  }
}
