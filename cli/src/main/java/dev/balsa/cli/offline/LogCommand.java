package dev.balsa.cli.offline;

import picocli.CommandLine.Command;

/** Groups the commands that inspect a member's log on disk. */
@Command(
    name = "log",
    mixinStandardHelpOptions = true,
    description =
        "Prints or verifies a member's log. Takes no lock, so the member can keep running.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {LogCatCommand.class, LogVerifyCommand.class},
    footer = {"", "Examples:", "  balsa log cat --node 1", "  balsa log verify balsa-lab/node1"})
public final class LogCommand {}
