package dev.balsa.node.agents;

import dev.balsa.log.AsyncLogger;
import dev.balsa.log.Daemons;
import dev.balsa.node.NanoClock;

/**
 * A thread dedicated to one agent. When idle, it sleeps until the agent's deadline or until it is
 * woken.
 */
final class DedicatedThread implements AgentRunner {
  private static final System.Logger LOGGER = AsyncLogger.of(DedicatedThread.class);

  private final Thread thread;
  private final Agent agent;
  private final Lifecycle lifecycle;
  private final NanoClock clock;
  private final Parker parker = new Parker();

  DedicatedThread(String name, Agent agent, Lifecycle lifecycle, NanoClock clock) {
    this.agent = agent;
    this.lifecycle = lifecycle;
    this.clock = clock;
    this.thread = Daemons.forCaller(name).newThread(this::run);
  }

  @Override
  public void start() {
    thread.start();
  }

  @Override
  public void wake() {
    parker.wake();
  }

  @Override
  public boolean isCurrent() {
    return Thread.currentThread().equals(thread);
  }

  @Override
  public String describeLocation() {
    return AgentRunner.describeLocation(thread);
  }

  @Override
  public boolean isAlive() {
    return thread.isAlive();
  }

  private void run() {
    try {
      while (lifecycle.isRunning()) {
        turn();
      }
    } finally {
      agent.close();
    }
  }

  private void turn() {
    // Dependent actions of a future may interrupt this thread. An interrupt would close the file
    // being read and prevent parking.
    if (Thread.interrupted()) {
      LOGGER.log(System.Logger.Level.DEBUG, "ignored an interrupt of {0}", thread.getName());
    }
    if (agent.doWork() > 0) {
      return;
    }
    parker.announce();
    try {
      if (agent.doWork() == 0 && lifecycle.isRunning()) {
        long waitNanos = agent.deadlineNanos() - clock.nanos();
        if (waitNanos > 0) {
          parker.park(waitNanos);
        }
      }
    } finally {
      parker.revoke();
    }
  }
}
