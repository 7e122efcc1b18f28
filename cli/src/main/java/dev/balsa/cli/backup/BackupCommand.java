package dev.balsa.cli.backup;

import dev.balsa.backup.Backups;
import dev.balsa.cli.output.Failure;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.log.DamagedLogException;
import dev.balsa.log.backup.LogBackup;
import dev.balsa.server.process.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Makes a {@link LogBackup}. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Saves the data of a member, which may run meanwhile.",
      "Works for 'balsa node', 'balsa etcd' and programs that embed Balsa. It links"
          + " the newest snapshot (or copies it, to another volume), copies the log, and"
          + " checks the result."
    },
    footer = {
      "",
      "Examples:",
      "  balsa backup monday --data-dir data",
      "  balsa backup /mnt/backups/monday --data-dir data --json",
      "",
      "Then copy the folder to another machine. Ends with 5 if the member's data are damaged. See docs/server/backup.md."
    })
public final class BackupCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FOLDER", description = "The backup; it must be missing or empty.")
  private Path folder;

  @Option(
      names = "--data-dir",
      required = true,
      paramLabel = "DIR",
      description = "The data directory of the member.")
  private Path directory;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    LogBackup backup;
    try {
      backup = Backups.create(directory, folder);
    } catch (DamagedLogException e) {
      throw new Failure(
          ExitCode.DAMAGED,
          "No backup was made: %s is damaged at byte %s: %s. Back up another member."
              .formatted(directory.resolve(e.file()), e.offset(), e.why()));
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(
          new JsonWriter()
              .text("time", backup.time().toString())
              .number("snapshotIndex", backup.snapshotIndex())
              .number("lastIndex", backup.lastIndex())
              .end());
    } else {
      out.printf(
          "Saved and checked %s. It can restore the state after any entry from %s to %s.%n",
          folder, backup.snapshotIndex(), backup.lastIndex());
    }
    return ExitCode.DONE.number();
  }
}
