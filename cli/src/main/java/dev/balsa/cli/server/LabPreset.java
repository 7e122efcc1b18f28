package dev.balsa.cli.server;

import dev.balsa.lab.LabNode;
import dev.balsa.lab.LabNodeArguments;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Applies {@code --node}. This is the only class of the server command that uses the lab. */
final class LabPreset {
  private LabPreset() {}

  /** Returns copies of the lab's options, for help and completion. */
  static List<OptionSpec> options() {
    return CommandSpec.forAnnotatedObject(new LabNodeArguments()).options().stream()
        .map(option -> option.toBuilder().build())
        .toList();
  }

  /** Returns whether the arguments contain one of the lab's options. */
  static boolean isSelected(List<String> arguments) {
    Set<String> names = options().stream().map(OptionSpec::longestName).collect(Collectors.toSet());
    return arguments.stream().anyMatch(word -> names.contains(word.split("=", 2)[0]));
  }

  /** Runs a lab node and returns the exit code. */
  static int run(List<String> arguments, CommandLine command) {
    LabNodeArguments lab = new LabNodeArguments();
    CommandLine parser =
        new CommandLine(lab).setUnmatchedArgumentsAllowed(true).setExpandAtFiles(false);
    Flags flags;
    try {
      flags = Flags.ofLab(parser.parseArgs(arguments.toArray(String[]::new)).unmatched());
    } catch (ParameterException invalid) {
      throw new ParameterException(command, invalid.getMessage(), invalid);
    }
    ServerLog.installConsole();
    return LabNode.run(lab, FlagSettings.member(flags), FlagSettings.server(flags));
  }
}
