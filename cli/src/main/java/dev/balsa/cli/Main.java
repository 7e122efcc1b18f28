package dev.balsa.cli;

import dev.balsa.cli.backup.BackupCommand;
import dev.balsa.cli.backup.ImportCommand;
import dev.balsa.cli.backup.RestoreCommand;
import dev.balsa.cli.client.DelCommand;
import dev.balsa.cli.client.ExplainCommand;
import dev.balsa.cli.client.GetCommand;
import dev.balsa.cli.client.MemberCommand;
import dev.balsa.cli.client.PutCommand;
import dev.balsa.cli.client.SnapshotCommand;
import dev.balsa.cli.client.StatusCommand;
import dev.balsa.cli.client.TransferCommand;
import dev.balsa.cli.files.CertCommand;
import dev.balsa.cli.files.LogCommand;
import dev.balsa.cli.files.RecoverCommand;
import dev.balsa.cli.output.Failure;
import dev.balsa.cli.output.Faq;
import dev.balsa.cli.server.AsyncOutputStream;
import dev.balsa.cli.server.ServerCommand;
import dev.balsa.cli.simulate.CheckFaultsCommand;
import dev.balsa.cli.simulate.CheckHistoryCommand;
import dev.balsa.cli.simulate.SimulateCommand;
import dev.balsa.server.process.ExitCode;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The {@code balsa} command: parses the command line and hands over to a subcommand. */
@Command(
    name = "balsa",
    description = "Raft consensus for Java that you can embed, run and watch.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    versionProvider = Main.Version.class,
    footer = {
      "",
      "Examples:",
      "  balsa lab                  # three real nodes, explained step by step",
      "  balsa page                 # the protocol in a browser, slowly",
      "  balsa node --node 1        # one node of the lab, in this terminal",
      "  balsa etcd                 # a server for etcdctl and all etcd clients",
      "  balsa put greeting hello   # write a key",
      "  balsa get greeting         # read it",
      "  balsa status               # the leader, and each node's progress",
      "  balsa simulate             # whole clusters under faults, without a network",
      "",
      "'balsa COMMAND --help' explains a command, 'balsa faq' explains error messages.",
      "Exit codes: 0 done, 1 failed, 2 wrong usage; docs/exit-codes.md lists all."
    })
public final class Main implements Runnable {
  private static final String DEBUG_VARIABLE = "BALSA_DEBUG";

  /** The format of the libraries' log lines: date, time, level and message. */
  private static final String LOG_FORMAT_PROPERTY = "java.util.logging.SimpleFormatter.format";

  static final String LOG_FORMAT = "%1$tF %1$tT.%1$tL %4$s %5$s%n";

  /** Held in a field, because a logger loses its level when it is garbage collected. */
  private static final Logger MAC_ADDRESS_LOG =
      Logger.getLogger("io.netty.util.internal.MacAddressUtil");

  @Spec private CommandSpec spec;

  @Option(
      names = "--debug",
      scope = ScopeType.INHERIT,
      description = "Show where an error comes from (also: BALSA_DEBUG=1).")
  private boolean debug;

  /** Runs the command line and exits with its {@link ExitCode}. */
  public static void main(String[] args) {
    if (args.length > 0
        && List.of("node", "etcd").contains(args[0])
        && !List.of(args).contains("--version")) {
      AsyncOutputStream.install();
    }
    PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    if (!isDebug(System.getenv(DEBUG_VARIABLE))
        && System.getProperty(LOG_FORMAT_PROPERTY) == null) {
      System.setProperty(LOG_FORMAT_PROPERTY, LOG_FORMAT);
    }
    // On a host without a network, Netty warns that it has no MAC address, which is harmless.
    MAC_ADDRESS_LOG.setLevel(Level.SEVERE);
    int code = run(args, out, err, Ansi.AUTO);
    System.out.close();
    System.err.close();
    System.exit(code);
  }

  /** Runs a command line and answers with the exit code. */
  static int run(String[] args, PrintWriter out, PrintWriter err, Ansi ansi) {
    CommandLine line = commandLine(args.length == 0 ? "" : args[0]);
    line.setOut(out).setErr(err).setColorScheme(CommandLine.Help.defaultColorScheme(ansi));
    int code = line.execute(args);
    out.flush();
    err.flush();
    return code;
  }

  /**
   * The commands. Only the one that was asked for is made, if it is one: the others would take most
   * of the time that a short command needs.
   */
  public static CommandLine commandLine(String asked) {
    String canonical = asked.equals("set") ? "put" : asked;
    Main main = new Main();
    CommandLine line = new CommandLine(main);
    Map<String, Supplier<Object>> commands = commands();
    commands.forEach((name, command) -> {
      if (name.equals(canonical) || !commands.containsKey(canonical)) {
        line.addSubcommand(name, command.get());
      }
    });
    line.setUsageHelpAutoWidth(true);
    line.setParameterExceptionHandler(main::wrongUsage);
    line.setExecutionExceptionHandler(main::failed);
    line.setExecutionStrategy(main::execute);
    return line;
  }

  private static Map<String, Supplier<Object>> commands() {
    Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
    commands.put("lab", Later::lab);
    commands.put("page", Later::page);
    commands.put("node", () -> ServerCommand.spec("node"));
    commands.put("etcd", () -> ServerCommand.spec("etcd"));
    commands.put("get", GetCommand::new);
    commands.put("put", PutCommand::new);
    commands.put("del", DelCommand::new);
    commands.put("status", StatusCommand::new);
    commands.put("explain", ExplainCommand::new);
    commands.put("member", MemberCommand::new);
    commands.put("transfer", TransferCommand::new);
    commands.put("snapshot", SnapshotCommand::new);
    commands.put("backup", BackupCommand::new);
    commands.put("restore", RestoreCommand::new);
    commands.put("import", Later::importing);
    commands.put("recover", RecoverCommand::new);
    commands.put("log", LogCommand::new);
    commands.put("doctor", DoctorCommand::new);
    commands.put("cert", CertCommand::new);
    commands.put("bench", BenchCommand::new);
    commands.put("simulate", Later::simulate);
    commands.put("check-history", Later::checkHistory);
    commands.put("check-faults", Later::checkFaults);
    commands.put("faq", FaqCommand::new);
    commands.put("completion", CompletionCommand::new);
    return commands;
  }

  /** Commands on other modules, behind a class of its own so that they load only when asked for. */
  private static final class Later {
    static Object lab() {
      return new dev.balsa.lab.LabCommand();
    }

    static Object importing() {
      return new ImportCommand();
    }

    static Object checkFaults() {
      return new CheckFaultsCommand();
    }

    static Object page() {
      return new PageCommand();
    }

    static Object simulate() {
      return new SimulateCommand();
    }

    static Object checkHistory() {
      return new CheckHistoryCommand();
    }
  }

  /** Called when no subcommand was given, which is an error of usage. */
  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Missing command");
  }

  private int execute(ParseResult parsed) {
    Integer help = CommandLine.executeHelpRequest(parsed);
    if (help != null) {
      return help;
    }
    String refusal = DecodedText.refusal(parsed.expandedArgs(), System.getProperty("user.dir"));
    if (refusal != null) {
      PrintWriter err = spec.commandLine().getErr();
      err.println(error(spec.commandLine(), refusal));
      pointTo(err, Faq.UNREADABLE_TEXT);
      return ExitCode.USAGE.number();
    }
    int code = new CommandLine.RunLast().execute(parsed);
    if (code != 0 && !parsed.originalArgs().getFirst().equals("bench")) {
      // A command of the lab has printed its own message.
      pointTo(spec.commandLine().getErr(), Faq.of(ExitCode.of(code)));
    }
    return code;
  }

  private int wrongUsage(ParameterException wrong, String[] args) {
    CommandLine command = wrong.getCommandLine();
    PrintWriter err = command.getErr();
    err.println(error(command, String.valueOf(wrong.getMessage())));
    CommandLine.UnmatchedArgumentException.printSuggestions(wrong, err);
    err.print(command.getHelp().fullSynopsis());
    err.println("Try '" + command.getCommandSpec().qualifiedName() + " --help'.");
    return ExitCode.USAGE.number();
  }

  private int failed(Exception thrown, CommandLine command, ParseResult parsed) {
    Failure failure = Failure.of(thrown);
    PrintWriter err = command.getErr();
    err.println(error(command, failure.text()));
    pointTo(err, failure.faq());
    if (debug || isDebug(System.getenv(DEBUG_VARIABLE))) {
      thrown.printStackTrace(err);
    }
    return failure.code().number();
  }

  private static boolean isDebug(@Nullable String value) {
    return value != null && !value.isEmpty() && !value.equals("0");
  }

  private static String error(CommandLine command, String text) {
    return command.getColorScheme().errorText("balsa: " + text).toString();
  }

  private static void pointTo(PrintWriter err, Faq faq) {
    err.println("More: balsa faq " + faq.anchor());
  }

  /** Reads the version from the jar's manifest, where the build wrote it. */
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      String version = Main.class.getPackage().getImplementationVersion();
      return new String[] {"balsa " + (version == null ? "(not packaged)" : version)};
    }
  }
}
