package dev.balsa.lab.script;

import dev.balsa.faults.run.Fault;
import dev.balsa.faults.run.FaultRun;
import dev.balsa.lab.check.NodeView;
import dev.balsa.lab.mirror.Layout;
import dev.balsa.lab.process.BusyException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** The {@link FaultRun} of {@code lab failover}: measures how long writes fail without a leader. */
public final class Failover {
  /** The target for the median, in milliseconds. */
  public static final long MEDIAN_MILLIS_MAX = 1_000;

  /** The target for the worst round, in milliseconds. */
  public static final long WORST_MILLIS_MAX = 2_000;

  private Failover() {}

  /**
   * Kills and restarts the leader repeatedly.
   *
   * @param size at least 3
   * @return whether both targets were met
   */
  public static boolean run(RunPlan plan, Report report, int rounds, int size)
      throws IOException, InterruptedException, BusyException {
    Layout layout = plan.layout("", size);
    Directory.clear(layout);
    List<Long> times = new ArrayList<>();
    try (LabCluster labCluster = LabCluster.create(plan, layout, List.of("--no-demo"))) {
      FaultRun.RecoveryListener listener =
          recovery -> {
            times.add(recovery.failover().orElseThrow().toMillis());
            NodeView leader = labCluster.leader();
            report.print(
                String.format(
                    Locale.ROOT,
                    "round %2d: node %d killed, a write succeeded %4d ms later, leader node %d, term %d",
                    recovery.number(),
                    recovery.member(),
                    times.getLast(),
                    leader.node(),
                    leader.term()));
          };
      new FaultRun(labCluster.cluster(), 0)
          .faults(List.of(Fault.KILL_LEADER))
          .onRecovery(listener)
          .run(rounds);
    }
    Collections.sort(times);
    long median = times.get(times.size() / 2);
    long worst = times.getLast();
    boolean good = median < MEDIAN_MILLIS_MAX && worst < WORST_MILLIS_MAX;
    report.print("");
    report.print(
        String.format(
            Locale.ROOT,
            "%s median %d ms (target: below %d), worst %d ms (target: below %d), best %d ms, %d rounds",
            good ? "ok  " : "FAIL",
            median,
            MEDIAN_MILLIS_MAX,
            worst,
            WORST_MILLIS_MAX,
            times.getFirst(),
            rounds));
    return good;
  }
}
