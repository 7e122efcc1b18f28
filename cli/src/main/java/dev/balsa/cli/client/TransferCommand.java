package dev.balsa.cli.client;

import dev.balsa.core.json.JsonWriter;
import dev.balsa.etcd.admin.TransferLeadershipRequest;
import dev.balsa.etcd.client.AdminRpc;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.server.process.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Hands leadership over. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "transfer",
    mixinStandardHelpOptions = true,
    description = "Transfers leadership to another member, without an outage.",
    footer = {
      "",
      "Examples:",
      "  balsa transfer     # to the voter that has most of the log",
      "  balsa transfer 2",
      "",
      "If the other one does not take over within an election timeout, the leader goes on. Ends"
          + " with 1 if it was refused, 7 if there is no leader, and 8 if the outcome is unknown."
    })
public final class TransferCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private Endpoints endpoints;

  @Option(names = "--json", description = "Print the new leader as JSON.")
  private boolean json;

  @Parameters(
      paramLabel = "ID",
      arity = "0..1",
      description = "The next leader (default: the voter that has most of the log).")
  private long to;

  @Override
  public Integer call() {
    long leader;
    try (EtcdClient client = endpoints.client()) {
      var request = TransferLeadershipRequest.newBuilder().setTo(to).build();
      leader = client.call(AdminRpc.TRANSFER_LEADERSHIP, request).getLeader();
    }
    spec.commandLine()
        .getOut()
        .println(
            json
                ? new JsonWriter().number("leader", leader).end()
                : "Member " + leader + " leads now.");
    return ExitCode.DONE.number();
  }
}
