package dev.balsa.cli.server;

import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.BalsaStartException.Kind;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.member.OpenedDirectory;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.node.Build;
import dev.balsa.node.RemovedException;
import dev.balsa.server.ExitCode;
import dev.balsa.server.MemberStoppedException;
import dev.balsa.server.Server;
import dev.balsa.server.ServerConfig;
import dev.balsa.server.cluster.MemberNames;
import dev.balsa.server.config.Version;
import dev.balsa.server.rpc.EtcdIds;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.Security;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The {@code balsa etcd} command, which runs a member in the foreground. */
public final class ServerCommand implements Callable<Integer> {
  private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this);
  private List<String> arguments = List.of();

  private ServerCommand() {}

  /**
   * Returns the command. The flags are registered with picocli only for help and completion; {@link
   * Flags} parses them according to Go's rules.
   */
  public static CommandSpec spec() {
    ServerCommand command = new ServerCommand();
    CommandSpec spec = command.spec.name("etcd");
    spec.preprocessor((rest, own, option, info) -> command.take(rest));
    spec.addOption(
        OptionSpec.builder("-h", "--help")
            .usageHelp(true)
            .description("Show this help message and exit.")
            .build());
    for (Flag.Section section : Flag.Section.values()) {
      ArgGroupSpec.Builder group =
          ArgGroupSpec.builder().exclusive(false).heading("%n" + section.heading + ":%n");
      Stream.of(Flag.values())
          .filter(flag -> flag.section == section)
          .forEach(flag -> group.addArg(option(flag)));
      spec.addArgGroup(group.build());
    }
    spec.usageMessage()
        .sortOptions(false)
        .customSynopsis("balsa etcd [FLAG...]")
        .description(
            "Runs a member with etcd's flags.",
            "Every flag can also be set in the environment: --data-dir is BALSA_DATA_DIR or "
                + "ETCD_DATA_DIR. Flags that tune etcd's storage are accepted and ignored; "
                + "docs/server/README.md lists the differences.")
        .footer(
            "",
            "Examples:",
            "  balsa etcd                 # one member, clients at localhost:2379",
            "  balsa etcd --config-file etcd.conf.yml",
            "",
            "Exit codes: 0 removed from the cluster, 2 invalid flag, 3 already running, 4 port in"
                + " use, 5 corrupt log, 6 data of etcd, 10 failed while running, 11 rejected by"
                + " the cluster, 15 data missing, 16 data of a newer version, 143 SIGTERM. See"
                + " docs/reference/exit-codes.md.");
    return spec;
  }

  private static OptionSpec option(Flag flag) {
    // picocli would wrap a URL after its scheme.
    String separator = flag.defaultValue.contains("://") ? "%n" : " ";
    String defaults =
        flag.defaultValue.isEmpty() ? "" : separator + "Default: " + flag.defaultValue;
    OptionSpec.Builder option =
        OptionSpec.builder(flag.toString()).description(flag.help + defaults);
    return (flag.isBoolean() ? option : option.type(String.class).paramLabel(flag.label)).build();
  }

  /** Takes the arguments from picocli's stack, leaving only the options common to all commands. */
  private boolean take(List<String> stack) {
    arguments = stack.reversed().stream().filter(word -> !word.equals("--debug")).toList();
    stack.retainAll(List.of("--debug"));
    if (!Collections.disjoint(arguments, List.of("-h", "-help", "--help"))) {
      stack.add("--help");
    }
    return false;
  }

  /**
   * Returns whether a command line is a server command that {@link #run} can execute, because it
   * has no option that picocli handles.
   */
  public static boolean hasOnlyServerFlags(List<String> words) {
    return !words.isEmpty()
        && words.getFirst().equals("etcd")
        && !words.contains("--debug")
        && words.stream()
            .allMatch(word ->
                word.startsWith("--")
                    ? Flags.syntax(word.substring(2).split("=", 2)[0]) != null
                    : !word.startsWith("-") && !word.startsWith("@"));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    return run(arguments, spec.commandLine().getOut());
  }

  private static void configureJdk() {
    // The JVM would remember a member's old address for 30 seconds, and a missing one for 10.
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    // The JDK would reject a client that dials a name with an underscore. No port depends on SNI.
    System.setProperty("jdk.tls.server.disableExtensions", "server_name");
  }

  /** Runs the command until the member stops, and returns the exit code. */
  public static int run(List<String> arguments, PrintWriter out)
      throws IOException, InterruptedException {
    configureJdk();
    Flags flags = Flags.of(arguments, System.getenv());
    if (flags.isOn(Flag.VERSION)) {
      out.printf("etcd Version: %s%nBalsa Version: %s%n", Version.ETCD, Build.current().version());
      return ExitCode.DONE.number();
    }
    ServerLog log = ServerLog.install(flags);
    try {
      serve(flags, log, ServerFlags.config(flags));
      return ExitCode.DONE.number();
    } catch (MemberStoppedException stopped) {
      if (stopped.reason() instanceof RemovedException) {
        // Scripts wait for this text of etcd's, and its systemd units restart after any other code.
        log.announce("the member has been permanently removed from the cluster");
        return ExitCode.DONE.number();
      }
      throw stopped;
    } catch (BalsaStartException failed) {
      // Scripts replace a member that logs this level, so no other failure may use it.
      if (isDataLoss(failed)) {
        log.fatal("this member cannot continue with the data in " + flags.dataDirectory());
      }
      throw failed;
    } finally {
      log.flush();
    }
  }

  private static void serve(Flags flags, ServerLog log, ServerConfig config)
      throws IOException, InterruptedException {
    ExistingCluster peers = ExistingCluster.of(config);
    MemberConfig cluster = config.cluster();
    MemberNames names = new MemberNames(new EtcdIds(cluster.clusterId(), cluster.part().aliases()));
    names.assume(config.member(), flags.text(Flag.NAME));
    log.use(names);
    MemberIdentity former;
    try {
      Server.run(config.with(cluster.observer(names)), new ServerProcess(flags, log, peers, names));
      return;
    } catch (ServerProcess.ClusterFoundException found) {
      former = found.identity;
    } catch (BalsaStartException failed) {
      // A member that began alone has stored no peers, so only the flags name the later ones.
      former =
          flags.isOn(Flag.REJOIN) && isDataLoss(failed) && peers.others().isEmpty()
              ? new ExistingCluster(MemberIdentity.others(flags), peers.own(), peers.security())
                  .formerIdentity(null)
              : null;
      if (former == null || former.members().size() == 1) {
        throw failed;
      }
      ServerLog.warn("the data is unusable: " + OpenedDirectory.cause(failed));
    }
    ServerLog.warn(
        "this member has run before and lost its data; restarting to join as its replacement");
    DataDirectory.setAside(flags.memberDirectory());
    serve(flags, log, ServerFlags.config(flags, former));
  }

  private static boolean isDataLoss(BalsaStartException failure) {
    return failure.kind() == Kind.FENCED || failure.kind() == Kind.CORRUPT;
  }
}
