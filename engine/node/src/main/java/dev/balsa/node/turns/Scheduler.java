package dev.balsa.node.turns;

import dev.balsa.core.ConsensusCore;
import dev.balsa.core.Raft;
import dev.balsa.node.NanoClock;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.Transport;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs the agents of a node: on dedicated threads, on shared threads, or step by step in a
 * simulator. One scheduler serves one node.
 */
public interface Scheduler {
  /** The clock of the node. */
  NanoClock clock();

  /**
   * Creates a runner that turns an agent until the node has stopped, and then closes the agent.
   *
   * @param lifecycle whether the node still runs; an exception of the agent has already ended it
   */
  AgentRunner runner(Duty duty, Agent agent, Lifecycle lifecycle);

  /**
   * Writes snapshots of this member's state, one after the other; null if the snapshotter writes
   * them within a turn, without pauses.
   */
  @Nullable Executor snapshotWriter();

  /** The core that the node turns: the given one, or a wrapper. */
  ConsensusCore core(NodeSettings settings, Raft raft, Transport transport);

  /** Returns the idle policy for the core that {@link #core} has returned. */
  default IdlePolicy idlePolicy() {
    return IdlePolicy.NONE;
  }

  /** The agents of a node. */
  enum Duty {
    /** Turns the core. */
    CONSENSUS("consensus"),
    /** Writes the log. */
    LOG("log"),
    /** Applies committed entries. */
    APPLIER("applier"),
    /** Writes, sends and receives snapshots. */
    SNAPSHOTS("snapshots"),
    /** Makes the next segments of the log. */
    SEGMENTS("segments");

    private final String word;

    Duty(String word) {
      this.word = word;
    }

    /** The word in the names of threads. */
    public String word() {
      return word;
    }
  }
}
