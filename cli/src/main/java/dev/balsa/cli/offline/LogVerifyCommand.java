package dev.balsa.cli.offline;

import dev.balsa.cli.output.Failure;
import dev.balsa.cli.output.TextTable;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.log.listing.LogItem;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.server.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Verifies a log. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description =
        "Verifies every byte of a log, its snapshot and its state files, and reports the status "
            + "of each segment.",
    footer = {
      "",
      "Examples:",
      "  balsa log verify --node 1",
      "  balsa log verify --json balsa-lab/node1",
      "",
      "A torn tail is left by a crash, contains no acknowledged writes, and is "
          + "truncated at the next start. Exit codes: 0 a member can start with this log, 5 "
          + "corrupt log or state file."
    })
final class LogVerifyCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private LogDirectory directory;

  @Option(names = "--json", description = "Print the results as one JSON object.")
  private boolean json;

  /** The result for one file. */
  private static final class Segment {
    private final String file;
    private final long firstIndex;
    private long entries;
    private String verdict = "whole";

    Segment(String file, long firstIndex) {
      this.file = file;
      this.firstIndex = firstIndex;
    }

    String json() {
      return new JsonWriter()
          .text("file", file)
          .number("firstIndex", firstIndex)
          .number("entries", entries)
          .text("verdict", verdict)
          .end();
    }
  }

  @Override
  public Integer call() throws IOException {
    LogScanner scanner = directory.scanner();
    List<Segment> segments = new ArrayList<>();
    scanner.cat(item -> add(item, segments));
    LogScanner.Verdict verdict = scanner.verify();
    List<LogItem.Corruption> corruptFiles =
        scanner.verifyFiles(verdict.files(), /* readsContents= */ true);
    corruptFiles.forEach(corruption -> add(corruption, segments));
    PrintWriter out = spec.commandLine().getOut();
    boolean isIntact = verdict.isIntact() && corruptFiles.isEmpty();
    if (json) {
      out.println(json(verdict, isIntact, segments));
    } else {
      print(verdict, isIntact, segments, out);
    }
    out.flush();
    for (LogItem finding : verdict.findings()) {
      if (finding instanceof LogItem.Corruption corruption) {
        throw directory.corrupt(corruption);
      }
    }
    if (!corruptFiles.isEmpty()) {
      LogItem.Corruption first = corruptFiles.getFirst();
      throw new Failure(
          ExitCode.CORRUPT,
          ("The state file %s is corrupt: %s. A member repairs it from another member; if this"
                  + " is a backup or the only member, restore another backup.")
              .formatted(directory.directory().resolve(first.file()), first.reason()));
    }
    return ExitCode.DONE.number();
  }

  private static void add(LogItem item, List<Segment> segments) {
    switch (item) {
      case LogItem.SegmentStart start ->
          segments.add(new Segment(start.file(), start.firstIndex()));
      case LogItem.EntryAppended appended -> segment(appended, segments).entries++;
      case LogItem.TornTail torn ->
          segment(torn, segments).verdict =
              "torn tail at byte " + torn.offset() + "; will be truncated at the next start";
      case LogItem.Corruption corruption -> {
        Segment segment = segment(corruption, segments);
        if (segment.verdict.equals("whole")) {
          segment.verdict = "CORRUPT at byte " + corruption.offset() + ": " + corruption.reason();
        }
      }
      case LogItem.HardStateChanged changed -> {}
      case LogItem.StartMoved startMoved -> {}
      case LogItem.Gap gap -> {}
      case LogItem.SnapshotFound found -> {
        Segment stand = new Segment(found.file(), 1);
        stand.entries = found.meta().index();
        stand.verdict = "whole snapshot, " + found.sizeBytes() + " bytes";
        segments.add(stand);
      }
      case LogItem.UnusableSnapshot useless ->
          segment(useless, segments).verdict =
              "corrupt at byte "
                  + useless.offset()
                  + ": "
                  + useless.reason()
                  + "; not needed and will be removed at the next start";
      case LogItem.SegmentEnd end -> {}
    }
  }

  /** Returns the item's segment, adding one if the segment header was unreadable. */
  private static Segment segment(LogItem item, List<Segment> segments) {
    for (Segment segment : segments.reversed()) {
      if (segment.file.equals(item.file())) {
        return segment;
      }
    }
    Segment unreadable = new Segment(item.file(), 0);
    segments.add(unreadable);
    return unreadable;
  }

  private static void print(
      LogScanner.Verdict verdict, boolean isIntact, List<Segment> segments, PrintWriter out) {
    TextTable table = new TextTable("SEGMENT", "FROM", "ENTRIES", "VERDICT");
    for (Segment segment : segments) {
      table.add(
          segment.file,
          segment.firstIndex == 0 ? "?" : segment.firstIndex,
          segment.entries,
          segment.verdict);
    }
    table.print(out);
    if (verdict.start().index() > 0) {
      out.println(
          "The log begins after entry "
              + verdict.start().index()
              + " of term "
              + verdict.start().term()
              + "; earlier entries are covered by a snapshot.");
    }
    FileList files = verdict.files();
    if (!files.files().isEmpty()) {
      out.printf(
          "The snapshot has %s state files with %s bytes.%n",
          files.files().size(), files.sizeBytes());
    }
    if (isIntact) {
      out.println(
          "Sound: last entry "
              + verdict.lastIndex()
              + ", term "
              + verdict.hardState().term()
              + ", "
              + (verdict.hardState().votedFor() == 0
                  ? "no vote cast."
                  : "voted for member " + verdict.hardState().votedFor() + "."));
    }
  }

  private static String json(LogScanner.Verdict verdict, boolean isIntact, List<Segment> segments) {
    return new JsonWriter()
        .bool("sound", isIntact)
        .number("lastIndex", verdict.lastIndex())
        .number("term", verdict.hardState().term())
        .number("votedFor", verdict.hardState().votedFor())
        .array("segments", segments.stream().map(Segment::json).toList())
        .number("startIndex", verdict.start().index())
        .number("startTerm", verdict.start().term())
        .number("snapshotIndex", snapshotIndex(verdict))
        .number("stateFiles", verdict.files().files().size())
        .number("stateFileBytes", verdict.files().sizeBytes())
        .end();
  }

  private static long snapshotIndex(LogScanner.Verdict verdict) {
    SnapshotMeta snapshot = verdict.snapshot();
    return snapshot == null ? 0 : snapshot.index();
  }
}
