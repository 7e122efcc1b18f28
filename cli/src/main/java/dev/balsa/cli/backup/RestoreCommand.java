package dev.balsa.cli.backup;

import dev.balsa.backup.FormerClusterRunningException;
import dev.balsa.backup.NewCluster;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.kv.StoreView;
import dev.balsa.log.backup.LogBackup;
import dev.balsa.log.backup.NewMember;
import dev.balsa.server.migration.EtcdImport;
import dev.balsa.server.process.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Makes a data directory from a backup, or from a snapshot in etcd's format. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Makes a member of a new cluster from a backup.",
      "Run it for each member, with the same backup and the same list of members. The"
          + " revision rises beyond all earlier ones and the history is compacted there, so that every"
          + " watcher lists anew."
    },
    footer = {
      "",
      "Examples:",
      "  balsa restore monday --data-dir new",
      "  balsa restore monday --data-dir new --id 1 --members 1=10.0.0.1:2380",
      "",
      "Ends with 1 if the former cluster is running, and with 5 if the backup is damaged. See"
          + " docs/server/backup.md."
    })
public final class RestoreCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "BACKUP",
      description = "A folder from 'balsa backup', or a file from 'etcdctl snapshot save'.")
  private Path source;

  @Mixin private NewMemberArguments target;

  @Option(
      names = "--to-index",
      paramLabel = "INDEX",
      description =
          "The last entry to restore from a folder (default: all). 'balsa log cat BACKUP' lists them.")
  private @Nullable Long toIndex;

  @Option(
      names = "--although-majority-answers",
      description = "Restore even if the cluster that was backed up is still running.")
  private boolean force;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    NewMember member = target.member();
    JsonWriter result = new JsonWriter().number("member", member.member());
    String restored;
    if (Files.isDirectory(source)) {
      LogBackup backup = LogBackup.open(source);
      long last = Objects.requireNonNullElse(toIndex, backup.lastIndex());
      try {
        target.create(new NewCluster.Backup(backup, last), force);
      } catch (FormerClusterRunningException e) {
        throw new IOException(
            e.getMessage() + ". To run a copy beside it, add --although-majority-answers", e);
      }
      result.number("lastIndex", last);
      restored = "the backup of " + backup.time() + " up to entry " + last;
    } else if (toIndex == null) {
      StoreView view =
          ImportCommand.withinMemory(() -> EtcdImport.read(source, true).finish()).view();
      target.create(new NewCluster.Imported(view, /* keepsRevisions= */ false), force);
      result.number("revision", view.revision());
      restored = view.keyCount() + " keys as of revision " + view.revision();
    } else {
      throw new IllegalArgumentException(
          "--to-index needs a folder from 'balsa backup', and " + source + " is none");
    }
    spec.commandLine()
        .getOut()
        .println(
            json ? result.end() : "Restored " + restored + ".\n" + NewMemberArguments.next(member));
    return ExitCode.DONE.number();
  }
}
