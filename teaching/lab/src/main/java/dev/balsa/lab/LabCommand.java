package dev.balsa.lab;

import dev.balsa.core.Check;
import dev.balsa.faults.run.Fault;
import dev.balsa.lab.guide.GuidedRun;
import dev.balsa.lab.mirror.DirectorySettings;
import dev.balsa.lab.mirror.Layout;
import dev.balsa.lab.page.BuiltPage;
import dev.balsa.lab.page.Observation;
import dev.balsa.lab.page.PageServer;
import dev.balsa.lab.process.BusyException;
import dev.balsa.lab.process.LabNodes;
import dev.balsa.lab.process.ProcessRegistry;
import dev.balsa.lab.screen.Terminal;
import dev.balsa.lab.screen.Watch;
import dev.balsa.lab.script.AutoRun;
import dev.balsa.lab.script.CrashRounds;
import dev.balsa.lab.script.Directory;
import dev.balsa.lab.script.Failover;
import dev.balsa.lab.script.LabCluster;
import dev.balsa.lab.script.Repair;
import dev.balsa.lab.script.Report;
import dev.balsa.lab.script.RunPlan;
import dev.balsa.lab.script.Torture;
import dev.balsa.lab.submission.Inspection;
import dev.balsa.lab.submission.Student;
import dev.balsa.server.process.ExitCode;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code lab} command: runs a cluster and injects faults, interactively or automatically. Not
 * thread-safe.
 */
@Command(
    name = "lab",
    mixinStandardHelpOptions = true,
    description = {
      "Runs a three-node Raft cluster: elect a leader, stop it, and watch it rejoin.",
      "On a terminal, the lab explains each step and waits for you. Otherwise, or with --auto, it "
          + "runs and checks all steps automatically."
    },
    subcommands = {
      InitCommand.class,
      DirectoryCommands.Reset.class,
      DirectoryCommands.Ps.class,
      DirectoryCommands.Stop.class,
      DirectoryCommands.Explain.class,
      SubmissionCommands.Submit.class,
      SubmissionCommands.Check.class,
      SubmissionCommands.Grade.class,
      TmuxCommand.class
    })
public final class LabCommand implements Callable<Integer> {
  private static final double PAUSE_AUTO = 1;
  private static final double PAUSE_INTERACTIVE = 5;
  private static final int SIZE = 3;
  private static final int STEP_SECONDS_MAX = 2;
  private static final String TRANSCRIPT = "transcript.txt";

  @Mixin private LabOptions options = new LabOptions();

  @Option(names = "--auto", description = "Run and check all steps automatically.")
  private boolean auto;

  @Option(
      names = "--thorough",
      description = "Like --auto, but observe each state for longer; takes several minutes.")
  private boolean thorough;

  @Option(
      names = "--page",
      description = "Start the nodes and open a live page with buttons that inject faults.")
  private boolean page;

  @Option(
      names = "--no-browser",
      description = "With --page, print the URL instead of opening a browser.")
  private boolean noBrowser;

  /** An action that fails if its directory or ports are in use. */
  private interface Action {
    boolean run(RunPlan plan, Report report)
        throws IOException, InterruptedException, BusyException;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (page) {
      Layout layout = options.settings(null).layout(options.chosenDirectory());
      if (!new ProcessRegistry(layout.directory()).alive().isEmpty()) {
        return showRunning(layout);
      }
      return act(
          options.plan(PAUSE_INTERACTIVE, false), options.settings(null).size(), true, this::show);
    }
    if (auto || thorough || !Terminal.present()) {
      return act(
          options.plan(PAUSE_AUTO, thorough),
          AutoRun.SIZE_MAX,
          true,
          (plan, report) -> new AutoRun(plan, report).run());
    }
    return act(options.plan(PAUSE_INTERACTIVE, false), SIZE, false, GuidedRun::run);
  }

  /** Shows nodes that another process started, so the page cannot control them. */
  private int showRunning(Layout layout) throws IOException, InterruptedException {
    byte[] built = BuiltPage.read(ProcessBuilder.Redirect.INHERIT);
    try (Observation observation = Observation.readOnly(layout);
        PageServer server =
            new PageServer(built, 0, new PageServer.Source.Live(observation.events(), null))) {
      System.out.println("Nodes are already running. Start and stop them in their own terminals.");
      System.out.println("The page is at " + server.address() + " until you press Ctrl-C.");
      if (!noBrowser) {
        BuiltPage.open(server.address());
      }
      new CountDownLatch(1).await();
    }
    return ExitCode.DONE.number();
  }

  private boolean show(RunPlan plan, Report report)
      throws IOException, InterruptedException, BusyException {
    byte[] built = BuiltPage.read(ProcessBuilder.Redirect.INHERIT);
    DirectorySettings settings = options.settings(null);
    Layout layout = plan.layout("", settings.size());
    Directory.clear(layout);
    try (LabCluster labCluster = LabCluster.create(plan, layout, List.of());
        PageServer server = labCluster.serve(built)) {
      report.print("The page is at " + server.address() + " until you press Ctrl-C.");
      if (!noBrowser) {
        BuiltPage.open(server.address());
      }
      labCluster.cluster().startAll();
      new CountDownLatch(1).await();
    }
    return true;
  }

  @Command(
      name = "watch",
      description = "Shows all nodes in this terminal, with keys to start, stop and isolate them.",
      mixinStandardHelpOptions = true)
  int watch(
      @Mixin LabOptions watchOptions,
      @Option(
              names = "--size",
              description = "Number of nodes (default: as set by 'lab init', otherwise 3).")
          @Nullable Integer size) {
    if (!Terminal.present()) {
      System.err.println(
          "'lab watch' requires an interactive terminal. Use 'balsa lab --auto' without one.");
      return ExitCode.USAGE.number();
    }
    DirectorySettings settings = watchOptions.settings(size);
    return attempt(
        watchOptions.plan(PAUSE_INTERACTIVE, false),
        settings.size(),
        false,
        (plan, report) -> {
          settings.write(plan.directory());
          try (LabCluster labCluster =
              LabCluster.create(plan, plan.layout("", settings.size()), List.of())) {
            Watch.run(labCluster);
          }
          return true;
        });
  }

  @Command(
      name = "rounds",
      description = "Stops and restarts the leader repeatedly, and checks each round.",
      mixinStandardHelpOptions = true)
  int rounds(
      @Mixin LabOptions roundsOptions,
      @Option(
              names = "--count",
              description = "Number of rounds (default: 20).",
              defaultValue = "20")
          int count) {
    atLeastOne("--count", count);
    return act(
        roundsOptions.plan(PAUSE_AUTO, false),
        SIZE,
        true,
        (plan, report) -> CrashRounds.run(plan, report, count));
  }

  @Command(
      name = "failover",
      description = "Measures how long writes fail after kill -9 of the leader.",
      mixinStandardHelpOptions = true)
  int failover(
      @Mixin LabOptions failoverOptions,
      @Option(
              names = "--rounds",
              description = "Number of rounds (default: 20).",
              defaultValue = "20")
          int count,
      @Option(names = "--size", description = "Number of nodes (default: 3).", defaultValue = "3")
          int size) {
    atLeastOne("--rounds", count);
    Check.range("--size", size, 3, Layout.SIZE_MAX);
    return act(
        failoverOptions.plan(PAUSE_AUTO, false),
        size,
        true,
        (plan, report) -> Failover.run(plan, report, count, size));
  }

  @Command(
      name = "torture",
      description = "Kills random nodes under load and checks that no acknowledged write is lost.",
      mixinStandardHelpOptions = true)
  int torture(
      @Mixin LabOptions tortureOptions,
      @Option(
              names = "--kills",
              description = "Number of kills or other faults (default: 200).",
              defaultValue = "200")
          int kills,
      @Option(
              names = "--max-seconds",
              description = "Stop killing after this time, and run the checks (default: no limit).",
              defaultValue = "" + Integer.MAX_VALUE)
          int seconds,
      @Option(
              names = "--seed",
              description = "Seed that selects which nodes are killed, and when (default: 1).",
              defaultValue = "1")
          long seed,
      @Option(names = "--nodes", description = "Number of nodes (default: 3).", defaultValue = "3")
          int nodes,
      @Option(
              names = "--writers",
              description = "Number of writer threads (default: 4).",
              defaultValue = "4")
          int writers,
      @Option(
              names = "--rate",
              description = "Writes per second (default: 200).",
              defaultValue = "200")
          int rate,
      @Option(
              names = "--changes",
              description =
                  "Also demote and promote members during the run, using joint consensus.")
          boolean changes,
      @Option(
              names = "--faults",
              paramLabel = "LIST",
              description =
                  "Comma-separated faults: "
                      + Fault.NAMES
                      + " (default: mostly kill, and occasionally kill-two, wrong-members and "
                      + "stale-directory).")
          @Nullable String faults) {
    Torture.Settings settings =
        new Torture.Settings(
            kills, seconds, seed, nodes, writers, rate, Torture.faults(faults, changes, nodes));
    return act(
        tortureOptions.plan(PAUSE_AUTO, false),
        nodes,
        true,
        (plan, report) -> Torture.run(plan, report, settings));
  }

  @Command(
      name = "rebuild",
      description = "Shows how a leader repairs a conflicting log, and when it sends a snapshot.",
      mixinStandardHelpOptions = true)
  int rebuild(
      @Mixin LabOptions rebuildOptions,
      @Option(
              names = "--step",
              paramLabel = "SECONDS",
              description =
                  "How long the leader waits after each decrement of nextIndex (default: 1).",
              defaultValue = "1")
          double stepSeconds) {
    if (!(stepSeconds >= 0 && stepSeconds <= STEP_SECONDS_MAX)) {
      throw new IllegalArgumentException(
          "--step is " + stepSeconds + "; it must be from 0 to " + STEP_SECONDS_MAX + " seconds");
    }
    return act(
        rebuildOptions.plan(PAUSE_AUTO, false),
        SIZE,
        true,
        (plan, report) -> Repair.run(plan, report, stepSeconds));
  }

  private static void atLeastOne(String name, int value) {
    if (value < 1) {
      throw new IllegalArgumentException(name + " is " + value + "; it must be at least 1");
    }
  }

  /**
   * Runs an action that first deletes the previous run. Fails instead if that run is a student's
   * finished work.
   */
  private static int act(RunPlan plan, int size, boolean printing, Action act) {
    Path directory = plan.directory().toAbsolutePath().normalize();
    return DirectoryCommands.runReportingErrors(() -> {
      if (Files.exists(directory.resolve(Student.FILE))
          && new ProcessRegistry(directory).alive().isEmpty()
          && Inspection.ofDirectory(directory).passed()) {
        System.err.println(
            directory
                + " contains your finished run, which this command would delete. Use another"
                + " --dir, or delete the run first: balsa lab reset --dir "
                + directory);
        return ExitCode.USAGE.number();
      }
      return attempt(plan, size, printing, act);
    });
  }

  /**
   * Runs an action with a report. On failure, prints the cause and returns the matching exit code.
   */
  private static int attempt(RunPlan plan, int size, boolean printing, Action act) {
    PrintStream out =
        printing
            ? System.out
            : new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    try {
      LabNodes.checkFree(plan.layout("", size));
      return reported(plan, out, act);
    } catch (BusyException busy) {
      System.err.println(busy.getMessage());
      return busy.portBusy() ? ExitCode.ADDRESS_BUSY.number() : ExitCode.SECOND_COPY.number();
    } catch (IOException | UncheckedIOException failed) {
      System.err.println("The lab failed: " + failed.getMessage());
      return ExitCode.FAILED.number();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return ExitCode.INTERRUPTED.number();
    }
  }

  private static int reported(RunPlan plan, PrintStream out, Action act)
      throws IOException, InterruptedException, BusyException {
    Path directory = plan.directory().toAbsolutePath().normalize();
    try (Report report = new Report(out, directory.resolve(TRANSCRIPT))) {
      report.print("Balsa lab in " + directory);
      boolean good = act.run(plan, report);
      System.out.println("Files and transcript: " + directory);
      if (!Student.of(directory).equals(Student.NONE)) {
        System.out.println("To submit your work: balsa lab submit --dir " + plan.directory());
      }
      return good ? ExitCode.DONE.number() : ExitCode.FAILED.number();
    }
  }
}
