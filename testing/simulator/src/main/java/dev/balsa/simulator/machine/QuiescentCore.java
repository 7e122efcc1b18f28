package dev.balsa.simulator.machine;

import dev.balsa.core.ConsensusCore;
import dev.balsa.core.Event;
import dev.balsa.core.HardState;
import dev.balsa.core.Raft;
import dev.balsa.groups.HostLimits;
import dev.balsa.groups.Quiescence;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.node.turns.IdlePolicy;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.marks.SimMarks;
import dev.balsa.simulator.plan.Plan;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The core of a process. If the plan enables quiescence, the core quiesces while its group is idle,
 * as it does in a multi-group host.
 */
public final class QuiescentCore {
  /*
   * With quiescence enabled, clients pause periodically; otherwise groups would rarely be idle long
   * enough to quiesce.
   */
  private static final long LULL_QUIETS = 6;
  private static final int SLEEP_TIMEOUTS_LEAST = 30;
  private static final int SLEEP_TIMEOUTS_MOST = 200;

  private final World world;
  private final DelayedCore core;
  private final @Nullable Quiescence quiescence;
  private boolean slept;

  QuiescentCore(World world, Machine machine, Raft raft) {
    this.world = world;
    this.core = new DelayedCore(raft);
    this.quiescence =
        isEnabled(world.plan())
            ? new Quiescence(
                core,
                machine.member(),
                raft.configuration(),
                limits(world.plan()),
                1.0 / machine.id(),
                member -> world.network().isConnected(machine.member(), member))
            : null;
  }

  /** Returns whether the plan enables quiescence. */
  public static boolean isEnabled(Plan plan) {
    return plan.leadership().quietTimeouts() > 0;
  }

  private static HostLimits limits(Plan plan) {
    int electionMillis = plan.consensus().electionTimeoutMillis();
    int timeouts =
        new SeededRandom(plan.seed())
            .fork("slumber")
            .between(SLEEP_TIMEOUTS_LEAST, SLEEP_TIMEOUTS_MOST);
    return HostLimits.DEFAULT.withQuiescence(
        plan.leadership().quietTimeouts() * electionMillis, timeouts * electionMillis);
  }

  /** Returns whether clients are currently paused so that the group can quiesce. */
  public static boolean isLull(Plan plan, long nowNanos) {
    return isEnabled(plan)
        && nowNanos / (LULL_QUIETS * plan.leadership().quietTimeouts() * plan.electionNanos()) % 2
            == 1;
  }

  /** Returns the core that the node runs. */
  ConsensusCore core() {
    return quiescence == null ? core : quiescence;
  }

  IdlePolicy idlePolicy() {
    return quiescence == null ? IdlePolicy.NONE : quiescence;
  }

  Raft raft() {
    return core.raft();
  }

  /** Called when disk I/O starts. */
  void workBegins() {
    core.workBegins();
  }

  /**
   * Called when disk I/O completes. In production the completion event wakes a quiesced group. Here
   * that event was held back, so the node is woken with a no-op disconnect event instead.
   */
  void workEnds(long write, RaftNode node) {
    core.workEnds(write);
    if (isAsleep() && core.deadlineNanos() == Long.MIN_VALUE) {
      node.disconnected(HardState.NONE);
    }
  }

  boolean isAsleep() {
    return quiescence != null && quiescence.isQuiesced();
  }

  /** Called after each turn of the core. */
  void turned(List<Event> events) {
    boolean asleep = isAsleep();
    if (asleep && !slept) {
      world.mark(SimMarks.FELL_ASLEEP);
    } else if (slept && !asleep) {
      boolean heard = events.stream().anyMatch(event -> event instanceof Event.Received);
      world.mark(
          heard
              ? SimMarks.WOKE_BY_MESSAGE
              : events.isEmpty() ? SimMarks.WOKE : SimMarks.WOKE_BY_REQUEST);
    }
    slept = asleep;
  }
}
