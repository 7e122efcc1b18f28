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
 * The core of a process. If the seed says so, it sleeps while its group is idle, as in a host of
 * many groups.
 */
public final class QuiescentCore {
  /*
   * Clients fall silent again and again where groups sleep, each time for long enough, or hardly any
   * would ever get to it.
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
        mayCome(world.plan())
            ? new Quiescence(
                core,
                machine.member(),
                raft.configuration(),
                limits(world.plan()),
                1.0 / machine.id(),
                member -> world.network().isConnected(machine.member(), member))
            : null;
  }

  /** Whether groups sleep at all. */
  public static boolean mayCome(Plan plan) {
    return plan.leadership().quietTimeouts() > 0;
  }

  private static HostLimits limits(Plan plan) {
    int electionMillis = plan.consensus().electionTimeoutMillis();
    int timeouts =
        new SeededRandom(plan.seed())
            .fork("slumber")
            .between(SLEEP_TIMEOUTS_LEAST, SLEEP_TIMEOUTS_MOST);
    return HostLimits.STANDARD.withSleep(
        plan.leadership().quietTimeouts() * electionMillis, timeouts * electionMillis);
  }

  /** Whether clients are silent now, so that a group may go to sleep. */
  public static boolean isLull(Plan plan, long nowNanos) {
    return mayCome(plan)
        && nowNanos / (LULL_QUIETS * plan.leadership().quietTimeouts() * plan.electionNanos()) % 2
            == 1;
  }

  /** The core that the node turns. */
  ConsensusCore core() {
    return quiescence == null ? core : quiescence;
  }

  IdlePolicy idlePolicy() {
    return quiescence == null ? IdlePolicy.NONE : quiescence;
  }

  Raft raft() {
    return core.raft();
  }

  /** The disk begins to work. */
  void workBegins() {
    core.workBegins();
  }

  /**
   * The disk has ended its work, up to a write. Its report wakes a group; here the report was held
   * back until now, so the node gets an empty event instead: the loss of a connection to no member.
   */
  void workEnds(long write, RaftNode node) {
    core.workEnds(write);
    if (isAsleep() && core.deadlineNanos() == Long.MIN_VALUE) {
      node.disconnected(HardState.NONE);
    }
  }

  boolean isAsleep() {
    return quiescence != null && quiescence.isAsleep();
  }

  /** A turn of the core ended. */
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
