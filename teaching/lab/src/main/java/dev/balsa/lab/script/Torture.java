package dev.balsa.lab.script;

import dev.balsa.core.Check;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.history.CheckResult;
import dev.balsa.faults.history.Checkers;
import dev.balsa.faults.history.History;
import dev.balsa.faults.history.History.WriteOutcome;
import dev.balsa.faults.run.Fault;
import dev.balsa.faults.run.FaultRun;
import dev.balsa.faults.run.FaultRun.Recovery;
import dev.balsa.faults.workload.Requests;
import dev.balsa.faults.workload.Workload;
import dev.balsa.lab.check.Fact;
import dev.balsa.lab.check.NodeFiles;
import dev.balsa.lab.check.Requirement;
import dev.balsa.lab.mirror.Layout;
import dev.balsa.lab.process.BusyException;
import dev.balsa.simulator.history.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link FaultRun} of {@code lab torture}: frequent, short faults on lab nodes. It also checks
 * the nodes' mirror files, and finishes with a disaster recovery.
 */
public final class Torture {
  /**
   * The settings of a run.
   *
   * @param kills the number of faults; 1 to 100,000
   * @param seconds the time after which no further fault starts; positive
   * @param seed determines the targets and times of the faults
   * @param nodes the size of the cluster; 1 to 9
   * @param writers the number of writing threads; 1 to 64
   * @param writesPerSecond the rate of all writers together; 1 to 100,000
   * @param faults as for {@link FaultRun#faults}
   */
  public record Settings(
      int kills,
      int seconds,
      long seed,
      int nodes,
      int writers,
      int writesPerSecond,
      List<Fault> faults) {
    /**
     * Validates the settings.
     *
     * @throws IllegalArgumentException if a number is out of range
     */
    public Settings {
      Check.range("--kills", kills, 1, 100_000);
      Check.range("--max-seconds", seconds, 1, Integer.MAX_VALUE);
      Check.range("--nodes", nodes, 1, LocalCluster.MAX_SIZE);
      Check.range("--writers", writers, 1, 64);
      Check.range("--rate", writesPerSecond, 1, 100_000);
    }
  }

  /** Snapshots are so frequent that a node which was down for a while needs one. */
  private static final List<String> OPTIONS =
      List.of("--no-demo", "--snapshot-every", "16KiB", "--snapshot-kept", "4KiB");

  private static final String HISTORY_FILE = "torture.history";
  private static final int REGISTER_CLIENTS = 4;
  private static final int PROGRESS_INTERVAL = 10;
  private static final int VIOLATIONS_SHOWN = 5;

  /** The other nodes need a majority without the recovered one. */
  private static final int MIN_NODES_FOR_RECOVERY = 3;

  private final LabCluster labCluster;
  private final Report report;
  private final Settings settings;
  private final MirrorReader reader;
  private final FaultRun run;
  private final History history;
  private final List<Recovery> recoveries = new ArrayList<>();

  private Torture(LabCluster labCluster, Report report, Settings settings, MirrorReader reader) {
    this.labCluster = labCluster;
    this.report = report;
    this.settings = settings;
    this.reader = reader;
    this.run = new FaultRun(labCluster.cluster(), settings.seed());
    this.history = run.history();
  }

  /**
   * Returns the faults for the command line's options.
   *
   * @param names the value of {@code --faults}, or null for the default mix
   * @throws IllegalArgumentException if a fault is unknown or needs more nodes
   */
  public static List<Fault> faults(@Nullable String names, boolean changes, int nodes) {
    List<Fault> faults = new ArrayList<>();
    if (names == null) {
      faults.addAll(Collections.nCopies(5, Fault.KILL));
      Stream.of(Fault.KILL_TWO, Fault.WRONG_MEMBERS, Fault.STALE_DIRECTORY)
          .filter(fault -> fault.minMembers() <= nodes)
          .forEach(faults::add);
    } else {
      faults.addAll(Fault.parse(names, nodes));
    }
    if (changes && nodes < Fault.MEMBERSHIP.minMembers()) {
      throw new IllegalArgumentException("--changes needs at least 2 nodes");
    }
    if (changes) {
      faults.add(Fault.MEMBERSHIP);
    }
    return faults;
  }

  /** Runs the test and returns whether all checks passed. */
  public static boolean run(RunPlan plan, Report report, Settings settings)
      throws IOException, InterruptedException, BusyException {
    Layout layout = plan.layout("", settings.nodes());
    Directory.clear(layout);
    Files.deleteIfExists(layout.directory().resolve(HISTORY_FILE));
    report.print(
        "Torture: %s kills, seed %s, %s nodes, %s writers, up to %s writes/s, snapshots%s"
            .formatted(
                settings.kills(),
                settings.seed(),
                settings.nodes(),
                settings.writers(),
                settings.writesPerSecond(),
                settings.faults().contains(Fault.MEMBERSHIP) ? ", membership changes" : ""));
    try (LabCluster labCluster = LabCluster.create(plan, layout, OPTIONS)) {
      labCluster.startAll();
      labCluster.awaitLeader();
      try (MirrorReader reader = new MirrorReader(layout)) {
        Torture torture = new Torture(labCluster, report, settings, reader);
        torture.injectFaults();
        torture.check();
      }
    }
    report.summary();
    return report.failures() == 0;
  }

  private void injectFaults() throws IOException, InterruptedException {
    run.workloads(
            Workload.uniqueWrites(settings.writers(), settings.writesPerSecond()),
            Workload.registers(REGISTER_CLIENTS),
            Workload.heavyRequests())
        .faults(settings.faults())
        .pace(Duration.ofMillis(400), Duration.ofMillis(250))
        .onFault(description -> report.note("     " + description))
        .onRecovery(this::recovered)
        .run(settings.kills(), Duration.ofSeconds(settings.seconds()));
    if (recoveries.size() < settings.kills()) {
      report.print("     reached the time limit after " + recoveries.size() + " kills");
    }
    if (settings.faults().contains(Fault.MEMBERSHIP)) {
      report.print("     " + run.membershipChanges() + " membership changes completed");
    }
    report.print(
        "     %s starts with a wrong list of members, %s outdated data directories restored"
            .formatted(count(Fault.WRONG_MEMBERS), count(Fault.STALE_DIRECTORY)));
  }

  private long count(Fault fault) {
    return recoveries.stream().filter(each -> each.fault() == fault).count();
  }

  private void recovered(Recovery recovery) {
    recoveries.add(recovery);
    if (recovery.number() % PROGRESS_INTERVAL == 0 || recovery.number() == settings.kills()) {
      report.print(
          String.format(
              Locale.ROOT,
              "%6.1f s  kills %d/%d  acknowledged %d  unknown %d  rejected %d  files parsed %d",
              report.seconds(),
              recovery.number(),
              settings.kills(),
              history.count(Workload.UNIQUE_PREFIX, WriteOutcome.ACKNOWLEDGED),
              history.count(Workload.UNIQUE_PREFIX, WriteOutcome.UNKNOWN),
              history.count(Workload.UNIQUE_PREFIX, WriteOutcome.REJECTED),
              reader.files()));
    }
  }

  private void check() throws IOException, InterruptedException {
    report.check(Requirement.LC_24, labCluster.awaitLeader());
    long leader = labCluster.leader().node();
    checkWrites("writes", Workload.UNIQUE_PREFIX, leader);
    List<String> malformed = reader.faults();
    report.check(
        new Fact(
            Requirement.LC_15,
            malformed.isEmpty(),
            "files that parse",
            malformed.isEmpty()
                ? reader.files() + " files read and parsed"
                : malformed.toString()));
    report.check(Requirement.LC_30, Poll.until(LabCluster.TIMEOUT_MILLIS, this::equalFiles));
    reportFailovers();
    checkWrites("long and slow requests", Workload.HEAVY_PREFIX, leader);
    checkRegisters();
    List<String> errors = Checkers.errors(history).violations();
    if (!errors.isEmpty()) {
      report.check(
          new Fact(Requirement.LC_32, false, "only errors that a fault explains", summary(errors)));
    }
    if (settings.nodes() >= MIN_NODES_FOR_RECOVERY) {
      try (DisasterRecovery recovery = new DisasterRecovery(labCluster, leader)) {
        checkWrites("after a recovery", Workload.UNIQUE_PREFIX, leader);
        report.check(recovery.startOthers());
        checkWrites("in the former cluster", Workload.UNIQUE_PREFIX, labCluster.leader().node());
      }
    }
  }

  private void checkWrites(String name, String prefix, long node) throws IOException {
    Map<String, String> present;
    try {
      present = Requests.readAll(labCluster.cluster().client(node), prefix);
    } catch (ClientException e) {
      throw new IOException("cannot read the keys back from node " + node + ": " + e.reason(), e);
    }
    CheckResult result = Checkers.uniqueWrites(history, prefix, present);
    String found =
        result.violations().isEmpty()
            ? "%s acknowledged writes are present, as are %s of %s with an unknown outcome and none of %s rejected ones"
                .formatted(
                    result.checked(),
                    present.size() - result.checked(),
                    history.count(prefix, WriteOutcome.UNKNOWN),
                    history.count(prefix, WriteOutcome.REJECTED))
            : result.violations().size() + " contradictions: " + summary(result.violations());
    String expected = "every acknowledged write, and no rejected one";
    report.check(new Fact(Requirement.LC_32, result.passed(), expected, name + ": " + found));
  }

  private static String summary(List<String> violations) {
    return violations.stream().distinct().limit(VIOLATIONS_SHOWN).toList().toString();
  }

  private void checkRegisters() throws IOException {
    Path file = labCluster.layout().directory().resolve(HISTORY_FILE);
    Files.write(file, history.registerLines());
    CheckResult result = Checkers.linearizable(history);
    String found =
        result.violations().isEmpty()
            ? "%s reads and writes of %s contended keys are linearizable, %s of them with an unknown outcome"
                .formatted(
                    history.operations.size(),
                    history.operations.stream().map(Operation::key).distinct().count(),
                    history.operations.stream().filter(each -> !each.completed()).count())
            : result.violations().getFirst() + ": " + file;
    report.check(new Fact(Requirement.LC_34, result.passed(), "a linearizable history", found));
  }

  private Fact equalFiles() throws IOException {
    List<NodeFiles> files = labCluster.files();
    long states = files.stream().map(each -> each.state() + each.term()).distinct().count();
    // The logs begin after different snapshots, so each must be a suffix of the longest.
    String longest =
        files.stream().map(NodeFiles::log).max(Comparator.comparingInt(String::length)).orElse("");
    boolean logsAgree = files.stream().allMatch(each -> longest.endsWith(each.log()));
    return new Fact(
        Requirement.LC_30,
        states == 1 && logsAgree,
        "the same state and term everywhere, and matching logs",
        states == 1 && logsAgree
            ? "all nodes have the same state and term, and their logs match where they overlap"
            : states + " different states, logs " + (logsAgree ? "agree" : "differ"));
  }

  private void reportFailovers() {
    List<Duration> times =
        recoveries.stream().flatMap(each -> each.failover().stream()).sorted().toList();
    if (!times.isEmpty()) {
      report.print(
          "     writes resumed after a leader crashed: median %s ms, worst %s ms, %s times"
              .formatted(
                  times.get(times.size() / 2).toMillis(),
                  times.getLast().toMillis(),
                  times.size()));
    }
  }
}
