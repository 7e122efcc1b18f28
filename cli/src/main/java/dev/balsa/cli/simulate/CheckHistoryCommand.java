package dev.balsa.cli.simulate;

import dev.balsa.cli.output.Failure;
import dev.balsa.cli.output.Faq;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.server.ExitCode;
import dev.balsa.server.SavedText;
import dev.balsa.simulator.history.Linearizability;
import dev.balsa.simulator.history.LinearizabilityResult;
import dev.balsa.simulator.history.RecordedHistory;
import dev.balsa.simulator.history.Register;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Checks recorded histories for linearizability. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "check-history",
    mixinStandardHelpOptions = true,
    description = "Checks whether recorded histories are linearizable.",
    footer = {
      "",
      "Examples:",
      "  balsa check-history etcd_002.log",
      "  balsa check-history --json *.log",
      "",
      "Each file has one event per line, in either of two formats:",
      "  INFO  jepsen.util - 0\t:invoke\t:write\t3",
      "  {:process 0, :type :invoke, :f :put, :key \"a\", :value \"3\"}",
      "",
      "All files are checked even if one fails. Exit codes: 0 all linearizable, 1 not "
          + "linearizable or undecided, 2 unreadable file."
    })
public final class CheckHistoryCommand implements Callable<Integer> {
  /** Larger files are rejected, because the search keeps the whole history in memory. */
  static final int FILE_BYTES_MAX = 64 << 20;

  @Spec private CommandSpec spec;

  @Option(names = "--json", description = "Print one JSON object per file.")
  private boolean json;

  @Parameters(arity = "1..*", paramLabel = "FILE", description = "History files to check.")
  private List<Path> files = List.of();

  /** The verdict on a file, with the reason. */
  private record FileResult(Path file, Outcome word, int operations, String reason) {
    String line() {
      return file + ": " + word.text + (reason.isEmpty() ? "" : ": " + reason);
    }

    String json() {
      return new JsonWriter()
          .text("file", file.toString())
          .text("verdict", word.text)
          .number("operations", operations)
          .text("why", reason)
          .end();
    }
  }

  /** The verdicts, ordered from best to worst. */
  private enum Outcome {
    LINEARIZABLE("linearizable"),
    NOT_LINEARIZABLE("not-linearizable"),
    UNDECIDED("undecided"),
    UNREADABLE("unreadable");

    private final String text;

    Outcome(String text) {
      this.text = text;
    }
  }

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    List<FileResult> bad = new ArrayList<>();
    Outcome worst = Outcome.LINEARIZABLE;
    for (Path file : files) {
      FileResult result = check(file);
      out.println(json ? result.json() : result.line());
      out.flush();
      if (result.word() != Outcome.LINEARIZABLE) {
        bad.add(result);
        worst = result.word().compareTo(worst) > 0 ? result.word() : worst;
      }
    }
    if (bad.isEmpty()) {
      return ExitCode.DONE.number();
    }
    boolean unreadable = worst == Outcome.UNREADABLE;
    throw new Failure(
        unreadable ? ExitCode.USAGE : ExitCode.FAILED,
        Faq.HISTORY,
        bad.size()
            + (files.size() == 1 ? " history" : " of " + files.size() + " histories")
            + (bad.size() == 1 ? " is" : " are")
            + " not linearizable"
            + (unreadable ? " or cannot be read." : "."),
        null);
  }

  private static FileResult check(Path file) {
    RecordedHistory history;
    try {
      history = RecordedHistory.parse(SavedText.read(file, FILE_BYTES_MAX).lines().toList());
    } catch (NoSuchFileException missing) {
      return new FileResult(file, Outcome.UNREADABLE, 0, "no such file; check the path");
    } catch (IOException | IllegalArgumentException e) {
      return new FileResult(file, Outcome.UNREADABLE, 0, String.valueOf(e.getMessage()));
    }
    LinearizabilityResult verdict =
        new Linearizability(Linearizability.STEPS_MAX).check(history.model(), history.operations());
    int count = history.operations().size();
    return switch (verdict) {
      case LinearizabilityResult.Linearizable none ->
          new FileResult(file, Outcome.LINEARIZABLE, count, count + " operations");
      case LinearizabilityResult.NotLinearizable no ->
          new FileResult(
              file,
              Outcome.NOT_LINEARIZABLE,
              count,
              object(no.key())
                  + "no ordering of the operations explains "
                  + String.valueOf(history.operations().get(no.stuck()))
                      .replace(Register.ABSENT, "nothing"));
      case LinearizabilityResult.OutOfSteps out ->
          new FileResult(
              file,
              Outcome.UNDECIDED,
              count,
              object(out.key()) + "gave up after " + out.steps() + " steps");
    };
  }

  private static String object(String key) {
    return key.isEmpty() ? "" : "key " + key + ": ";
  }
}
