package dev.balsa.node;

import dev.balsa.core.ConsensusCore;
import dev.balsa.core.Raft;
import dev.balsa.node.turns.Agent;
import dev.balsa.node.turns.AgentRunner;
import dev.balsa.node.turns.Lifecycle;
import dev.balsa.node.turns.Quiescence;
import dev.balsa.node.turns.Scheduler;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Leaves the agents of a node to the test, which turns them one at a time. */
final class HandTurned implements Scheduler, AgentRunner {
  private final NanoClock clock;
  private final @Nullable HostLimits host;
  private final Map<Duty, Agent> agents = new EnumMap<>(Duty.class);
  private @Nullable Lifecycle lifecycle;

  /**
   * Turns nothing.
   *
   * @param host makes the node one of the groups of a host, or null
   */
  HandTurned(NanoClock clock, @Nullable HostLimits host) {
    this.clock = clock;
    this.host = host;
  }

  Agent agent(Duty duty) {
    return Objects.requireNonNull(agents.get(duty));
  }

  List<Agent> agents() {
    return List.copyOf(agents.values());
  }

  @Nullable Throwable failure() {
    return Objects.requireNonNull(lifecycle).failure();
  }

  @Override
  public NanoClock clock() {
    return clock;
  }

  @Override
  public AgentRunner runner(Duty duty, Agent agent, Lifecycle ofNode) {
    agents.put(duty, agent);
    lifecycle = ofNode;
    return this;
  }

  @Override
  public @Nullable Executor snapshotWriter() {
    return null;
  }

  @Override
  public ConsensusCore core(NodeSettings settings, Raft raft, Transport transport) {
    return host == null ? raft : Quiescence.around(raft, settings, host, transport);
  }

  @Override
  public void start() {}

  @Override
  public void wake() {}

  /** The thread of the test turns all agents. */
  @Override
  public boolean isCurrent() {
    return true;
  }

  @Override
  public boolean isAlive() {
    return true;
  }

  @Override
  public String whereabouts() {
    return "in a test";
  }
}
