package dev.balsa.lab.script;

import dev.balsa.lab.check.Fact;
import dev.balsa.lab.check.Leadership;
import dev.balsa.lab.check.Requirement;
import dev.balsa.lab.process.BusyException;
import java.io.IOException;
import java.util.List;

/**
 * Stops and restarts the leader repeatedly, alternating between Ctrl-C and kill -9. Not
 * thread-safe.
 */
public final class CrashRounds {
  /** The maximum average number of terms per round (LC-32). */
  private static final double TERMS_PER_ROUND_MAX = 1.5;

  private CrashRounds() {}

  /**
   * Runs the rounds.
   *
   * @return whether all checks passed
   */
  public static boolean run(RunPlan plan, Report report, int count)
      throws IOException, InterruptedException, BusyException {
    Directory.clear(plan.layout("", 3));
    try (LabCluster labCluster = LabCluster.create(plan, plan.layout("", 3), List.of())) {
      ThreeNodes three = new ThreeNodes(labCluster, report);
      report.section("Start");
      labCluster.startAll();
      three.firstValue();
      long firstTerm = labCluster.leader().term();
      for (int round = 1; round <= count; round++) {
        report.section("Round " + round + " of " + count);
        ThreeNodes.StopMode ending =
            round % 2 == 1 ? ThreeNodes.StopMode.CTRL_C : ThreeNodes.StopMode.KILL;
        long old = round == 1 ? three.loseLeader(ending) : three.lose(ending).old().node();
        three.followAgain(old);
        report.check(Requirement.LC_24, labCluster.awaitLeader());
      }
      report.section("After the last round");
      three.checkFileFormats();
      report.check(new Leadership.LossOnce(labCluster.files()));
      long terms = labCluster.leader().term() - firstTerm;
      long most = (long) Math.ceil(TERMS_PER_ROUND_MAX * count);
      report.check(Fact.atMost(Requirement.LC_32, most, terms, "terms in " + count + " rounds"));
    }
    report.summary();
    return report.failures() == 0;
  }
}
