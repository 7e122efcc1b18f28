package dev.balsa.node.driver;

import dev.balsa.node.NanoClock;
import dev.balsa.node.agents.Agent;
import dev.balsa.node.agents.AgentRunner;
import dev.balsa.node.agents.Lifecycle;
import dev.balsa.node.agents.Scheduler;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A scheduler that lets the test step each agent manually. */
final class ManualScheduler implements Scheduler, AgentRunner {
  private final NanoClock clock;
  private final Map<Duty, Agent> agents = new EnumMap<>(Duty.class);
  private @Nullable Lifecycle lifecycle;

  ManualScheduler(NanoClock clock) {
    this.clock = clock;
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
  public void start() {}

  @Override
  public void wake() {}

  /** The test thread runs all agents. */
  @Override
  public boolean isCurrent() {
    return true;
  }

  @Override
  public boolean isAlive() {
    return true;
  }

  @Override
  public String describeLocation() {
    return "in a test";
  }
}
