package dev.balsa.cli.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.protobuf.Message;
import dev.balsa.cli.output.Failure;
import dev.balsa.cli.output.TextTable;
import dev.balsa.etcd.admin.AddMemberRequest;
import dev.balsa.etcd.admin.MembersRequest;
import dev.balsa.etcd.admin.Membership;
import dev.balsa.etcd.admin.MoveMemberRequest;
import dev.balsa.etcd.admin.PromoteMemberRequest;
import dev.balsa.etcd.admin.RemoveMemberRequest;
import dev.balsa.etcd.admin.ReplaceMemberRequest;
import dev.balsa.etcd.client.AdminRpc;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.log.ControlCharacters;
import dev.balsa.server.ExitCode;
import dev.balsa.server.ShutdownHooks;
import dev.balsa.server.transport.AdminJson;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists the members and changes the membership. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "member",
    mixinStandardHelpOptions = true,
    description = {
      "Lists, adds, promotes, replaces, moves and removes members.",
      "Each command waits until its change is complete, but no longer than --timeout. "
          + "A new member becomes a voter once it has caught up. While the command waits, start the "
          + "new member with 'balsa etcd --initial-cluster-state existing', or with "
          + "MemberBuilder.join() if it is embedded. A server that takes the ID of a removed member "
          + "joins after ten election timeouts.",
      "MEMBER is a member's number, its name, or its ID as etcdctl prints it."
    },
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "Examples:",
      "  balsa member list",
      "  balsa member add 4 10.0.0.4:2380             # add a fourth voter",
      "  balsa member add 4 10.0.0.4:2380 --learner   # add a non-voting member",
      "  balsa member promote 4                       # make the learner a voter",
      "  balsa member replace 3 5 10.0.0.5:2380       # replace member 3 with 5",
      "  balsa member remove m3                       # remove and stop the member m3",
      "  balsa member move 2 10.0.0.9:2380            # change a member's address",
      "",
      "A change that would lose quorum is rejected. Exit codes: 1 rejected, 7 no "
          + "leader, 8 still in progress (check with 'balsa member list')."
    })
public final class MemberCommand {
  @Spec private CommandSpec spec;

  /** Options shared by all subcommands. */
  static final class Common {
    /** Enough for a new member to start and to copy a store of several GiB. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(5);

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

    @Mixin private EndpointOptions endpoints;

    @Option(names = "--json", description = "Print the members as one JSON object.")
    private boolean json;

    int list(CommandSpec spec) {
      try (EtcdClient client = endpoints.client()) {
        return print(spec, client.call(AdminRpc.MEMBERS, MembersRequest.getDefaultInstance()));
      }
    }

    <Q extends Message> int change(
        CommandSpec spec, Rpc<Q, Membership> rpc, Function<MemberLookup, Q> request) {
      PrintWriter err = spec.commandLine().getErr();
      Thread shutdownHook =
          new Thread(
              () -> {
                err.println(
                    "If the change has started, it will continue; check with 'balsa member "
                        + "list'.");
                err.flush();
              },
              "shutdownHook");
      Runtime.getRuntime().addShutdownHook(shutdownHook);
      try (EtcdClient client = endpoints.client()) {
        MemberLookup names = MemberLookup.read(client, endpoints.timeout());
        CompletableFuture<Membership> change =
            client.callAsync(rpc, request.apply(names), endpoints.timeoutOr(CHANGE_TIMEOUT));
        return print(spec, await(change, () -> awaited(client, names), err));
      } catch (ClientException.Unknown unknown) {
        throw new Failure(
            ExitCode.UNKNOWN,
            "The outcome of the change is not known yet: "
                + unknown.getMessage()
                + ". If it has started, it will continue. Run 'balsa member list' to see "
                + "its progress, and 'balsa explain' to see which members it is waiting "
                + "for.");
      } finally {
        ShutdownHooks.remove(shutdownHook);
      }
    }

    /** Waits for a change, and prints what it waits for whenever that changes. */
    private static Membership await(
        CompletableFuture<Membership> change, Supplier<String> awaited, PrintWriter err) {
      for (String printed = ""; ; ) {
        try {
          return change.copy().orTimeout(PROGRESS_INTERVAL.toMillis(), MILLISECONDS).join();
        } catch (CompletionException e) {
          if (e.getCause() instanceof RuntimeException failure) {
            throw failure;
          }
        }
        String now = awaited.get();
        if (!now.equals(printed) && !change.isDone()) {
          err.println("Waiting for " + now + ".");
          err.flush();
        }
        printed = now;
      }
    }

    private static String awaited(EtcdClient client, MemberLookup names) {
      Membership now;
      try {
        now = client.call(AdminRpc.MEMBERS, MembersRequest.getDefaultInstance(), PROGRESS_INTERVAL);
      } catch (ClientException silent) {
        return "the cluster to respond";
      }
      List<String> behind =
          now.getMembersList().stream()
              .filter(member -> member.getKind().equals("catching-up"))
              .map(names::describe)
              .toList();
      if (!behind.isEmpty()) {
        return String.join(" and ", behind) + " to start and catch up";
      }
      return now.getChanging() ? "a majority to commit the change" : "a leader to start the change";
    }

    private int print(CommandSpec spec, Membership membership) {
      PrintWriter out = spec.commandLine().getOut();
      if (json) {
        out.println(AdminJson.write(membership));
        return ExitCode.DONE.number();
      }
      TextTable table = new TextTable("MEMBER", "KIND", "ADDRESS", "ETCD-ID", "NAME");
      for (Membership.Member member : membership.getMembersList()) {
        String address = member.getAddress();
        table.add(
            member.getName(),
            member.getKind(),
            address.isEmpty() ? "-" : address,
            member.getEtcdId(),
            member.getEtcdName().isEmpty() ? "-" : ControlCharacters.mask(member.getEtcdName()));
      }
      table.print(out);
      if (membership.getChanging()) {
        out.println("A change is in progress (entry " + membership.getIndex() + ").");
      }
      return ExitCode.DONE.number();
    }
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Lists the members, as reported by the first member that responds.",
      footer = {
        "",
        "Examples:",
        "  balsa member list",
        "  balsa member list --json --endpoints 10.0.0.1:2379"
      })
  int list(@Mixin Common common) {
    return common.list(spec);
  }

  @Command(
      name = "add",
      mixinStandardHelpOptions = true,
      description = "Adds a member. For a voter, waits until it has started and caught up.",
      footer = {
        "",
        "Examples:",
        "  balsa member add 4 10.0.0.4:2380",
        "  balsa member add 4 10.0.0.4:2380 --learner"
      })
  int add(
      @Mixin Common common,
      @Parameters(paramLabel = "ID", description = "ID of the new member; must not be in use.")
          long id,
      @Parameters(paramLabel = "HOST:PORT", description = "Peer address of the new member.")
          String address,
      @Option(
              names = "--learner",
              description = "Add as a learner, which replicates the log but does not vote.")
          boolean learner) {
    return common.change(
        spec,
        AdminRpc.ADD_MEMBER,
        _ ->
            AddMemberRequest.newBuilder()
                .setId(id)
                .setAddress(address)
                .setLearner(learner)
                .build());
  }

  @Command(
      name = "promote",
      mixinStandardHelpOptions = true,
      description = "Promotes a learner to a voter once it has caught up.",
      footer = {
        "",
        "Examples:",
        "  balsa member promote 4",
        "  balsa member promote 4 --endpoints 10.0.0.1:2379"
      })
  int promote(
      @Mixin Common common,
      @Parameters(paramLabel = "MEMBER", description = "Number, name or etcd ID of the learner.")
          String member) {
    return common.change(
        spec,
        AdminRpc.PROMOTE_MEMBER,
        names -> PromoteMemberRequest.newBuilder().setId(names.number(member)).build());
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = "Removes a member. If the member is running, it is notified and stops.",
      footer = {
        "",
        "Examples:",
        "  balsa member remove 3",
        "  balsa member remove 3 --endpoints 10.0.0.1:2379"
      })
  int remove(
      @Mixin Common common,
      @Parameters(paramLabel = "MEMBER", description = "Number, name or etcd ID of the member.")
          String member) {
    return common.change(
        spec,
        AdminRpc.REMOVE_MEMBER,
        names -> RemoveMemberRequest.newBuilder().setId(names.number(member)).build());
  }

  @Command(
      name = "replace",
      mixinStandardHelpOptions = true,
      description = {
        "Replaces a voter with a new one in a single step.",
        "Until the new voter has caught up, no other voter can be changed, and removing the new "
            + "one cancels the replacement."
      },
      footer = {
        "",
        "Examples:",
        "  balsa member replace 3 5 10.0.0.5:2380",
        "  balsa member replace 3 5 10.0.0.5:2380 --endpoints 10.0.0.1:2379"
      })
  int replace(
      @Mixin Common common,
      @Parameters(
              paramLabel = "OLD",
              description =
                  "Number, name or etcd ID of the member to remove; it does not have to be running.")
          String member,
      @Parameters(paramLabel = "NEW", description = "ID of the new member; must not be in use.")
          long by,
      @Parameters(paramLabel = "HOST:PORT", description = "Peer address of the new member.")
          String address) {
    return common.change(
        spec,
        AdminRpc.REPLACE_MEMBER,
        names ->
            ReplaceMemberRequest.newBuilder()
                .setId(names.number(member))
                .setBy(by)
                .setAddress(address)
                .build());
  }

  @Command(
      name = "move",
      mixinStandardHelpOptions = true,
      description = "Updates the peer address of a member. The member keeps its ID.",
      footer = {
        "",
        "Examples:",
        "  balsa member move 2 10.0.0.9:2380",
        "  balsa member move 2 10.0.0.9:2380 --endpoints 10.0.0.1:2379"
      })
  int move(
      @Mixin Common common,
      @Parameters(paramLabel = "MEMBER", description = "Number, name or etcd ID of the member.")
          String member,
      @Parameters(paramLabel = "HOST:PORT", description = "New peer address.") String address) {
    return common.change(
        spec,
        AdminRpc.MOVE_MEMBER,
        names ->
            MoveMemberRequest.newBuilder().setId(names.number(member)).setAddress(address).build());
  }
}
