package dev.balsa.cli;

import dev.balsa.cli.backup.BackupCommand;
import dev.balsa.cli.backup.ImportCommand;
import dev.balsa.cli.backup.RestoreCommand;
import dev.balsa.cli.backup.SnapshotCommand;
import dev.balsa.cli.client.DelCommand;
import dev.balsa.cli.client.ExplainCommand;
import dev.balsa.cli.client.GetCommand;
import dev.balsa.cli.client.MemberCommand;
import dev.balsa.cli.client.PutCommand;
import dev.balsa.cli.client.StatusCommand;
import dev.balsa.cli.client.TransferCommand;
import dev.balsa.cli.client.UpgradeCommand;
import dev.balsa.cli.help.HelpCommand;
import dev.balsa.cli.offline.CertCommand;
import dev.balsa.cli.offline.LogCommand;
import dev.balsa.cli.offline.RecoverCommand;
import dev.balsa.cli.server.ServerCommand;
import dev.balsa.cli.simulate.CheckFaultsCommand;
import dev.balsa.cli.simulate.CheckHistoryCommand;
import dev.balsa.cli.simulate.SimulateCommand;
import dev.balsa.lab.LabCommand;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Help;

/** The subcommands of {@code balsa}, grouped by task. */
final class Subcommands {
  private enum Task {
    LEARN("Learn"),
    RUN("Run"),
    USE("Use"),
    OPERATE("Operate"),
    TEST("Test"),
    HELP("Help");

    private final String heading;

    Task(String heading) {
      this.heading = heading;
    }
  }

  private record Entry(Task task, String name, String summary, Supplier<Object> factory) {}

  /** The factories are lambdas because a constructor reference would load its class. */
  private static final List<Entry> ALL =
      List.of(
          new Entry(
              Task.LEARN,
              "lab",
              "Run a guided three-node cluster and watch it fail over",
              () -> new LabCommand()),
          new Entry(
              Task.LEARN,
              "page",
              "Explore Raft step by step in a browser",
              () -> new PageCommand()),
          new Entry(Task.LEARN, "node", "Run one node of the lab", () -> new NodeCommand()),
          new Entry(
              Task.LEARN,
              "run",
              "Run a Java source file that uses the library",
              () -> new RunCommand()),
          new Entry(
              Task.RUN,
              "etcd",
              "Run a member with etcd's flags and defaults",
              () -> ServerCommand.spec()),
          new Entry(
              Task.RUN,
              "doctor",
              "Check whether this machine can run members",
              () -> new DoctorCommand()),
          new Entry(
              Task.RUN, "cert", "Generate TLS certificates for testing", () -> new CertCommand()),
          new Entry(
              Task.USE, "get", "Read a key, or all keys with a prefix", () -> new GetCommand()),
          new Entry(Task.USE, "put", "Write a key", () -> new PutCommand()),
          new Entry(
              Task.USE, "del", "Delete a key, or all keys with a prefix", () -> new DelCommand()),
          new Entry(
              Task.OPERATE,
              "status",
              "Show the leader and each member's progress",
              () -> new StatusCommand()),
          new Entry(
              Task.OPERATE,
              "explain",
              "Diagnose why a cluster is not working",
              () -> new ExplainCommand()),
          new Entry(
              Task.OPERATE,
              "member",
              "List, add, promote, replace, move or remove members",
              () -> new MemberCommand()),
          new Entry(
              Task.OPERATE,
              "transfer",
              "Transfer leadership to another member",
              () -> new TransferCommand()),
          new Entry(
              Task.OPERATE,
              "upgrade",
              "Raise the cluster level after a rolling upgrade",
              () -> new UpgradeCommand()),
          new Entry(
              Task.OPERATE,
              "snapshot",
              "Make a member take a snapshot, or save one to a file",
              () -> new SnapshotCommand()),
          new Entry(
              Task.OPERATE,
              "backup",
              "Back up a member's data directory",
              () -> new BackupCommand()),
          new Entry(
              Task.OPERATE,
              "restore",
              "Create a new cluster from a backup",
              () -> new RestoreCommand()),
          new Entry(
              Task.OPERATE,
              "import",
              "Create a new cluster from etcd's data",
              () -> new ImportCommand()),
          new Entry(
              Task.OPERATE,
              "recover",
              "Rebuild a cluster that has permanently lost its quorum",
              () -> new RecoverCommand()),
          new Entry(
              Task.OPERATE, "log", "Print or verify a member's Raft log", () -> new LogCommand()),
          new Entry(
              Task.TEST,
              "simulate",
              "Simulate clusters under faults and check invariants",
              () -> new SimulateCommand()),
          new Entry(
              Task.TEST,
              "check-faults",
              "Inject faults into real members and check the results",
              () -> new CheckFaultsCommand()),
          new Entry(
              Task.TEST,
              "check-history",
              "Check a recorded history for linearizability",
              () -> new CheckHistoryCommand()),
          new Entry(
              Task.HELP,
              "help",
              "Show the options and examples of a command",
              () -> new HelpCommand()),
          new Entry(Task.HELP, "faq", "Explain an error message", () -> new FaqCommand()),
          new Entry(Task.HELP, "version", "Print the version", () -> new VersionCommand()),
          new Entry(
              Task.HELP,
              "completion",
              "Print a completion script for bash and zsh",
              () -> new CompletionCommand()));

  private Subcommands() {}

  /**
   * Adds the command with the given name, or all commands if it is unknown or needs the others.
   * Creating all of them would take most of the running time of a short command.
   */
  static void addTo(CommandLine root, String name) {
    boolean isAlone = !name.equals("help") && ALL.stream().anyMatch(each -> each.name.equals(name));
    for (Entry entry : ALL) {
      if (!isAlone || entry.name.equals(name)) {
        root.addSubcommand(entry.name, entry.factory.get());
      }
    }
  }

  /** Renders the list of commands for {@code balsa --help}. */
  static String render(Help help) {
    StringBuilder text = new StringBuilder();
    for (Task task : Task.values()) {
      text.append("%n%s:%n".formatted(task.heading));
      for (Entry entry : ALL) {
        if (entry.task == task) {
          String name = help.colorScheme().commandText("%-15s".formatted(entry.name)).toString();
          text.append("  %s%s%n".formatted(name, entry.summary));
        }
      }
    }
    return text.toString();
  }
}
