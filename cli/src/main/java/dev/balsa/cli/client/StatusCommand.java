package dev.balsa.cli.client;

import dev.balsa.cli.output.Failure;
import dev.balsa.cli.output.Table;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.etcd.admin.MemberStatus;
import dev.balsa.etcd.admin.MemberStatusRequest;
import dev.balsa.etcd.client.AdminRpc;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.log.directory.MemberId;
import dev.balsa.server.process.ExitCode;
import dev.balsa.server.transport.AdminJson;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints the status of each member. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = "Shows each member's ID, role, leader and progress.",
    footer = {
      "",
      "Examples:",
      "  balsa status",
      "  balsa status --json --endpoints 10.0.0.1:2379,10.0.0.2:2379",
      "",
      "Exit codes: 0 a member reports a leader, 1 the members belong to different "
          + "clusters, 7 no leader or no response."
    })
public final class StatusCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private Endpoints endpoints;

  @Option(names = "--json", description = "Print one JSON object per member.")
  private boolean json;

  /** The status of one member, or the reason why the request failed. */
  private record EndpointStatus(String endpoint, @Nullable MemberStatus status, String problem) {}

  @Override
  public Integer call() {
    List<EndpointStatus> all = query(endpoints.addresses());
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      all.forEach(found -> out.println(json(found)));
    } else {
      table(all).print(out);
    }
    boolean led =
        all.stream()
            .anyMatch(found -> {
              MemberStatus status = found.status();
              return status != null && status.getLeader() != 0;
            });
    if (!led) {
      boolean silent = all.stream().allMatch(found -> found.status() == null);
      throw new Failure(
          ExitCode.UNAVAILABLE,
          silent
              ? Endpoints.NO_RESPONSE
              : "No member reports a leader. A majority of the members must be running "
                  + "and able to reach each other.");
    }
    Map<String, String> clusters = new LinkedHashMap<>();
    for (EndpointStatus found : all) {
      MemberStatus status = found.status();
      if (status != null) {
        clusters.put(found.endpoint(), status.getCluster());
      }
    }
    Endpoints.rejectDifferentClusters(clusters);
    return ExitCode.DONE.number();
  }

  private List<EndpointStatus> query(List<InetSocketAddress> addresses) {
    List<CompletableFuture<EndpointStatus>> asked = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (InetSocketAddress address : addresses) {
        asked.add(CompletableFuture.supplyAsync(() -> query(address), threads));
      }
    }
    return asked.stream().map(CompletableFuture::join).toList();
  }

  private EndpointStatus query(InetSocketAddress address) {
    try (EtcdClient client = endpoints.client(List.of(address))) {
      MemberStatus status = client.call(AdminRpc.STATUS, MemberStatusRequest.getDefaultInstance());
      return new EndpointStatus(Endpoints.text(address), status, "");
    } catch (ClientException failure) {
      return new EndpointStatus(Endpoints.text(address), null, failure.reason());
    }
  }

  private static Table table(List<EndpointStatus> all) {
    Table table =
        new Table(
            "ENDPOINT",
            "NODE",
            "ROLE",
            "TERM",
            "LEADER",
            "LAST",
            "COMMIT",
            "APPLIED",
            "KEYS",
            "LEASES",
            "WATCHERS",
            "HEARD");
    for (EndpointStatus found : all) {
      MemberStatus status = found.status();
      if (status == null) {
        table.add(found.endpoint(), "-", found.problem());
      } else {
        table.add(
            found.endpoint(),
            MemberId.text(status.getMember()),
            role(status),
            status.getTerm(),
            status.getLeader() == 0 ? "none" : MemberId.text(status.getLeader()),
            status.getLastIndex(),
            status.getCommitIndex(),
            status.getAppliedIndex(),
            status.getWitness() ? "-" : status.getStore().getKeys(),
            status.getWitness() ? "-" : status.getStore().getLeases(),
            status.getWatchers(),
            status.getLastContactMillis() < 0
                ? "never"
                : status.getLastContactMillis() + " ms ago");
      }
    }
    return table;
  }

  private static String role(MemberStatus status) {
    if (!status.getPhase().equals("running")) {
      return status.getPhase();
    }
    return status.getWitness() ? status.getRole() + " (witness)" : status.getRole();
  }

  private static String json(EndpointStatus found) {
    MemberStatus status = found.status();
    JsonWriter object = new JsonWriter().text("endpoint", found.endpoint());
    return (status == null
            ? object.text("error", found.problem())
            : object.json("status", AdminJson.write(status)))
        .end();
  }
}
