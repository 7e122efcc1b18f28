package dev.balsa.lab;

import dev.balsa.lab.nodefiles.DirectorySettings;
import dev.balsa.lab.script.RunPlan;
import dev.balsa.lab.transcript.Assignment;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that all lab commands share. */
final class LabOptions {
  private static final double ATTENDED_PAUSE_SECONDS = 5;
  private static final double UNATTENDED_PAUSE_SECONDS = 1;
  private static final long UNATTENDED_START_TIMEOUT_MILLIS = 600_000;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "The lab directory (default: the current directory if 'lab init' created it, otherwise balsa-lab).")
  @Nullable Path directory;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description =
          "Node K listens for peers on PORT+K-1 and for clients on that port + 1000"
              + " (default: as saved in the lab directory, otherwise 8000).")
  @Nullable Integer basePort;

  @Option(
      names = "--pause",
      paramLabel = "SECONDS",
      description = "How long a new leader waits before it writes (default: 5, or 1 with --auto).")
  @Nullable Double pauseSeconds;

  @Mixin AssignmentOptions values = new AssignmentOptions();

  Path chosenDirectory() {
    return LabNodeArguments.chosenDirectory(directory);
  }

  /**
   * Creates a run plan from these options.
   *
   * @param isAttended whether someone watches the run, and can quit it if a node never starts
   * @throws IllegalArgumentException if an option is out of range
   */
  RunPlan plan(boolean isAttended) {
    double pauseDefault = isAttended ? ATTENDED_PAUSE_SECONDS : UNATTENDED_PAUSE_SECONDS;
    double pause = pauseSeconds == null ? pauseDefault : pauseSeconds;
    if (Double.isNaN(pause)) {
      throw new IllegalArgumentException("invalid --pause: must be a number");
    }
    Assignment assignment = values.assignment(chosenDirectory());
    RunPlan plan =
        new RunPlan(
            chosenDirectory(),
            settings(null).basePort(),
            Math.round(pause * 1_000),
            isAttended ? Long.MAX_VALUE : UNATTENDED_START_TIMEOUT_MILLIS,
            assignment.variable(),
            assignment.first(),
            assignment.second());
    plan.layout("", 1);
    return plan;
  }

  /**
   * Returns the directory's saved settings, overridden by these options.
   *
   * @param size the number of nodes, or null to use the saved value
   */
  DirectorySettings settings(@Nullable Integer size) {
    return DirectorySettings.read(chosenDirectory()).with(size, basePort);
  }
}
