package dev.balsa.cli.offline;

import dev.balsa.cli.output.Failure;
import dev.balsa.cli.output.Faq;
import dev.balsa.lab.LabNodeArguments;
import dev.balsa.lab.nodefiles.DirectorySettings;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.log.directory.DirectoryLayout;
import dev.balsa.log.directory.FileFormats;
import dev.balsa.log.disk.StrictFiles;
import dev.balsa.log.listing.LogItem;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.node.Build;
import dev.balsa.server.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Options that select a log. */
@SuppressWarnings("NullAway.Init")
final class LogDirectory {
  @ArgGroup(multiplicity = "1")
  private Selection selection;

  @Option(
      names = "--dir",
      paramLabel = "DIRECTORY",
      description = "With --node, the lab's working directory (default: same as 'balsa node').")
  private @Nullable Path directory;

  /** Mutually exclusive ways to select the directory. */
  @SuppressWarnings("NullAway.Init")
  private static final class Selection {
    @Parameters(paramLabel = "DIR", description = "Data directory of a member.")
    private @Nullable Path directory;

    @Option(
        names = "--node",
        paramLabel = "K",
        description = "Select a lab node by number instead of specifying DIR.")
    private int node;
  }

  Path directory() throws IOException {
    Path named = selection.directory;
    if (named != null) {
      return DirectoryLayout.find(named);
    }
    if (selection.node < 1 || selection.node > Layout.SIZE_MAX) {
      throw new IllegalArgumentException(
          "there is no node "
              + selection.node
              + "; node numbers range from 1 to "
              + Layout.SIZE_MAX);
    }
    return DirectorySettings.DEFAULT
        .layout(LabNodeArguments.chosenDirectory(directory))
        .store(selection.node);
  }

  /** Returns a scanner for the log, or fails if the directory contains no log. */
  LogScanner scanner() throws IOException {
    Path directory = directory();
    if (!StrictFiles.isDirectory(directory)) {
      throw new Failure(
          ExitCode.USAGE,
          Faq.NO_LOG,
          "There is no directory "
              + directory
              + ". Specify a member's data directory, or --node K.",
          null);
    }
    FileFormats.check(directory, Build.current().highestLevel());
    LogScanner scanner = LogScanner.of(directory);
    if (scanner.verify().segments() == 0) {
      throw new Failure(
          ExitCode.USAGE,
          Faq.NO_LOG,
          "There is no log in " + directory + ". Specify a member's data directory, or --node K.",
          null);
    }
    return scanner;
  }

  Failure corrupt(LogItem.Corruption corruption) throws IOException {
    return new Failure(
        ExitCode.CORRUPT,
        "The log in "
            + directory()
            + " is corrupt: "
            + corruption.file()
            + " at byte "
            + corruption.offset()
            + ", starting at entry "
            + corruption.index()
            + ": "
            + corruption.reason()
            + ". Do not modify the directory. If other members are healthy, rejoin as a new "
            + "member with --rejoin; if this is the only member, restore a "
            + "backup or use 'balsa restore --salvage'.");
  }
}
