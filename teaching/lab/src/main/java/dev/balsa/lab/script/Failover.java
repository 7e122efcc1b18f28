package dev.balsa.lab.script;

import dev.balsa.faults.ChildProcess;
import dev.balsa.lab.check.NodeView;
import dev.balsa.lab.load.Reply;
import dev.balsa.lab.process.BusyException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Measures how long writes fail after {@code kill -9} of the leader. Used by one thread. */
public final class Failover {
  /** The median that is aimed at, in milliseconds. */
  public static final long MEDIAN_MILLIS_MAX = 1_000;

  /** The worst that is aimed at, in milliseconds. */
  public static final long WORST_MILLIS_MAX = 2_000;

  private static final long EXIT_MILLIS = 5_000;
  private static final String KEY = "failover";

  private Failover() {}

  /**
   * Kills, measures and revives.
   *
   * @return whether median and worst are as aimed at
   */
  public static boolean run(RunPlan plan, Report report, int rounds, int size)
      throws IOException, InterruptedException, BusyException {
    Folder.clear(plan.layout("", size));
    List<Long> times = new ArrayList<>();
    try (LabCluster labCluster =
        LabCluster.set(plan, plan.layout("", size), List.of("--no-demo"))) {
      labCluster.startAll();
      for (int round = 1; round <= rounds; round++) {
        settle(labCluster);
        long old = labCluster.leader().node();
        long millis = kill(labCluster, old, round);
        times.add(millis);
        NodeView leader = labCluster.leader();
        report.say(
            String.format(
                Locale.ROOT,
                "round %2d: node %d killed, a write succeeded %4d ms later, leader node %d, term "
                    + "%d",
                round,
                old,
                millis,
                leader.node(),
                leader.term()));
        labCluster.startAndAwait(old);
      }
    }
    Collections.sort(times);
    long median = times.get(times.size() / 2);
    long worst = times.getLast();
    boolean good = median < MEDIAN_MILLIS_MAX && worst < WORST_MILLIS_MAX;
    report.say("");
    report.say(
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

  /** Waits until all nodes are alive, agree on the leader and have applied everything. */
  private static void settle(LabCluster labCluster) throws IOException, InterruptedException {
    labCluster.awaitLeader();
    Poll.millisUntil(
        "catching up",
        LabCluster.PATIENCE_MILLIS,
        () ->
            labCluster.views().stream().mapToLong(view -> view.appliedIndex()).distinct().count()
                == 1);
  }

  private static long kill(LabCluster labCluster, long old, int round)
      throws IOException, InterruptedException {
    List<Long> survivors = labCluster.aliveBut(old);
    ChildProcess process = labCluster.cluster().process(old);
    long begun = System.nanoTime();
    process.kill();
    Reply reply;
    int attempt = 0;
    do {
      long node = survivors.get(attempt++ % survivors.size());
      reply = labCluster.client(node).put(KEY, Integer.toString(round), LabCluster.PATIENCE_MILLIS);
      if (System.nanoTime() - begun > LabCluster.PATIENCE_MILLIS * 1_000_000) {
        throw new IOException("no write succeeded after the leader was killed: " + reply);
      }
    } while (!reply.done());
    long millis = (System.nanoTime() - begun) / 1_000_000;
    process.awaitExit(EXIT_MILLIS);
    return millis;
  }
}
