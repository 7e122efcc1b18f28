package dev.balsa.cli.offline;

import dev.balsa.Member;
import dev.balsa.cli.output.Confirmation;
import dev.balsa.cli.output.Failure;
import dev.balsa.core.Configuration;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.internal.backup.NewCluster;
import dev.balsa.internal.backup.QuorumRecovery;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.log.directory.DirectoryLayout;
import dev.balsa.log.directory.DirectorySummary;
import dev.balsa.log.directory.FencedDirectory;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.MemberId;
import dev.balsa.server.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Recovers a cluster that has permanently lost its quorum. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Creates a new cluster from a surviving member after quorum is permanently lost.",
      "Without --as, only inspects the survivor's data. With --as, asks for "
          + "confirmation and makes the survivor the only member of a new cluster with the "
          + "same data. The member must be stopped. Its directory may be fenced, or a copy from a disk snapshot.",
      "If a majority can be restarted, do that instead, because it loses no data.",
      "Recover only one survivor. Recovering two creates two separate clusters that "
          + "reject each other."
    },
    footer = {
      "",
      "Examples:",
      "  balsa recover --data-dir data",
      "  balsa recover --id 1 --data-dir data --cluster orders --as orders-2",
      "",
      "The first example inspects a member. Run it on each survivor, and choose the "
          + "one with the highest last term, breaking ties by the highest last entry. The "
          + "second example makes member 1 the first member of cluster orders-2.",
      "",
      "For a member of 'balsa etcd', take --id and --cluster from the inspection, or start it "
          + "once with --force-new-cluster instead.",
      "",
      "Exit codes: 1 not confirmed or a majority is still "
          + "available, 2 no member data, 3 the member is running, 5 corrupt log, 6 the data "
          + "belongs to another member."
    })
public final class RecoverCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description =
          "ID of the surviving member; required with --as and --cluster. Without it, the member "
              + "and its cluster are read from the data directory.")
  private long id;

  @Option(
      names = "--address",
      paramLabel = "HOST:PORT",
      description = "Peer address in the new cluster (default: the previous address).")
  private @Nullable String address;

  @Option(
      names = "--data-dir",
      required = true,
      paramLabel = "DIR",
      description = "Data directory of the member.")
  private Path directory;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "Name of the cluster that lost quorum (default: ${DEFAULT-VALUE}).",
      defaultValue = MemberConfig.NAME_DEFAULT)
  private String name;

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "Name of the recovered cluster; must not have been used before.")
  private @Nullable String newName;

  @Option(names = "--yes", description = "Skip the confirmation prompt.")
  private boolean yes;

  @Option(
      names = "--force",
      description =
          "Recover even if a majority of the members are still listening. This results "
              + "in two clusters with the same data.")
  private boolean force;

  @Option(names = "--json", description = "Print the member's state as one JSON object.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    Path files = DirectoryLayout.find(directory);
    if (!isSpecified("--id")) {
      identifyFrom(files);
    }
    if (name.equals(newName)) {
      throw new IllegalArgumentException(
          "invalid --as: must differ from the name of the former cluster; choose a "
              + "name that has never been used");
    }
    NewCluster.Survivor survivor =
        QuorumRecovery.survivor(name, Objects.requireNonNullElse(newName, name), files, id);
    DirectorySummary data = survivor.data();
    Member self = self(data);
    List<Long> listening = NewCluster.listeningVoters(data);
    out.println(json ? json(data, listening) : text(data, listening));
    String chosen = newName;
    if (chosen == null) {
      return ExitCode.DONE.number();
    }
    if (!yes && !confirm(chosen)) {
      throw new Failure(ExitCode.FAILED, "Nothing was changed: the name did not match.");
    }
    MemberConfig cluster = MemberConfig.of(List.of(self)).name(chosen).directory(files);
    NewCluster.createMember(survivor, cluster, id, force);
    if (!json) {
      out.println(
          ("Member %d is now the only member of cluster %s. Start a server with its usual flags,"
                  + " or an embedded member with clusterName(\"%s\") and members(\"%d=%s\"). Then add"
                  + " new members with empty directories. Do not recover another survivor.")
              .formatted(id, chosen, chosen, id, self.address()));
    }
    return ExitCode.DONE.number();
  }

  private boolean isSpecified(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  /** Only an inspection may trust the path. A recovery must not change another member's data. */
  private void identifyFrom(Path files) {
    if (isSpecified("--as") || isSpecified("--cluster")) {
      throw new IllegalArgumentException("--as and --cluster require --id");
    }
    Identity stored = QuorumRecovery.identity(files);
    id = MemberId.number(stored.memberId());
    name = MemberConfig.nameOf(stored.clusterId());
  }

  /** Returns this member with the address from {@code --address}, or else its previous address. */
  private Member self(DirectorySummary data) {
    String chosen = address == null ? data.address(data.identity().memberId()) : address;
    if (chosen.isEmpty()) {
      throw new IllegalArgumentException(
          "the data directory has no address for member " + id + "; specify one with --address");
    }
    Member self = Member.of(id, chosen);
    if (new InetSocketAddress(self.host(), self.port()).isUnresolved()) {
      throw new IllegalArgumentException(
          "invalid --address " + chosen + ": unknown host " + self.host());
    }
    return self;
  }

  private static String texts(List<Long> members) {
    return members.isEmpty()
        ? "none"
        : members.stream().map(MemberId::text).collect(Collectors.joining(", "));
  }

  private static String json(DirectorySummary data, List<Long> listening) {
    return new JsonWriter()
        .number("lastTerm", data.lastTerm())
        .number("lastIndex", data.lastIndex())
        .number("snapshotIndex", snapshotIndex(data))
        .number("term", data.hardState().term())
        .text("lastWrite", data.lastWrite().toString())
        .bool("fenced", data.fence() != null)
        .array("voters", data.members().electorate().stream().map(String::valueOf).toList())
        .array("responding", listening.stream().map(String::valueOf).toList())
        .end();
  }

  private static long snapshotIndex(DirectorySummary data) {
    return data.snapshot() == null ? 0 : data.snapshot().index();
  }

  private String text(DirectorySummary data, List<Long> listening) {
    Configuration members = data.members();
    FencedDirectory fence = data.fence();
    int voters = members.voters().size();
    int majority = members.majority();
    String lastWrite = data.lastWrite().truncatedTo(ChronoUnit.SECONDS).toString();
    return String.join(
        "\n",
        "Member " + id + " of cluster " + name + ", data in " + directory,
        "  last known voters        " + texts(members.electorate()),
        "  other voters listening   " + texts(listening),
        "  last term                " + data.lastTerm(),
        "  last entry               " + data.lastIndex(),
        "  last written             " + lastWrite + " (file modification time)",
        "  latest snapshot          "
            + (data.snapshot() == null ? "none" : "after entry " + snapshotIndex(data)),
        "  state of the directory   " + (fence == null ? "not fenced" : fence.reason()),
        "",
        "May be lost: every write acknowledged after "
            + lastWrite
            + ", and some earlier ones. A write is acknowledged once "
            + majority
            + " of "
            + voters
            + " voters have stored it, and this member may not be one of them. Inspect "
            + "each survivor, and choose the one with the highest last term, breaking "
            + "ties by the highest last entry. No writes are lost if you can inspect "
            + (voters - majority + 1)
            + " of the "
            + voters
            + ", not counting directories that are fenced or were restored from copies.",
        "May appear: writes that were never acknowledged to their clients.");
  }

  private static boolean confirm(String chosen) {
    return Confirmation.ask(
        "This permanently abandons the former cluster. Its other members must never be "
            + "started again.",
        "Type the name of the new cluster to continue",
        chosen);
  }
}
