package dev.balsa.cli.client;

import dev.balsa.cli.client.EndpointStatus.Failed;
import dev.balsa.cli.client.EndpointStatus.Responded;
import dev.balsa.cli.output.Confirmation;
import dev.balsa.cli.output.Failure;
import dev.balsa.cli.output.Faq;
import dev.balsa.cli.output.TextTable;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.etcd.admin.UpgradeRequest;
import dev.balsa.etcd.admin.Versions;
import dev.balsa.etcd.client.AdminRpc;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.log.directory.MemberId;
import dev.balsa.server.ExitCode;
import dev.balsa.server.transport.AdminJson;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Raises the cluster level. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "upgrade",
    mixinStandardHelpOptions = true,
    description = {
      "Raises the cluster level, which completes a rolling upgrade.",
      "Run it after all members have been restarted with the new version. Until then, they use "
          + "the formats and features of the previous version, and can return to it.",
      "This cannot be undone, so take a backup first. If the cluster is already at its highest "
          + "level, the command changes nothing."
    },
    footer = {
      "",
      "Examples:",
      "  balsa upgrade --dry-run",
      "  balsa upgrade",
      "  balsa upgrade --yes --json --endpoints 10.0.0.1:2379",
      "",
      "Exit codes: 0 the level was raised, can be raised (--dry-run) or is already the highest, "
          + "1 a member blocks the upgrade, or it was rejected or not confirmed, 2 no terminal "
          + "and no --yes, 7 no leader, 8 outcome unknown (it is safe to run the command again)."
    })
public final class UpgradeCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private EndpointOptions endpoints;

  @Option(names = "--dry-run", description = "Check whether the level can be raised, and exit.")
  private boolean dryRun;

  @Option(names = "--yes", description = "Skip the confirmation prompt.")
  private boolean yes;

  @Option(names = "--json", description = "Print the result as one JSON object.")
  private boolean json;

  @Override
  public Integer call() {
    List<Responded> members = members();
    Versions versions = members.getFirst().status().getVersions();
    int level = versions.getClusterLevel();
    int available = versions.getAvailableLevel();
    if (!json) {
      table(versions).print(spec.commandLine().getOut());
    }
    String blockers = blockers(versions);
    if (!blockers.isEmpty()) {
      print(versions, false, "The cluster is at level %d.".formatted(level));
      throw new Failure(
          ExitCode.FAILED,
          Faq.UPGRADE_BLOCKED,
          ("Cannot raise the cluster level: %s."
                  + " Try again when all members are connected and run the new version.")
              .formatted(blockers),
          null);
    }
    if (available == level) {
      print(versions, false, "The cluster is already at its highest level, %d.".formatted(level));
    } else if (dryRun) {
      print(
          versions,
          false,
          "The cluster is at level %d, and can be raised to level %d.".formatted(level, available));
    } else {
      confirm(level, available);
      int raised = raise(members, available);
      print(
          versions.toBuilder().setClusterLevel(raised).setAvailableLevel(raised).build(),
          true,
          "Raised the cluster from level %d to level %d.".formatted(level, raised));
    }
    return ExitCode.DONE.number();
  }

  /** Returns the members that have a leader. The leader comes first, because its view decides. */
  private List<Responded> members() {
    List<EndpointStatus> all = EndpointStatus.queryAll(endpoints);
    if (all.stream().allMatch(Failed.class::isInstance)) {
      for (EndpointStatus each : all) {
        if (each instanceof Failed(_, ClientException.Rejected rejected)) {
          throw rejected;
        }
      }
    }
    return EndpointStatus.withLeader(all).stream()
        .sorted(
            Comparator.comparing(each -> each.status().getLeader() != each.status().getMember()))
        .toList();
  }

  private static TextTable table(Versions versions) {
    TextTable table = new TextTable("MEMBER", "VERSION", "HIGHEST LEVEL");
    for (Versions.Member member : versions.getMembersList()) {
      if (isConnected(member)) {
        table.add(MemberId.text(member.getId()), member.getVersion(), member.getHighestLevel());
      } else {
        table.add(MemberId.text(member.getId()), "not connected");
      }
    }
    return table;
  }

  private static String blockers(Versions versions) {
    return versions.getMembersList().stream()
        .filter(Versions.Member::getBlocksUpgrade)
        .map(member ->
            isConnected(member)
                ? "member %s runs version %s, whose highest level is %d"
                    .formatted(
                        MemberId.text(member.getId()),
                        member.getVersion(),
                        member.getHighestLevel())
                : "member %s is not connected".formatted(MemberId.text(member.getId())))
        .collect(Collectors.joining("; "));
  }

  private static boolean isConnected(Versions.Member member) {
    return member.getHighestLevel() > 0;
  }

  private void confirm(int level, int available) {
    String warning =
        ("Raising the cluster from level %d to level %d cannot be undone. Afterward, the previous"
                + " version can only restore an earlier backup, so take one with 'balsa backup'"
                + " first.")
            .formatted(level, available);
    if (!yes
        && !Confirmation.ask(
            warning, "Type the new level to continue", Integer.toString(available))) {
      throw new Failure(ExitCode.FAILED, "Nothing was changed: the level did not match.");
    }
  }

  private int raise(List<Responded> members, int confirmed) {
    UpgradeRequest request = UpgradeRequest.newBuilder().setLevelMax(confirmed).build();
    try (EtcdClient client = endpoints.client(members.stream().map(Responded::address).toList())) {
      return client.call(AdminRpc.UPGRADE, request).getLevel();
    }
  }

  private void print(Versions versions, boolean raised, String text) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(
          new JsonWriter()
              .bool("raised", raised)
              .json("versions", AdminJson.write(versions))
              .end());
    } else {
      out.println();
      out.println(text);
    }
  }
}
