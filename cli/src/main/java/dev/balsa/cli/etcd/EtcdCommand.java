package dev.balsa.cli.etcd;

import dev.balsa.cli.member.MemberRun;
import dev.balsa.cli.member.Systemd;
import dev.balsa.node.RemovedException;
import dev.balsa.server.config.Version;
import dev.balsa.server.process.ExitCode;
import dev.balsa.server.process.MemberProcess;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Runs a member in the place of an etcd. */
public final class EtcdCommand implements Callable<Integer> {
  /** Test suites and scripts wait for these words. */
  static final String READY = "ready to serve client requests";

  private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this).name("etcd");
  private List<String> arguments = List.of();

  private EtcdCommand() {}

  /**
   * The command. Picocli knows the flags for help and completion; {@link Flags} reads them, by Go's
   * rules.
   */
  public static CommandSpec spec() {
    EtcdCommand command = new EtcdCommand();
    CommandSpec spec = command.spec.preprocessor((rest, own, option, info) -> command.take(rest));
    spec.addOption(
        OptionSpec.builder("-h", "--help")
            .usageHelp(true)
            .description("Show this help message and exit.")
            .build());
    for (Flag flag : Flag.values()) {
      String standard = flag.standard.isEmpty() ? "" : " Default: " + flag.standard;
      OptionSpec.Builder option =
          OptionSpec.builder(flag.toString()).description(flag.help + standard);
      spec.addOption(
          (flag.isBoolean() ? option : option.type(String.class).paramLabel(flag.label)).build());
    }
    spec.usageMessage()
        .sortOptions(false)
        .customSynopsis("balsa etcd [FLAG...]")
        .description(
            "Runs a member that takes etcd's flags and serves etcd's clients.",
            "Each flag is a variable, too: --data-dir is ETCD_DATA_DIR. Flags that tune "
                + "etcd's storage are accepted and have no effect; docs/etcd.md lists the "
                + "differences.")
        .footer(
            "",
            "Examples:",
            "  balsa etcd                 # one member, clients at localhost:2379",
            "  balsa etcd --config-file etcd.conf.yml",
            "",
            "Ends with 2 if a flag is wrong, 3 if it is running already, 4 if a port is "
                + "in use, 5 if its log is damaged, 6 if the data are etcd's, 7 if it cannot "
                + "join, 0 if the cluster has removed it, and 143 after SIGTERM; "
                + "docs/exit-codes.md lists all.");
    return spec;
  }

  /** Takes the arguments from picocli's stack, and leaves only a request for help. */
  private boolean take(List<String> stack) {
    arguments = List.copyOf(stack.reversed());
    stack.clear();
    if (!Collections.disjoint(arguments, List.of("-h", "-help", "--help"))) {
      stack.add("--help");
    }
    return false;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Flags flags = Flags.of(arguments, System.getenv());
    if (flags.isOn(Flag.VERSION)) {
      spec.commandLine()
          .getOut()
          .printf("etcd Version: %s%nBalsa Version: %s%n", Version.ETCD, Version.TEXT);
      return ExitCode.DONE.number();
    }
    EtcdLog log = EtcdLog.install(flags);
    flags.warnings().forEach(EtcdLog::warn);
    SoftHeapLimit heap = new SoftHeapLimit(flags.dataDirectory());
    MemberProcess process = EtcdMember.start(flags);
    heap.follow(process.member().store());
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(process, log), "shutdownHook"));
    WarmUp.start(flags, process.server().boundAddress());
    if (EtcdMember.awaitReady(process, flags)) {
      log.announce(READY);
      Systemd.ready(spec.commandLine().getErr());
    }
    try {
      return MemberRun.await(process);
    } catch (RemovedException logged) {
      // Units that were written for etcd restart a member that ends with any other code.
      return ExitCode.DONE.number();
    }
  }

  private static void stop(MemberProcess process, EtcdLog log) {
    if (!process.member().terminated().isDone()) {
      log.announce("received a signal; this member stops");
    }
    process.close();
    log.end();
  }
}
