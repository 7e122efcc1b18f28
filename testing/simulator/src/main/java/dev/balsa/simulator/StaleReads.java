package dev.balsa.simulator;

import dev.balsa.node.Consistency;
import dev.balsa.node.ReadResult;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.disk.SimClock;
import dev.balsa.simulator.faults.Nemesis;
import dev.balsa.simulator.invariants.BrokenProperty;
import dev.balsa.simulator.machine.Incarnation;
import dev.balsa.simulator.machine.World;
import dev.balsa.simulator.marks.SimMarks;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Reads that may be stale, checked against their promises: a bounded read reflects all entries that
 * were committed up to its bound before the request, every answer is no staler than it says, and
 * the answers of one process never go back.
 */
public final class StaleReads {
  private record Commit(long nanos, long index) {}

  private static final long MILLI = 1_000_000;

  /** There are no promises about older commits. */
  private static final long HISTORY_NANOS = 120_000 * MILLI;

  private final World world;
  private final SeededRandom random;
  private final long meanNanos;
  private final Deque<Commit> commits = new ArrayDeque<>();
  private final Map<Incarnation, Long> lastSeen = new WeakHashMap<>();

  StaleReads(World world, SeededRandom random) {
    this.world = world;
    this.random = random;
    this.meanNanos = world.plan().leadership().staleReadNanos();
  }

  void begin() {
    if (meanNanos > 0) {
      later();
    }
  }

  private void later() {
    world.at(
        world.nowNanos() + random.pause(meanNanos),
        () -> {
          if (!world.isLull()) {
            ask();
          }
          if (world.nowNanos() < world.plan().safetyNanos()) {
            later();
          }
        });
  }

  /** Some member knows that everything up to an index is committed. */
  public void committed(long index) {
    Commit last = commits.peekLast();
    if (meanNanos > 0 && (last == null || index > last.index())) {
      commits.add(new Commit(world.nowNanos(), index));
      while (commits.getFirst().nanos() < world.nowNanos() - HISTORY_NANOS && commits.size() > 1) {
        commits.removeFirst();
      }
    }
  }

  private long committedAt(long nanos) {
    for (Commit commit : commits.reversed()) {
      if (commit.nanos() < nanos) {
        return commit.index();
      }
    }
    return 0;
  }

  private void ask() {
    Incarnation process = world.machine(1 + random.below(world.size())).process();
    boolean local = random.below(3) == 0;
    long boundMillis = random.spread(1, 5_000);
    if (process == null) {
      return;
    }
    long askedNanos = world.nowNanos();
    Consistency consistency = local ? Consistency.LOCAL : Consistency.bounded(boundMillis);
    long least = local ? 0 : committedAt(askedNanos - longestNanos(boundMillis));
    var unused =
        process
            .node()
            .read(consistency, () -> process.node().status().appliedIndex())
            .thenAccept(answer -> world.guard(() -> judge(process, answer, least)));
    process.asked();
  }

  private void judge(Incarnation process, ReadResult<Long> answer, long least) {
    long member = process.machine().member();
    if (answer.value() < least) {
      broken(member, "as of entry " + answer.value() + ", and its bound asks for " + least);
    }
    if (answer.staleMillis() == ReadResult.UNKNOWN) {
      world.mark(SimMarks.STALENESS_UNKNOWN);
    } else {
      long known = committedAt(world.nowNanos() - longestNanos(answer.staleMillis()));
      world.mark(SimMarks.STALENESS_TOLD);
      if (answer.value() < known) {
        broken(
            member,
            "as of entry "
                + answer.value()
                + " and calls it "
                + answer.staleMillis()
                + " ms old, and entry "
                + known
                + " is older");
      }
    }
    long before = lastSeen.getOrDefault(process, 0L);
    if (answer.value() < before) {
      broken(member, "as of entry " + answer.value() + " after one as of entry " + before);
    }
    lastSeen.put(process, answer.value());
  }

  private static void broken(long member, String how) {
    throw new BrokenProperty(
        "a stale read is no staler than it says", "member " + member + " answers " + how);
  }

  /** How long a time by a member's clock takes at most. */
  private long longestNanos(long millis) {
    long slowest = SimClock.RIGHT - world.plan().leadership().clockSkew(Nemesis.CLOCK_SKEW_MAX);
    return millis * MILLI * SimClock.RIGHT / slowest;
  }
}
