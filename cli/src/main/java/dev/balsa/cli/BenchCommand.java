package dev.balsa.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/** Points to {@code bin/bench}, because the benchmarks are not part of this jar. */
@Command(name = "bench", hidden = true)
final class BenchCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Unmatched private List<String> arguments = new ArrayList<>();

  @Override
  public Integer call() {
    String command = "bin/bench " + (arguments.isEmpty() ? "--help" : String.join(" ", arguments));
    spec.commandLine()
        .getErr()
        .println(
            "balsa: the benchmarks are a separate program; in a source checkout, run: " + command);
    return ExitCode.USAGE;
  }
}
