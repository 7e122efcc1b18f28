package dev.balsa.cli.backup;

import dev.balsa.cli.client.EndpointOptions;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.etcd.admin.TakeSnapshotRequest;
import dev.balsa.etcd.client.AdminRpc;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.server.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Triggers a snapshot on a member. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "snapshot",
    mixinStandardHelpOptions = true,
    subcommands = SnapshotSaveCommand.class,
    description = {
      "Triggers a snapshot of a member's state.",
      "Members also take snapshots automatically. A snapshot speeds up restarts and "
          + "allows the preceding log entries to be deleted."
    },
    footer = {
      "",
      "Examples:",
      "  balsa snapshot                             # the first member that responds",
      "  balsa snapshot --endpoints 10.0.0.2:2379   # a specific member",
      "  balsa snapshot save snapshot.db            # download a backup instead",
      "",
      "The snapshot is written in the background. Once it is durable, 'balsa status "
          + "--json' reports it as snapshotIndex."
    })
public final class SnapshotCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private EndpointOptions endpoints;

  @Option(names = "--json", description = "Print the snapshot's last index as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    long index;
    try (EtcdClient client = endpoints.client()) {
      index =
          client.call(AdminRpc.TAKE_SNAPSHOT, TakeSnapshotRequest.getDefaultInstance()).getIndex();
    }
    spec.commandLine()
        .getOut()
        .println(
            json
                ? new JsonWriter().number("index", index).end()
                : "A snapshot of the state after entry " + index + " is being written.");
    return ExitCode.DONE.number();
  }
}
