package dev.balsa.cli.backup;

import dev.balsa.core.Check;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.internal.backup.NewCluster;
import dev.balsa.internal.backup.Salvage;
import dev.balsa.kv.StartingPoint;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.RestoreRequest;
import dev.balsa.log.backup.LogBackup;
import dev.balsa.log.backup.NewMember;
import dev.balsa.log.disk.StrictFiles;
import dev.balsa.node.Build;
import dev.balsa.server.ExitCode;
import dev.balsa.server.migration.EtcdImport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Creates a data directory from a backup or from a snapshot in etcd's format. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Creates a member of a new cluster from a backup.",
      "Run it for each member, with the same backup and the same member list. By default, "
          + "the revision is bumped past all earlier revisions and the history is compacted, "
          + "which forces every watcher to resynchronize."
    },
    footer = {
      "",
      "Examples:",
      "  balsa restore monday --data-dir new",
      "  balsa restore monday --data-dir new --id 1 --members 1=10.0.0.1:2380",
      "  balsa restore damaged --salvage --data-dir new",
      "",
      "Exit codes: 1 the original cluster is still running, 5 corrupt backup, 17 the salvage "
          + "lost data or is unverified. See docs/server/backup.md."
    })
public final class RestoreCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "BACKUP",
      description =
          "A directory from 'balsa backup', or a file from 'balsa snapshot save' or etcdctl.")
  private Path source;

  @Mixin private NewMemberArguments target;

  @Option(
      names = "--to-index",
      paramLabel = "INDEX",
      description =
          "Last entry to restore from a backup directory (default: all). Use 'balsa "
              + "log cat BACKUP' to list the entries.")
  private @Nullable Long toIndex;

  @Option(
      names = "--bump-revision",
      paramLabel = "AMOUNT",
      description =
          "Add at least this amount to the backup's revision, even if the revision that is "
              + "derived from the clock is lower. Use the same amount for every member.")
  private @Nullable Long revisionBump;

  @Option(
      names = "--salvage",
      description =
          "Restore the readable data of a damaged backup directory, or of the data directory "
              + "of a stopped member, and report whether it is verified.")
  private boolean salvages;

  @Option(
      names = "--allow-no-auth",
      description = "Salvage even if the damage may have disabled authentication.")
  private boolean allowsNoAuth;

  @Option(
      names = "--force",
      description = "Restore even if the cluster that was backed up is still running.")
  private boolean force;

  @Option(
      names = "--skip-existing",
      description =
          "Succeed without restoring if the data directory is not empty, as an init "
              + "container must.")
  private boolean skipsExisting;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    if (skipsExisting && !target.isEmpty()) {
      spec.commandLine()
          .getOut()
          .println(
              json
                  ? new JsonWriter().bool("skipped", true).end()
                  : "Skipped the restore, because the data directory is not empty.");
      return ExitCode.DONE.number();
    }
    RestoreRequest request = request();
    NewMember member = target.member();
    JsonWriter result = new JsonWriter().number("member", member.member());
    String summary;
    ExitCode code = ExitCode.DONE;
    if (salvages) {
      if (toIndex != null || !StrictFiles.isDirectory(source)) {
        throw new IllegalArgumentException(
            "--salvage requires a data directory or a directory from 'balsa backup', and cannot "
                + "be combined with --to-index");
      }
      Salvage salvage = target.salvage(source, request, force, allowsNoAuth);
      SalvageReport report = new SalvageReport(salvage, target.directory());
      summary = report.text();
      report.addTo(result);
      code = salvage.isComplete() ? ExitCode.DONE : ExitCode.SALVAGE_INCOMPLETE;
    } else if (StrictFiles.isDirectory(source)) {
      LogBackup backup = LogBackup.open(source, Build.current().highestLevel());
      warnIfClockIsBehind(backup);
      long last = Objects.requireNonNullElse(toIndex, backup.lastIndex());
      target.create(new NewCluster.Backup(backup, last, request), force);
      result.number("lastIndex", last);
      summary = "Restored the backup of " + backup.time() + " up to entry " + last + ".";
    } else if (toIndex == null) {
      NewMemberArguments.Importer file =
          (_, store) -> EtcdImport.read(source, true, store).finish();
      StoreView view = target.importStore(file, request).store().view();
      result.number("revision", view.revision());
      summary =
          "Restored " + count(view.keyCount(), "key") + " as of revision " + view.revision() + ".";
    } else {
      throw new IllegalArgumentException(
          "--to-index requires a directory from 'balsa backup', but "
              + source
              + " is not a directory");
    }
    result.number("startRevisionMin", target.startRevisionMin());
    spec.commandLine().getOut().println(json ? result.end() : summary + "\n" + target.next(member));
    return code.number();
  }

  private void warnIfClockIsBehind(LogBackup backup) {
    Instant now = Instant.now();
    if (backup.time().isAfter(now.plus(StartingPoint.CLOCK_TOLERANCE))) {
      spec.commandLine()
          .getErr()
          .printf(
              "Warning: this machine's clock (%s) is behind the time of the backup, so revisions"
                  + " and terms can go back. Check the clocks before you start the members.%n",
              now);
    }
  }

  /** Returns a number with its noun, such as "1 key" or "2 keys". */
  static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  private RestoreRequest request() {
    RestoreRequest request = target.request();
    if (request.keepsRevision() && (salvages || toIndex != null)) {
      throw new IllegalArgumentException(
          "--salvage and --to-index can drop writes, so --revision-offset must be above 0");
    }
    if (revisionBump == null) {
      return request;
    }
    if (request.isExact()) {
      throw new IllegalArgumentException("specify either --bump-revision or --revision-offset");
    }
    Check.range("--bump-revision", revisionBump, 1, RestoreRequest.REVISION_BUMP_MAX);
    return new RestoreRequest(revisionBump);
  }
}
