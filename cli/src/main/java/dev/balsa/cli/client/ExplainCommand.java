package dev.balsa.cli.client;

import dev.balsa.cli.output.Failure;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.etcd.admin.ExplainRequest;
import dev.balsa.etcd.admin.Explanation;
import dev.balsa.etcd.admin.MemberStatus;
import dev.balsa.etcd.admin.MemberStatusRequest;
import dev.balsa.etcd.client.AdminRpc;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.log.directory.MemberId;
import dev.balsa.net.HostPort;
import dev.balsa.server.ExitCode;
import dev.balsa.server.transport.AdminJson;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Requests a diagnosis from each member. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "explain",
    mixinStandardHelpOptions = true,
    description = {
      "Diagnoses why a cluster is not working.",
      "Each member reports why there is no leader, which members are delaying commits, "
          + "why reads are blocked, and the progress of any membership change or upgrade."
    },
    footer = {
      "",
      "Examples:",
      "  balsa explain",
      "  balsa explain --json --endpoints 10.0.0.1:2379,10.0.0.2:2379",
      "",
      "Exit codes: 0 at least one member responded, 1 the members belong to different "
          + "clusters, 7 no member responded."
    })
public final class ExplainCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private EndpointOptions endpoints;

  @Option(names = "--json", description = "Print one JSON object per member.")
  private boolean json;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    Map<String, String> clusters = new LinkedHashMap<>();
    for (InetSocketAddress address : endpoints.addresses()) {
      try (EtcdClient client = endpoints.client(List.of(address))) {
        Explanation explanation =
            client.call(AdminRpc.EXPLAIN, ExplainRequest.getDefaultInstance());
        MemberStatus status =
            client.call(AdminRpc.STATUS, MemberStatusRequest.getDefaultInstance());
        clusters.put(HostPort.format(address), status.getCluster());
        if (json) {
          out.println(AdminJson.write(explanation));
        } else {
          out.println(
              "Member "
                  + MemberId.text(explanation.getMember())
                  + ", client address "
                  + HostPort.format(address));
          explanation.getLinesList().forEach(line -> out.println("  " + line));
        }
      } catch (ClientException silent) {
        String problem = HostPort.format(address) + ": " + silent.reason();
        out.println(
            json
                ? new JsonWriter()
                    .text("endpoint", HostPort.format(address))
                    .text("error", problem)
                    .end()
                : "No response from " + problem);
      }
    }
    if (clusters.isEmpty()) {
      throw new Failure(ExitCode.UNAVAILABLE, EndpointOptions.NO_RESPONSE);
    }
    EndpointOptions.rejectDifferentClusters(clusters);
    return ExitCode.DONE.number();
  }
}
