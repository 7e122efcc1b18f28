package dev.balsa.cli.client;

import dev.balsa.core.json.JsonWriter;
import dev.balsa.etcd.admin.TransferLeadershipRequest;
import dev.balsa.etcd.client.AdminRpc;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.log.directory.MemberId;
import dev.balsa.server.ExitCode;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Transfers leadership. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "transfer",
    mixinStandardHelpOptions = true,
    description = "Transfers leadership to another member, without an outage.",
    footer = {
      "",
      "Examples:",
      "  balsa transfer     # to the most up-to-date voter",
      "  balsa transfer 2",
      "  balsa transfer m2",
      "",
      "If the target does not take over within an election timeout, the current leader "
          + "continues. Exit codes: 1 rejected, 7 no leader, 8 outcome unknown."
    })
public final class TransferCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private EndpointOptions endpoints;

  @Option(names = "--json", description = "Print the new leader as JSON.")
  private boolean json;

  @Parameters(
      paramLabel = "MEMBER",
      arity = "0..1",
      description =
          "Number, name or etcd ID of the new leader (default: the most up-to-date voter).")
  private @Nullable String member;

  @Override
  public Integer call() {
    long leader;
    try (EtcdClient client = endpoints.client()) {
      long to = member == null ? 0 : MemberLookup.read(client, endpoints.timeout()).number(member);
      var request = TransferLeadershipRequest.newBuilder().setTo(to).build();
      leader = client.call(AdminRpc.TRANSFER_LEADERSHIP, request).getLeader();
    }
    spec.commandLine()
        .getOut()
        .println(
            json
                ? new JsonWriter().number("leader", leader).end()
                : "Member "
                    + (member == null ? MemberId.text(leader) : member)
                    + " is now the leader.");
    return ExitCode.DONE.number();
  }
}
