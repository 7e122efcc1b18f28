package dev.balsa.node.agents;

import dev.balsa.log.Daemons;
import dev.balsa.node.NanoClock;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs each agent of a node on a dedicated thread. Other threads may also run the core; see {@link
 * InlineRunner}.
 */
public final class DedicatedThreads implements Scheduler {
  private static final int KEEP_ALIVE_MILLIS = 1_000;

  private final String prefix;
  private final NanoClock clock = NanoClock.system();
  private final Executor snapshotWriter;

  public DedicatedThreads(long member) {
    this.prefix = "balsa-" + member + "-";
    this.snapshotWriter = snapshotWriter(prefix + "snapshot-writer");
  }

  /** Returns an executor with a single daemon thread that exits when idle. */
  public static Executor snapshotWriter(String name) {
    ThreadPoolExecutor executor =
        new ThreadPoolExecutor(
            1,
            1,
            KEEP_ALIVE_MILLIS,
            TimeUnit.MILLISECONDS,
            new LinkedBlockingQueue<>(),
            Daemons.forCaller(name));
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }

  @Override
  public NanoClock clock() {
    return clock;
  }

  @Override
  public AgentRunner runner(Duty duty, Agent agent, Lifecycle lifecycle) {
    String name = prefix + duty.threadSuffix();
    return duty == Duty.CONSENSUS
        ? new InlineRunner(name, agent, lifecycle, clock)
        : new DedicatedThread(name, agent, lifecycle, clock);
  }

  @Override
  public Executor snapshotWriter() {
    return snapshotWriter;
  }
}
