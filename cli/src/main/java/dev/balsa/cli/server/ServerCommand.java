package dev.balsa.cli.server;

import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.BalsaStartException.Kind;
import dev.balsa.node.Build;
import dev.balsa.node.RemovedException;
import dev.balsa.server.Server;
import dev.balsa.server.config.Version;
import dev.balsa.server.process.ExitCode;
import dev.balsa.server.process.MemberStoppedException;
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

/** Runs a member in the foreground. {@code balsa node} and {@code balsa etcd} are its two names. */
public final class ServerCommand implements Callable<Integer> {
  private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this);
  private List<String> arguments = List.of();

  private ServerCommand() {}

  /**
   * Returns the command with the given name. The flags are registered with picocli only for help
   * and completion; {@link Flags} parses them according to Go's rules.
   */
  public static CommandSpec spec(String name) {
    ServerCommand command = new ServerCommand();
    CommandSpec spec = command.spec.name(name);
    spec.preprocessor((rest, own, option, info) -> command.take(rest));
    spec.addOption(
        OptionSpec.builder("-h", "--help")
            .usageHelp(true)
            .description("Show this help message and exit.")
            .build());
    for (Flag.Section section : Flag.Section.values()) {
      Stream<Flag> flags = Stream.of(Flag.values()).filter(flag -> flag.section == section);
      addGroup(spec, section.heading, flags.map(ServerCommand::option).toList());
    }
    addGroup(
        spec,
        "Run a lab node (also accepts the flags for timing, storage and limits)",
        LabPreset.options());
    boolean isEtcd = name.equals("etcd");
    spec.usageMessage()
        .sortOptions(false)
        .customSynopsis(
            "balsa "
                + name
                + (isEtcd
                    ? " [FLAG...]"
                    : " --name=NAME [--initial-cluster=NAME=URL,...] [FLAG...]"),
            "       balsa " + name + " --id=ID --members=ID=HOST:PORT,... --data-dir=DIR [FLAG...]",
            "       balsa " + name + " --node=K [FLAG...]")
        .description(
            isEtcd
                ? "Runs a member with etcd's flags. This is an alias for 'balsa node'."
                : "Runs a cluster member or a lab node.",
            "Every flag except the lab's can also be set in the environment: "
                + "--data-dir is BALSA_DATA_DIR or, without --id, ETCD_DATA_DIR. Flags that "
                + "tune etcd's storage are accepted and ignored; docs/server/README.md lists "
                + "the differences.")
        .footer(footer(isEtcd));
    return spec;
  }

  private static String[] footer(boolean isEtcd) {
    String examples =
        isEtcd
            ? """
              balsa etcd                 # one member, clients at localhost:2379
              balsa etcd --config-file etcd.conf.yml
            """
            : """
              balsa node --node 1   # and 2 and 3 in two other terminals
              balsa node --id 1 --members 1=127.0.0.1:2380 --data-dir data
              balsa node --id 2 --members 1=10.0.0.1:2380,2=10.0.0.2:2380,3=10.0.0.3:2380 \\
                  --client 10.0.0.2:2379 --data-dir data \\
                  --peer-cert-file member-2.crt --peer-key-file member-2.key \\
                  --peer-trusted-ca-file ca.crt --cert-file client-port.crt \\
                  --key-file client-port.key --trusted-ca-file ca.crt
            """;
    String exitCodes =
        "Exit codes: 2 invalid flag, 3 already running, 4 port in use, 5 corrupt log, 6 data of"
            + " another member or of etcd, 9 reachable without TLS, 10 failed while running, 11"
            + " rejected by the cluster, 13 removed (0 without --id), 16 data of a newer"
            + " version, 143 SIGTERM. See docs/reference/exit-codes.md.";
    return ("\nExamples:\n" + examples + "\n" + exitCodes).lines().toArray(String[]::new);
  }

  private static void addGroup(CommandSpec spec, String heading, List<OptionSpec> options) {
    ArgGroupSpec.Builder group =
        ArgGroupSpec.builder().exclusive(false).heading("%n" + heading + ":%n");
    options.forEach(group::addArg);
    spec.addArgGroup(group.build());
  }

  private static OptionSpec option(Flag flag) {
    String numbered = FormDefault.NUMBERED_FLAGS.get(flag);
    // picocli would wrap a URL after its scheme.
    String separator = flag.defaultValue.contains("://") ? "%n" : " ";
    String defaults =
        (flag.defaultValue.isEmpty() ? "" : separator + "Default: " + flag.defaultValue)
            + (numbered == null ? "" : " (" + numbered + " with --id)");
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
   * has no option of the lab and none that picocli handles.
   */
  public static boolean hasOnlyServerFlags(List<String> words) {
    return !words.isEmpty()
        && List.of("node", "etcd").contains(words.getFirst())
        && !words.contains("--debug")
        && words.stream()
            .allMatch(word ->
                word.startsWith("--")
                    ? Flags.syntax(word.substring(2).split("=", 2)[0]) != null
                    : !word.startsWith("-") && !word.startsWith("@"));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (LabPreset.isSelected(arguments)) {
      configureJdk();
      return LabPreset.run(arguments, spec.commandLine());
    }
    return run(spec.name(), arguments, spec.commandLine().getOut());
  }

  private static void configureJdk() {
    // The JVM would remember a member's old address for 30 seconds, and a missing one for 10.
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    // The JDK would reject a client that dials a name with an underscore. No port depends on SNI.
    System.setProperty("jdk.tls.server.disableExtensions", "server_name");
  }

  /** Runs the command with the given name until the member stops, and returns the exit code. */
  public static int run(String name, List<String> arguments, PrintWriter out)
      throws IOException, InterruptedException {
    configureJdk();
    Flags flags = Flags.of(arguments, System.getenv());
    if (flags.isOn(Flag.VERSION)) {
      out.printf("etcd Version: %s%nBalsa Version: %s%n", Version.ETCD, Build.current().version());
      return ExitCode.DONE.number();
    }
    // Only 'balsa etcd' has a default identity. Here, a missing --node is probably a mistake.
    if (name.equals("node") && !flags.has(Flag.ID) && !flags.has(Flag.NAME)) {
      throw new IllegalArgumentException("Identify the member with --node, --id or --name");
    }
    ServerLog log = ServerLog.install(flags);
    try {
      Server.run(ServerFlags.config(flags), new ServerProcess(flags, log));
      return ExitCode.DONE.number();
    } catch (MemberStoppedException stopped) {
      if (stopped.reason() instanceof RemovedException
          && FormDefault.REMOVED.of(flags) == ExitCode.DONE) {
        // Scripts wait for this text of etcd's.
        log.announce("the member has been permanently removed from the cluster");
        return ExitCode.DONE.number();
      }
      throw stopped;
    } catch (BalsaStartException failed) {
      // Scripts replace a member that logs this level, so no other failure may use it.
      if (failed.kind() == Kind.FENCED || failed.kind() == Kind.CORRUPT) {
        log.fatal("this member cannot continue with the data in " + flags.dataDirectory());
      }
      throw failed;
    } finally {
      log.flush();
    }
  }
}
