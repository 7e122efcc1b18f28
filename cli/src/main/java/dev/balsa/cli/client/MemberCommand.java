package dev.balsa.cli.client;

import com.google.protobuf.Message;
import dev.balsa.cli.output.Failure;
import dev.balsa.cli.output.Table;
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
import dev.balsa.server.process.ExitCode;
import dev.balsa.server.transport.AdminJson;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists and changes the members. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "member",
    mixinStandardHelpOptions = true,
    description = {
      "Lists, adds, promotes, replaces, moves and removes members.",
      "Start a new member with 'balsa node --join' before you add it; it votes once it has caught"
          + " up. A command waits until its change is complete."
    },
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "Examples:",
      "  balsa member list",
      "  balsa member add 4 10.0.0.4:2380             # a fourth voter",
      "  balsa member add 4 10.0.0.4:2380 --learner   # gets the log, does not vote",
      "  balsa member promote 4                       # now it votes",
      "  balsa member replace 3 5 10.0.0.5:2380       # 5 in the place of 3",
      "  balsa member remove 3                        # it is told, and stops",
      "  balsa member move 2 10.0.0.9:2380            # the same member elsewhere",
      "",
      "A change that would lose the majority is refused. Ends with 1 if it was refused, 7 if there"
          + " is no leader, and 8 if it goes on: 'balsa member list' shows how far it is."
    })
public final class MemberCommand {
  @Spec private CommandSpec spec;

  /** The options of all these commands. */
  static final class Common {
    @Mixin private Endpoints endpoints;

    @Option(names = "--json", description = "Print the members as one JSON object.")
    private boolean json;

    int list(CommandSpec spec) {
      try (EtcdClient client = endpoints.client()) {
        return print(spec, client.call(AdminRpc.MEMBERS, MembersRequest.getDefaultInstance()));
      }
    }

    <Q extends Message> int change(CommandSpec spec, Rpc<Q, Membership> rpc, Q request) {
      PrintWriter err = spec.commandLine().getErr();
      Thread shutdownHook =
          new Thread(
              () -> {
                err.println("If the change was begun, it goes on: 'balsa member list' shows it.");
                err.flush();
              },
              "shutdownHook");
      Runtime.getRuntime().addShutdownHook(shutdownHook);
      try (EtcdClient client = endpoints.client()) {
        return print(spec, client.call(rpc, request));
      } catch (ClientException.Unknown unknown) {
        throw new Failure(
            ExitCode.UNKNOWN,
            "The end of the change is not known yet: "
                + unknown.getMessage()
                + ". If it was begun, it goes on: 'balsa member list' shows it, and 'balsa explain' for"
                + " which members it waits.");
      } finally {
        remove(shutdownHook);
      }
    }

    private int print(CommandSpec spec, Membership membership) {
      PrintWriter out = spec.commandLine().getOut();
      if (json) {
        out.println(AdminJson.write(membership));
        return ExitCode.DONE.number();
      }
      Table table = new Table("MEMBER", "KIND", "ADDRESS");
      for (Membership.Member member : membership.getMembersList()) {
        String address = member.getAddress();
        table.add(member.getName(), member.getKind(), address.isEmpty() ? "-" : address);
      }
      table.print(out);
      if (membership.getChanging()) {
        out.println("A change is in progress (entry " + membership.getIndex() + ").");
      }
      return ExitCode.DONE.number();
    }

    private static void remove(Thread shutdownHook) {
      try {
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
      } catch (IllegalStateException ending) {
        // The hook is running, and says all there is to say.
      }
    }
  }

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "Lists the members, as known to the first member that responds.",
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
      description = "Adds a member that has been started with 'balsa node --join'.",
      footer = {
        "",
        "Examples:",
        "  balsa member add 4 10.0.0.4:2380",
        "  balsa member add 4 10.0.0.4:2380 --learner"
      })
  int add(
      @Mixin Common common,
      @Parameters(paramLabel = "ID", description = "Its number, which no member has now.") long id,
      @Parameters(paramLabel = "HOST:PORT", description = "Where it listens to the others.")
          String address,
      @Option(names = "--learner", description = "It gets the log and does not vote.")
          boolean learner) {
    return common.change(
        spec,
        AdminRpc.ADD_MEMBER,
        AddMemberRequest.newBuilder().setId(id).setAddress(address).setLearner(learner).build());
  }

  @Command(
      name = "promote",
      mixinStandardHelpOptions = true,
      description = "Makes a learner a voter, when it has caught up.",
      footer = {
        "",
        "Examples:",
        "  balsa member promote 4",
        "  balsa member promote 4 --endpoints 10.0.0.1:2379"
      })
  int promote(
      @Mixin Common common,
      @Parameters(paramLabel = "ID", description = "The learner's number.") long id) {
    return common.change(
        spec, AdminRpc.PROMOTE_MEMBER, PromoteMemberRequest.newBuilder().setId(id).build());
  }

  @Command(
      name = "remove",
      mixinStandardHelpOptions = true,
      description = "Removes a member, dead or alive. A living one is told so, and stops.",
      footer = {
        "",
        "Examples:",
        "  balsa member remove 3",
        "  balsa member remove 3 --endpoints 10.0.0.1:2379"
      })
  int remove(
      @Mixin Common common,
      @Parameters(paramLabel = "ID", description = "The member's number.") long id) {
    return common.change(
        spec, AdminRpc.REMOVE_MEMBER, RemoveMemberRequest.newBuilder().setId(id).build());
  }

  @Command(
      name = "replace",
      mixinStandardHelpOptions = true,
      description = "Puts a new voter in the place of another one, in one step.",
      footer = {
        "",
        "Examples:",
        "  balsa member replace 3 5 10.0.0.5:2380",
        "  balsa member replace 3 5 10.0.0.5:2380 --endpoints 10.0.0.1:2379"
      })
  int replace(
      @Mixin Common common,
      @Parameters(paramLabel = "OLD", description = "The member that leaves, dead or alive.")
          long id,
      @Parameters(paramLabel = "NEW", description = "The new one's number, never used before.")
          long by,
      @Parameters(
              paramLabel = "HOST:PORT",
              description = "Where the new one listens to the others.")
          String address) {
    return common.change(
        spec,
        AdminRpc.REPLACE_MEMBER,
        ReplaceMemberRequest.newBuilder().setId(id).setBy(by).setAddress(address).build());
  }

  @Command(
      name = "move",
      mixinStandardHelpOptions = true,
      description = "Tells the others the new address of a member; it stays the same member.",
      footer = {
        "",
        "Examples:",
        "  balsa member move 2 10.0.0.9:2380",
        "  balsa member move 2 10.0.0.9:2380 --endpoints 10.0.0.1:2379"
      })
  int move(
      @Mixin Common common,
      @Parameters(paramLabel = "ID", description = "The member's number.") long id,
      @Parameters(paramLabel = "HOST:PORT", description = "Where it listens to the others now.")
          String address) {
    return common.change(
        spec,
        AdminRpc.MOVE_MEMBER,
        MoveMemberRequest.newBuilder().setId(id).setAddress(address).build());
  }
}
