package dev.balsa.cli.backup;

import dev.balsa.cli.output.Failure;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.internal.backup.Backups;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.backup.LogBackup;
import dev.balsa.log.directory.DirectoryLayout;
import dev.balsa.server.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates a {@link LogBackup}. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Backs up a member's data directory. The member can keep running.",
      "Works with 'balsa etcd' and applications that embed Balsa. "
          + "Copies the latest snapshot, its state files and the log, and verifies every byte "
          + "of the copy."
    },
    footer = {
      "",
      "Examples:",
      "  balsa backup monday --data-dir data",
      "  balsa backup /mnt/backups/monday --data-dir data --json",
      "",
      "Copy the backup to another machine afterward. Exit codes: 5 the member's data "
          + "is corrupt. See docs/server/backup.md."
    })
public final class BackupCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "DIRECTORY",
      description = "Backup directory; must be empty or not exist.")
  private Path destination;

  @Option(
      names = "--data-dir",
      required = true,
      paramLabel = "DIR",
      description = "Data directory of the member.")
  private Path directory;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Path files = DirectoryLayout.find(directory);
    LogBackup backup;
    try {
      backup = Backups.create(files, destination);
    } catch (CorruptLogException e) {
      throw new Failure(
          ExitCode.CORRUPT,
          ("Backup failed: %s is corrupt at byte %s: %s. Back up another member, or see"
                  + " 'balsa restore --salvage'.")
              .formatted(files.resolve(e.file()), e.offset(), e.why()));
    }
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(
          new JsonWriter()
              .text("time", backup.time().toString())
              .number("snapshotIndex", backup.snapshotIndex())
              .number("lastIndex", backup.lastIndex())
              .number("stateFileBytes", backup.stateFileBytes())
              .end());
    } else {
      out.printf(
          "Saved and verified %s. It can restore the state at any entry from %s to %s.%n",
          destination, backup.snapshotIndex(), backup.lastIndex());
    }
    return ExitCode.DONE.number();
  }
}
