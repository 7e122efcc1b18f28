package dev.balsa.cli;

import dev.balsa.testing.Await;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Help.Ansi;

/**
 * The result of a command that was run in this process.
 *
 * @param code the exit code
 * @param out the standard output
 * @param err the standard error
 */
public record Run(int code, String out, String err) {
  /** Runs a client command with a long timeout, unless the arguments specify one. */
  public static Run client(String... args) {
    List<String> line = new ArrayList<>(List.of(args));
    if (line.stream().noneMatch(word -> word.startsWith("--timeout"))) {
      line.add("--timeout=" + Await.LONG_TIMEOUT.toSeconds());
    }
    return of(line.toArray(String[]::new));
  }

  public static Run of(String... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code = Main.run(args, new PrintWriter(out), new PrintWriter(err), Ansi.OFF);
    return new Run(code, out.toString(), err.toString());
  }
}
