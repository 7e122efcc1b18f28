package dev.balsa.cli.files;

import dev.balsa.Cluster;
import dev.balsa.Member;
import dev.balsa.QuorumRecovery;
import dev.balsa.backup.NewCluster;
import dev.balsa.cli.output.Failure;
import dev.balsa.core.Configuration;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.log.directory.DirectoryLook;
import dev.balsa.log.directory.MemberId;
import dev.balsa.server.process.ExitCode;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Guides through the loss of a majority. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Makes a new cluster from a survivor when a majority is lost for good.",
      "Shows the data of the survivor, which changes nothing, and makes it, after asking, the only"
          + " member of a new cluster with the same data. The node must not run.",
      "As long as a majority can be brought back, do that instead: it loses nothing.",
      "Recover one survivor only. Two of them would be two clusters, which refuse each other."
    },
    footer = {
      "",
      "Examples:",
      "  balsa recover --id 1 --data-dir data --cluster orders",
      "  balsa recover --id 1 --data-dir data --cluster orders --as orders-2",
      "",
      "The first one shows the data of member 1. Do this on each survivor, and choose the one with"
          + " the highest last term, and of these the highest last entry. The second one makes it"
          + " the first member of cluster orders-2.",
      "",
      "Then start it with 'balsa node --cluster orders-2' and add new members with 'balsa member"
          + " add'. Ends with 1 if the answer was no or a majority can be brought back, 2 if there"
          + " is nothing of a member, 3 if the node runs, 5 if its log is damaged, 6 if the"
          + " directory belongs to another."
    })
public final class RecoverCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(names = "--id", required = true, paramLabel = "ID", description = "Which member it is.")
  private long id;

  @Option(
      names = "--address",
      paramLabel = "HOST:PORT",
      description = "Where it will listen to the others, if not where it did before.")
  private @Nullable String address;

  @Option(
      names = "--data-dir",
      required = true,
      paramLabel = "DIR",
      description = "Where it keeps its data.")
  private Path directory;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "The cluster that lost its majority (default: ${DEFAULT-VALUE}).",
      defaultValue = Cluster.NAME_STANDARD)
  private String name;

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "Do it: the name of the new cluster, which no cluster ever had.")
  private @Nullable String newName;

  @Option(names = "--yes", description = "Do not ask.")
  private boolean yes;

  @Option(
      names = "--although-majority-answers",
      description =
          "Do it although a majority of the members listens on its addresses, so that two clusters"
              + " with the same data run.")
  private boolean force;

  @Option(names = "--json", description = "Print its data as one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    if (name.equals(newName)) {
      throw new IllegalArgumentException(
          "--as is the name of the former cluster; choose one that no cluster ever had");
    }
    DirectoryLook look = QuorumRecovery.look(name, directory, id);
    if (look.members().isNone()) {
      throw new Failure(
          ExitCode.USAGE, "Member " + id + " was never let into a cluster, so it holds nothing.");
    }
    Member self = self(look);
    List<Long> answering = NewCluster.listeningVoters(look);
    out.println(json ? json(look, answering) : text(look, answering));
    String chosen = newName;
    if (chosen == null) {
      return ExitCode.DONE.number();
    }
    if (!yes && !agreed(System.console(), chosen, out)) {
      throw new Failure(ExitCode.FAILED, "Nothing was changed: the name was not repeated.");
    }
    Cluster cluster = Cluster.of(List.of(self)).name(chosen).directory(directory);
    NewCluster.createMember(new NewCluster.Survivor(name, look), cluster, id, force);
    if (!json) {
      out.println(
          "Member "
              + id
              + " is the only member of cluster "
              + chosen
              + " now. Start it with 'balsa node --id "
              + id
              + " --cluster "
              + chosen
              + " --members "
              + id
              + "="
              + self.address()
              + " …', then add others with new numbers and empty directories: 'balsa member add'."
              + " Do not recover another survivor.");
    }
    return ExitCode.DONE.number();
  }

  /** This member at the address that was named, or else the one it had. */
  private Member self(DirectoryLook look) {
    String chosen = address == null ? look.address(look.identity().memberId()) : address;
    if (chosen.isEmpty()) {
      throw new IllegalArgumentException(
          "the data do not say where member " + id + " listened; name it with --address");
    }
    Member self = Member.of(id, chosen);
    if (new InetSocketAddress(self.host(), self.port()).isUnresolved()) {
      throw new IllegalArgumentException(
          "--address is " + chosen + ", and there is no host " + self.host());
    }
    return self;
  }

  private static String texts(List<Long> members) {
    return members.isEmpty()
        ? "none"
        : members.stream().map(MemberId::text).collect(Collectors.joining(", "));
  }

  private static String json(DirectoryLook look, List<Long> answering) {
    return new JsonWriter()
        .number("lastTerm", look.lastTerm())
        .number("lastIndex", look.lastIndex())
        .number("snapshotIndex", snapshotIndex(look))
        .number("term", look.hardState().term())
        .text("lastWrite", look.lastWrite().toString())
        .array("voters", look.members().electorate().stream().map(String::valueOf).toList())
        .array("answering", answering.stream().map(String::valueOf).toList())
        .end();
  }

  private static long snapshotIndex(DirectoryLook look) {
    return look.snapshot() == null ? 0 : look.snapshot().index();
  }

  private String text(DirectoryLook look, List<Long> answering) {
    Configuration members = look.members();
    int voters = members.voters().size();
    int majority = members.majority();
    String lastWrite = look.lastWrite().truncatedTo(ChronoUnit.SECONDS).toString();
    return String.join(
        "\n",
        "Member " + id + " of cluster " + name + ", data in " + directory,
        "  voters as it knows them  " + texts(members.electorate()),
        "  others that listen now   " + texts(answering),
        "  last term                " + look.lastTerm(),
        "  last entry               " + look.lastIndex(),
        "  last written             " + lastWrite + " (by the time of the file)",
        "  newest snapshot          "
            + (look.snapshot() == null ? "none" : "after entry " + snapshotIndex(look)),
        "",
        "What may be lost: every write that was answered after "
            + lastWrite
            + ", and some before. A write is answered when "
            + majority
            + " of "
            + voters
            + " voters have it, and this member need not be one of them. So look at each survivor,"
            + " and take the one with the highest last term, and of these the highest last entry."
            + " Nothing is lost if you can look at "
            + (voters - majority + 1)
            + " of the "
            + voters
            + ".",
        "What may appear: writes whose clients were never told that they happened.");
  }

  private static boolean agreed(@Nullable Console console, String chosen, PrintWriter out) {
    if (console == null || !console.isTerminal()) {
      throw new Failure(
          ExitCode.USAGE, "This asks a question, and there is no terminal: repeat it with --yes.");
    }
    out.println();
    out.println(
        "This gives up the former cluster for good. Its other members must not be started any"
            + " more.");
    out.flush();
    return chosen.equals(console.readLine("Type the name of the new cluster to go on: "));
  }
}
