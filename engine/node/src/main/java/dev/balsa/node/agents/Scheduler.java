package dev.balsa.node.agents;

import dev.balsa.core.ConsensusCore;
import dev.balsa.core.Raft;
import dev.balsa.node.NanoClock;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs the agents of a node: on dedicated threads, or step by step in a simulator. One scheduler
 * serves one node.
 */
public interface Scheduler {
  /** Returns the node's clock. */
  NanoClock clock();

  /** Returns the applier's clock, which a simulator may advance within a turn. */
  default NanoClock applierClock() {
    return clock();
  }

  /**
   * Creates a runner that runs an agent until the node stops, and then closes it.
   *
   * @param lifecycle the node's lifecycle, which an exception from the agent has already marked as
   *     failed
   */
  AgentRunner runner(Duty duty, Agent agent, Lifecycle lifecycle);

  /**
   * Returns the executor that writes this member's snapshots sequentially, or null if the
   * snapshotter should write them unthrottled within a turn.
   */
  @Nullable Executor snapshotWriter();

  /** Returns the core for the node to run: the given core or a wrapper around it. */
  default ConsensusCore core(Raft raft) {
    return raft;
  }

  /** The agents of a node. */
  enum Duty {
    /** Runs the core. */
    CONSENSUS("consensus"),
    /** Writes the log. */
    LOG("log"),
    /** Applies committed entries. */
    APPLIER("applier"),
    /** Writes, sends and receives snapshots. */
    SNAPSHOTS("snapshots"),
    /** Preallocates, seals and recycles log segments. */
    SEGMENTS("segments");

    private final String threadSuffix;

    Duty(String word) {
      this.threadSuffix = word;
    }

    /** Returns the suffix used in thread names. */
    public String threadSuffix() {
      return threadSuffix;
    }
  }
}
