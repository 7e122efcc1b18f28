package dev.balsa.lab.script;

import dev.balsa.core.Check;
import dev.balsa.faults.ChildProcess;
import dev.balsa.lab.check.Fact;
import dev.balsa.lab.check.NodeFiles;
import dev.balsa.lab.check.Outcome;
import dev.balsa.lab.check.Requirement;
import dev.balsa.lab.load.ContendingClients;
import dev.balsa.lab.load.HeavyRequests;
import dev.balsa.lab.load.History;
import dev.balsa.lab.load.MembershipChurn;
import dev.balsa.lab.load.MirrorReader;
import dev.balsa.lab.load.NodeClient;
import dev.balsa.lab.load.WriteLedger;
import dev.balsa.lab.load.Writers;
import dev.balsa.lab.process.BusyException;
import dev.balsa.simulator.history.Operation;
import dev.balsa.simulator.history.Register;
import dev.balsa.simulator.history.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Random {@code kill -9} while clients write and record the answers, long answers, slow requests
 * and errors of operators; in the end every acknowledged write must be there and no rejected one,
 * and the answers of clients that contended for keys must be linearizable.
 */
public final class Torture {
  /*
   * Every second victim is the leader, the others are drawn from those alive. Usually a node is
   * revived before the next one dies; every eighth kill takes a second node with it, so that a
   * majority is gone for a moment and unknown outcomes are met as well. Every fourth time, a node that
   * died alone is first started as operators do it by mistake.
   *
   * Snapshots are taken so often that a node which was dead for a while needs one. While members
   * change, the rest need not be a majority when one dies, so failovers are not timed.
   */

  /**
   * How to torture.
   *
   * @param kills how often {@code kill -9} is sent; 1 to 100,000
   * @param seed decides on victims and moments
   * @param nodes size of the cluster; 1 to 9
   * @param writers writing threads; 1 to 64
   * @param writesPerSecond of all threads; 1 to 100,000
   * @param changes whether members lose their votes and get them back meanwhile
   */
  public record Measure(
      int kills, long seed, int nodes, int writers, int writesPerSecond, boolean changes) {
    /**
     * Checks the numbers.
     *
     * @throws IllegalArgumentException naming the one that is out of range
     */
    public Measure {
      Check.range("--kills", kills, 1, 100_000);
      Check.range("--nodes", nodes, 1, 9);
      Check.range("--writers", writers, 1, 64);
      Check.range("--rate", writesPerSecond, 1, 100_000);
      if (changes && nodes == 1) {
        throw new IllegalArgumentException("--changes needs at least 2 nodes");
      }
    }
  }

  private static final List<String> OPTIONS =
      List.of("--no-demo", "--snapshot-every", "16KiB", "--snapshot-kept", "4KiB");

  /** The answers of contending clients, for {@code balsa check-history}. */
  private static final String HISTORY = "torture.history";

  private static final int CONTENDERS = 4;
  private static final int DOUBLE_KILL_EVERY = 8;
  private static final int OPERATOR_ERROR_EVERY = 4;
  private static final int PROGRESS_EVERY = 10;
  private static final long READ_BACK_MILLIS = 5_000;
  private static final int LIFE_MILLIS_MAX = 400;
  private static final int DEATH_MILLIS_MAX = 250;
  private static final long EXIT_MILLIS = 5_000;
  private static final long STALL_MILLIS_MAX = 30_000;

  private final LabCluster labCluster;
  private final Report report;
  private final Measure measure;
  private final OperatorErrors errors;
  private final SplittableRandom random;
  private final List<Long> failoverMillis = new ArrayList<>();

  private Torture(LabCluster labCluster, Report report, Measure measure) {
    this.labCluster = labCluster;
    this.report = report;
    this.measure = measure;
    this.errors = new OperatorErrors(labCluster, measure.changes());
    this.random = new SplittableRandom(measure.seed());
  }

  /**
   * Tortures.
   *
   * @return whether nothing was lost and every file parsed
   */
  public static boolean run(RunPlan plan, Report report, Measure measure)
      throws IOException, InterruptedException, BusyException {
    Folder.clear(plan.layout("", measure.nodes()));
    Files.deleteIfExists(plan.layout("", measure.nodes()).folder().resolve(HISTORY));
    report.say(
        String.format(
            Locale.ROOT,
            "Torture: %d kills, seed %d, %d nodes, %d writers, up to %d writes/s, snapshots%s",
            measure.kills(),
            measure.seed(),
            measure.nodes(),
            measure.writers(),
            measure.writesPerSecond(),
            measure.changes() ? ", membership changes" : ""));
    try (LabCluster labCluster = LabCluster.set(plan, plan.layout("", measure.nodes()), OPTIONS)) {
      labCluster.startAll();
      labCluster.awaitLeader();
      new Torture(labCluster, report, measure).act();
    }
    report.summary();
    return report.failures() == 0;
  }

  private void act() throws IOException, InterruptedException {
    List<NodeClient> clients =
        labCluster.layout().nodes().stream().map(labCluster::client).toList();
    try (MirrorReader reader = new MirrorReader(labCluster.layout());
        Writers writers =
            new Writers(clients, measure.writers(), measure.writesPerSecond(), measure.seed());
        ContendingClients contending = new ContendingClients(clients, CONTENDERS, measure.seed());
        HeavyRequests heavy = new HeavyRequests(clients, measure.seed());
        @Nullable MembershipChurn churn = measure.changes() ? changing(clients) : null) {
      int kills = 0;
      for (int round = 1; kills < measure.kills(); round++) {
        Poll.watch(random.nextInt(LIFE_MILLIS_MAX));
        boolean second = round % DOUBLE_KILL_EVERY == 0 && kills + 1 < measure.kills();
        boolean mistaken = round % OPERATOR_ERROR_EVERY == 1;
        kills += round(second, mistaken, writers);
        if (kills % PROGRESS_EVERY == 0 || kills >= measure.kills()) {
          progress(kills, writers.book(), reader);
        }
      }
      writers.finish();
      contending.finish();
      heavy.finish();
      labCluster.cluster().startAll();
      if (churn != null) {
        churn.finish();
        report.say("     " + churn.done() + " membership changes completed");
      }
      report.say(
          "     "
              + errors.wrongMembers()
              + " starts with a wrong list of members, "
              + errors.oldDirectories()
              + " outdated data directories restored");
      judge(writers, reader);
      judge(
          "long and slow requests",
          heavy.book(),
          HeavyRequests.WRITTEN,
          List.of(),
          labCluster.client(labCluster.leader().node()));
      judge(contending.history());
      if (measure.nodes() >= OperatorErrors.SIZE_LEAST) {
        recover(writers.book());
      }
    }
  }

  private void judge(
      String name, WriteLedger book, String prefix, List<String> faults, NodeClient client)
      throws IOException {
    Map<String, String> present = client.everything(prefix, READ_BACK_MILLIS);
    List<String> wrong = new ArrayList<>(book.contradictions(present));
    wrong.addAll(faults);
    report.check(
        new Fact(
            Requirement.LC_32,
            wrong.isEmpty() && book.acknowledged() > 0,
            "every acknowledged write, and no rejected one",
            wrong.isEmpty()
                ? name
                    + ": "
                    + book.acknowledged()
                    + " acknowledged writes are present, as are "
                    + (present.size() - book.acknowledged())
                    + " of "
                    + book.unknown()
                    + " with an unknown outcome and none of "
                    + book.refused()
                    + " rejected ones"
                : name
                    + ": "
                    + wrong.size()
                    + " contradictions: "
                    + wrong.subList(0, Math.min(5, wrong.size()))));
  }

  /** Both the recovered cluster and the one that the other nodes are must hold every write. */
  private void recover(WriteLedger book) throws IOException, InterruptedException {
    long survivor = labCluster.leader().node();
    // The recovered cluster has another id, which a client of the former one refuses.
    try (DisasterRecovery recovery = new DisasterRecovery(labCluster, survivor);
        NodeClient recovered = new NodeClient(survivor, labCluster.layout().client(survivor))) {
      judge("after a recovery", book, Writers.PREFIX, List.of(), recovered);
      report.check(recovery.startOthers());
      judge(
          "in the former cluster",
          book,
          Writers.PREFIX,
          List.of(),
          labCluster.client(labCluster.leader().node()));
    }
  }

  private void judge(History history) throws IOException {
    Path file = labCluster.layout().folder().resolve(HISTORY);
    Files.write(file, history.lines());
    Verdict verdict = history.verdict();
    List<Operation<Register.Action>> all = history.operations();
    long unknown = all.stream().filter(each -> !each.answered()).count();
    String found =
        switch (verdict) {
          case Verdict.Linearizable yes ->
              all.size()
                  + " reads and writes of "
                  + all.stream().map(Operation::key).distinct().count()
                  + " contended keys are linearizable, "
                  + unknown
                  + " of them with an unknown outcome";
          case Verdict.NotLinearizable no ->
              "the history of " + no.key() + " is not linearizable: " + file;
          case Verdict.OutOfSteps out ->
              "the history of " + out.key() + " is too complex to check: " + file;
        };
    boolean holds = verdict instanceof Verdict.Linearizable && unknown < all.size();
    report.check(new Fact(Requirement.LC_34, holds, "a linearizable history", found));
  }

  private MembershipChurn changing(List<NodeClient> clients) {
    return new MembershipChurn(clients, labCluster.layout()::address, measure.seed());
  }

  /**
   * Kills one node or two, revives them and waits until writing goes on.
   *
   * @param mistaken whether a node that died alone is first started as it must not be
   */
  private int round(boolean second, boolean mistaken, Writers writers)
      throws IOException, InterruptedException {
    List<Long> alive = new ArrayList<>(labCluster.cluster().aliveIds());
    long leader = leaderOrNobody();
    long victim =
        leader != 0 && random.nextBoolean() ? leader : alive.get(random.nextInt(alive.size()));
    List<Long> victims = new ArrayList<>(List.of(victim));
    alive.remove(victim);
    if (second && !alive.isEmpty()) {
      victims.add(alive.get(random.nextInt(alive.size())));
    }
    long killed = System.nanoTime();
    for (long node : victims) {
      ChildProcess process = labCluster.cluster().process(node);
      process.kill();
      process.awaitExit(EXIT_MILLIS);
    }
    boolean majorityLeft = 2 * (alive.size() + 1 - victims.size()) > labCluster.layout().size();
    if (victim == leader && majorityLeft && !measure.changes()) {
      awaitSuccess(writers, killed);
      failoverMillis.add((System.nanoTime() - killed) / 1_000_000);
    }
    Poll.watch(random.nextInt(DEATH_MILLIS_MAX));
    if (mistaken && victims.size() == 1) {
      errors.next(victim);
    }
    for (long node : victims) {
      if (!labCluster.cluster().isAlive(node)) {
        labCluster.startAndAwait(node);
      }
    }
    awaitSuccess(writers, System.nanoTime());
    return victims.size();
  }

  private static void awaitSuccess(Writers writers, long since)
      throws IOException, InterruptedException {
    Poll.millisUntil(
        "a successful write", STALL_MILLIS_MAX, () -> writers.lastSuccessBegunNanos() > since);
  }

  private long leaderOrNobody() {
    try {
      return labCluster.leaderNow().node();
    } catch (IOException nobody) {
      return 0;
    }
  }

  private void progress(int kills, WriteLedger book, MirrorReader reader) {
    report.say(
        String.format(
            Locale.ROOT,
            "%6.1f s  kills %d/%d  acknowledged %d  unknown %d  rejected %d  files parsed %d",
            report.seconds(),
            kills,
            measure.kills(),
            book.acknowledged(),
            book.unknown(),
            book.refused(),
            reader.files()));
  }

  private void judge(Writers writers, MirrorReader reader)
      throws IOException, InterruptedException {
    report.check(Requirement.LC_24, labCluster.awaitLeader());
    judge(
        "writes",
        writers.book(),
        Writers.PREFIX,
        writers.faults(),
        labCluster.client(labCluster.leader().node()));
    report.check(
        new Fact(
            Requirement.LC_15,
            reader.faults().isEmpty(),
            "files that parse",
            reader.faults().isEmpty()
                ? reader.files() + " files read and parsed"
                : reader.faults().toString()));
    report.check(Requirement.LC_30, equalLogs());
    failovers();
  }

  private Outcome equalLogs() throws InterruptedException {
    return Poll.until(
        LabCluster.PATIENCE_MILLIS,
        () -> {
          List<NodeFiles> files = labCluster.files();
          long kinds = files.stream().map(each -> each.state() + each.term()).distinct().count();
          boolean logs = logsAgree(files);
          return new Fact(
              Requirement.LC_30,
              kinds == 1 && logs,
              "the same state and term everywhere, and matching logs",
              kinds == 1 && logs
                  ? "all nodes have the same state and term, and their logs match where they overlap"
                  : kinds + " different states, logs " + (logs ? "agree" : "differ"));
        });
  }

  /** Logs begin after different snapshots, but one is the end of the other. */
  private static boolean logsAgree(List<NodeFiles> files) {
    String longest =
        files.stream().map(NodeFiles::log).max(Comparator.comparingInt(String::length)).orElse("");
    return files.stream().allMatch(each -> longest.endsWith(each.log()));
  }

  private void failovers() {
    if (failoverMillis.isEmpty()) {
      return;
    }
    Collections.sort(failoverMillis);
    report.say(
        String.format(
            Locale.ROOT,
            "     writes resumed after a leader crashed: median %d ms, worst %d ms, %d times",
            failoverMillis.get(failoverMillis.size() / 2),
            failoverMillis.getLast(),
            failoverMillis.size()));
  }
}
