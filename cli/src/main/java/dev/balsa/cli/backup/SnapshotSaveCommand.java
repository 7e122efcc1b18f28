package dev.balsa.cli.backup;

import dev.balsa.cli.client.EndpointOptions;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.log.disk.StrictFiles;
import dev.balsa.server.ExitCode;
import dev.balsa.server.migration.SnapshotDownload;
import dev.balsa.server.migration.SourceCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Downloads a snapshot, like {@code etcdctl snapshot save}. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "save",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Saves a snapshot of the store to a file, in etcd's format.",
      "The snapshot includes every write that was acknowledged before the command started. "
          + "The file appears only once it is complete and its checksum is verified."
    },
    footer = {
      "",
      "Examples:",
      "  balsa snapshot save snapshot.db",
      "  balsa snapshot save /backups --keep 7   # /backups/snapshot-TIME.db",
      "",
      "Restore it with 'balsa restore' or etcdutl. See docs/server/backup.md."
    })
public final class SnapshotSaveCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "PATH", description = "The file to write, or a directory with --keep.")
  private Path path;

  @Option(
      names = "--keep",
      paramLabel = "N",
      description =
          "Write snapshot-TIME.db in the directory, and then delete all but the newest N "
              + "such files, except those with a higher revision than the new one.")
  private @Nullable Integer keep;

  @Mixin private EndpointOptions endpoints;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    if (spec.parent().commandLine().getParseResult().matchedOptions().stream()
        .anyMatch(option -> !option.inherited())) {
      throw new IllegalArgumentException("the options must follow 'save'");
    }
    if (StrictFiles.isDirectory(path) != (keep != null)) {
      throw new IllegalArgumentException(
          keep == null
              ? path + " is a directory; name a file, or add --keep"
              : "--keep requires an existing directory, but " + path + " is not one");
    }
    SnapshotSeries series = keep == null ? null : new SnapshotSeries(path, keep);
    Path file = series == null ? path : series.file(Instant.now());
    long bytes;
    try (SourceCluster source = endpoints.source(spec.commandLine().getErr()::println)) {
      bytes = SnapshotDownload.save(source, file);
    }
    List<Path> kept = series == null ? List.of() : series.prune(file);
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(new JsonWriter().text("file", file.toString()).number("bytes", bytes).end());
    } else {
      out.printf("Saved %s (%s bytes).%n", file, bytes);
      kept.stream().filter(each -> !each.equals(file)).forEach(each -> out.println("Kept " + each));
    }
    return ExitCode.DONE.number();
  }
}
