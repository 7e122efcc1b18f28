package dev.balsa.cli.files;

import picocli.CommandLine.Command;

/** The files of a node on disk. */
@Command(
    name = "log",
    mixinStandardHelpOptions = true,
    description = "Shows and checks the log of a node; takes no lock, so the node may be running.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {LogCatCommand.class, LogVerifyCommand.class},
    footer = {"", "Examples:", "  balsa log cat --node 1", "  balsa log verify balsa-lab/node1"})
public final class LogCommand {}
