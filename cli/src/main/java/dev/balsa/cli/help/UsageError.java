package dev.balsa.cli.help;

import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Reports an invalid command line with a suggested correction or examples, and a pointer to help.
 */
public final class UsageError {
  private static final int EXAMPLES = 2;

  private UsageError() {}

  /** Prints the report to the command's error stream. */
  public static void print(ParameterException error) {
    CommandLine command = error.getCommandLine();
    CommandSpec spec = command.getCommandSpec();
    String message = String.valueOf(error.getMessage()).replaceFirst("^Error: ", "");
    List<String> suggestions = List.of();
    boolean isUnknownCommand = false;
    if (error instanceof UnmatchedArgumentException unmatched
        && !unmatched.getUnmatched().isEmpty()) {
      String word = unmatched.getUnmatched().getFirst();
      if (word.startsWith("-")) {
        suggestions = Suggestions.options(spec, word.split("=", 2)[0]);
      } else if (!spec.subcommands().isEmpty()) {
        isUnknownCommand = true;
        message = "Unknown command '" + word + "'";
        suggestions = Suggestions.commands(spec, word);
      }
    }

    PrintWriter err = command.getErr();
    err.println(command.getColorScheme().errorText("balsa: " + message));
    if (!suggestions.isEmpty()) {
      err.println("Did you mean '" + String.join("' or '", suggestions) + "'?");
    } else if (!isUnknownCommand && !examples(spec).isEmpty()) {
      err.println();
      err.println("Examples:");
      examples(spec).stream().limit(EXAMPLES).forEach(err::println);
      err.println();
    }
    String help = spec.qualifiedName().replaceFirst("^balsa", "balsa help");
    err.println("Run '" + help + "' for more information.");
  }

  /** Returns the examples in a command's footer, each with its continuation lines. */
  private static List<String> examples(CommandSpec spec) {
    String footer = String.join("\n", spec.usageMessage().footer());
    return Arrays.stream(footer.split("(?<!\\\\)\n", -1))
        .filter(line -> line.startsWith("  " + spec.qualifiedName()))
        .toList();
  }
}
