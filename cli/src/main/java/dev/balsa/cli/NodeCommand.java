package dev.balsa.cli;

import dev.balsa.cli.server.ServerLog;
import dev.balsa.lab.LabNode;
import dev.balsa.lab.LabNodeArguments;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Runs one node of the lab in the foreground. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "node",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Runs one node of the lab.",
      "Its ports and files follow from its number. To run a server, use 'balsa etcd'."
    },
    footer = {
      "",
      "Examples:",
      "  balsa node --node 1            # and 2 and 3 in two other terminals",
      "  balsa node --node 1 --size 5   # one of five nodes",
      "",
      "Exit codes: 2 invalid option, 3 already running, 4 port in use, 5 corrupt log, 130 "
          + "Ctrl-C. See docs/reference/exit-codes.md."
    })
final class NodeCommand implements Callable<Integer> {
  @Mixin private LabNodeArguments arguments;

  @Override
  public Integer call() {
    ServerLog.installConsole();
    return LabNode.run(arguments);
  }
}
