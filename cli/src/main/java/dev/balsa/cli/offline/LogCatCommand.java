package dev.balsa.cli.offline;

import dev.balsa.cli.client.TruncationFilter;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.LogId;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.log.listing.LogItem;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.server.ExitCode;
import dev.balsa.server.events.CommandText;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Prints a log.
 *
 * <p>The files contain every entry ever appended, and an entry with an existing index truncates the
 * log at that index. The first of two passes therefore collects the truncations. Entries that a
 * running member appends between the passes are printed unchecked. Entries covered by a snapshot
 * are omitted even if they are still in the files.
 */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "cat",
    mixinStandardHelpOptions = true,
    description =
        "Prints the client commands in a member's log, in the format of the lab's .log files.",
    footer = {
      "",
      "Examples:",
      "  balsa log cat --node 1",
      "  balsa log cat --all balsa-lab/node1",
      "",
      "With --all, prints every entry with its index, term and kind, including "
          + "internal entries. Exit codes: 5 corrupt log."
    })
final class LogCatCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private LogDirectory directory;

  @Option(names = "--all", description = "Print every entry with its index, term and kind.")
  private boolean all;

  @Option(names = "--json", description = "With --all, print one JSON object per entry.")
  private boolean json;

  private LogItem.@Nullable Corruption corruption;

  @Override
  public Integer call() throws IOException {
    LogScanner scanner = directory.scanner();
    TruncationFilter truncationFilter = new TruncationFilter();
    scanner.cat(truncationFilter::record);
    truncationFilter.finish();
    PrintWriter out = spec.commandLine().getOut();
    print(truncationFilter.start(), out);
    scanner.cat(item -> {
      if (item instanceof LogItem.EntryAppended appended) {
        if (truncationFilter.keepsNext(appended.entry().index())) {
          print(appended.entry(), out);
        }
      } else if (item instanceof LogItem.Corruption found && corruption == null) {
        corruption = found;
      }
    });
    out.flush();
    LogItem.Corruption found = corruption;
    if (found != null) {
      throw directory.corrupt(found);
    }
    return ExitCode.DONE.number();
  }

  /** Prints the start of the log if the log has been compacted. */
  private void print(LogId start, PrintWriter out) {
    if (start.index() == 0 || !all) {
      return;
    }
    if (json) {
      out.println(
          new JsonWriter()
              .number("index", start.index())
              .number("term", start.term())
              .text("kind", "start")
              .end());
    } else {
      out.println(
          String.format(
              "%8d  term %-6d  start    the log begins after this entry, which is "
                  + "covered by a snapshot",
              start.index(), start.term()));
    }
  }

  private void print(Entry entry, PrintWriter out) {
    boolean command = isRequest(entry);
    if (all && json) {
      JsonWriter object =
          new JsonWriter()
              .number("index", entry.index())
              .number("term", entry.term())
              .text("kind", kind(entry));
      out.println(
          (command ? object.json("command", CommandText.json(entry.payload())) : object).end());
    } else if (all) {
      String line =
          String.format(
              "%8d  term %-6d  %-7s  %s",
              entry.index(),
              entry.term(),
              kind(entry),
              command ? CommandText.json(entry.payload()) : "");
      out.println(line.stripTrailing());
    } else if (command) {
      out.println(
          "{\"term\": "
              + entry.term()
              + ", \"command\": "
              + CommandText.json(entry.payload())
              + "}");
    }
  }

  private static boolean isRequest(Entry entry) {
    return entry.kind() == EntryKind.COMMAND && CommandText.isRequest(entry.payload());
  }

  /** Returns the name of the entry kind, or "session" for a session maintenance command. */
  private static String kind(Entry entry) {
    if (entry.kind() == EntryKind.COMMAND && !isRequest(entry)) {
      return "session";
    }
    return entry.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
