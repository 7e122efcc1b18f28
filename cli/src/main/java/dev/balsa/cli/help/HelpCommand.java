package dev.balsa.cli.help;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints the help of any command. Unlike picocli's help command, it finds nested commands. */
@Command(
    name = "help",
    mixinStandardHelpOptions = true,
    description = "Lists all commands, or shows the options and examples of one command.",
    footer = {"", "Examples:", "  balsa help get", "  balsa help member add"})
public final class HelpCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "COMMAND", description = "A command, and optionally its subcommand.")
  private List<String> names = new ArrayList<>();

  @Override
  public void run() {
    CommandLine command = spec.root().commandLine();
    for (String name : names) {
      CommandLine subcommand = command.getSubcommands().get(name);
      if (subcommand == null) {
        throw new UnmatchedArgumentException(command, List.of(name));
      }
      command = subcommand;
    }
    command.usage(spec.commandLine().getOut(), spec.commandLine().getColorScheme());
  }
}
