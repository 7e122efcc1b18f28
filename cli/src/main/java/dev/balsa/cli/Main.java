package dev.balsa.cli;

import dev.balsa.cli.help.UsageError;
import dev.balsa.cli.output.Failure;
import dev.balsa.cli.output.Faq;
import dev.balsa.cli.output.WrappingOutputStream;
import dev.balsa.cli.server.AsyncOutputStream;
import dev.balsa.cli.server.ServerCommand;
import dev.balsa.server.ExitCode;
import java.io.Console;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The {@code balsa} command: parses the command line and runs a subcommand. */
@Command(
    name = "balsa",
    description = "Raft consensus for Java that you can embed, run and watch.",
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    versionProvider = VersionCommand.class,
    footer = {
      "",
      "Examples:",
      "  balsa lab                  # a guided cluster of three nodes",
      "  balsa etcd                 # a server for etcdctl and other etcd clients",
      "  balsa put greeting hello   # write a key",
      "  balsa get greeting         # read it",
      "",
      "Run 'balsa help COMMAND' for the options and examples of a command.",
      "Exit codes: 0 success, 1 failure, 2 usage error. See docs/reference/exit-codes.md."
    })
public final class Main implements Callable<Integer> {
  private static final String DEBUG_VARIABLE = "BALSA_DEBUG";

  /** The name by which the user started the launcher, which sets it only on a terminal. */
  static final String TERMINAL_PROPERTY = "balsa.terminal.command";

  private static final List<String> REPORTING =
      List.of("lab", "doctor", "page", "faq", "status", "explain");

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
      description = "Print the stack trace of an error (or BALSA_DEBUG=1).")
  private boolean debug;

  /** Runs the command line and exits with its {@link ExitCode}. */
  public static void main(String[] args) {
    if (args.length > 0 && args[0].endsWith("/etcd")) {
      args[0] = "etcd"; // the path of the image's script, for which this JVM is the interpreter
    } else if (args.length > 0 && args[0].equals("/usr/local/bin/balsa")) {
      args = Arrays.copyOfRange(args, 1, args.length); // the image's other script
    }
    if (args.length > 0
        && List.of("node", "etcd").contains(args[0])
        && !List.of(args).contains("--version")) {
      AsyncOutputStream.install();
    }
    wrapMessages(List.of(args));
    // A console on Windows decodes its output with a code page, which is rarely UTF-8.
    Console console = File.separatorChar == '\\' ? System.console() : null;
    boolean isWindowsConsole = console != null && console.isTerminal();
    Charset charset = isWindowsConsole ? System.out.charset() : StandardCharsets.UTF_8;
    PrintWriter out = new PrintWriter(System.out, true, charset);
    PrintWriter err = new PrintWriter(System.err, true, charset);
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

  /** Fits the messages of the lab's commands to a terminal. Data and help are left as they are. */
  static void wrapMessages(List<String> words) {
    String program = System.getProperty(TERMINAL_PROPERTY);
    if (program == null || words.isEmpty() || words.contains("--help") || words.contains("-h")) {
      return;
    }
    boolean reports = REPORTING.contains(words.getFirst());
    if (reports && !words.contains("--json") && !words.contains("grade")) {
      System.setOut(wrapping(System.out, program));
    }
    if (reports || List.of("put", "get", "del", "log", "run").contains(words.getFirst())) {
      System.setErr(wrapping(System.err, program));
    }
  }

  private static PrintStream wrapping(PrintStream out, String program) {
    return new PrintStream(new WrappingOutputStream(out, program), false, StandardCharsets.UTF_8);
  }

  /** Runs the command line and returns the exit code. */
  static int run(String[] args, PrintWriter out, PrintWriter err, Ansi ansi) {
    List<String> words = List.of(args);
    String name = words.isEmpty() ? "" : words.getFirst();
    try {
      if (!ServerCommand.hasOnlyServerFlags(words)
          || DecodedText.rejection(words, System.getProperty("user.dir")) != null) {
        return commandLine(name, out, err, ansi).execute(args);
      }
      // A member starts sooner without picocli, whose class files are too old for the AOT cache.
      try {
        return ServerCommand.run(words.subList(1, words.size()), out);
      } catch (IOException | InterruptedException | RuntimeException thrown) {
        CommandLine line = commandLine(name, out, err, ansi);
        CommandLine command = Objects.requireNonNull(line.getSubcommands().get(name));
        return line.<Main>getCommand().failed(thrown, command);
      }
    } finally {
      out.flush();
      err.flush();
    }
  }

  private static CommandLine commandLine(String name, PrintWriter out, PrintWriter err, Ansi ansi) {
    return commandLine(name)
        .setOut(out)
        .setErr(err)
        .setColorScheme(CommandLine.Help.defaultColorScheme(ansi));
  }

  /**
   * Returns the command line parser.
   *
   * @param command the only subcommand that the parser needs, or the empty string for all
   */
  public static CommandLine commandLine(String command) {
    Main main = new Main();
    CommandLine line = new CommandLine(main);
    Subcommands.addTo(line, command);
    line.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
    line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, Subcommands::render);
    line.setUsageHelpAutoWidth(true);
    line.setExpandAtFiles(false); // "@name" is a value, not a file of arguments
    line.setParameterExceptionHandler((error, args) -> {
      UsageError.print(error);
      return ExitCode.USAGE.number();
    });
    line.setExecutionExceptionHandler((thrown, failed, _) -> main.failed(thrown, failed));
    line.setExecutionStrategy(main::execute);
    return line;
  }

  /** Lists the commands if none was given, which is a usage error. */
  @Override
  public Integer call() {
    CommandLine line = spec.commandLine();
    line.getErr().println(error(line, "Missing command"));
    line.usage(line.getErr(), line.getColorScheme());
    return ExitCode.USAGE.number();
  }

  private int execute(ParseResult parsed) {
    Integer help = CommandLine.executeHelpRequest(parsed);
    if (help != null) {
      return help;
    }
    String rejection = DecodedText.rejection(parsed.originalArgs(), System.getProperty("user.dir"));
    if (rejection != null) {
      PrintWriter err = spec.commandLine().getErr();
      err.println(error(spec.commandLine(), rejection));
      printFaqHint(err, Faq.UNREADABLE_TEXT);
      return ExitCode.USAGE.number();
    }
    int code = new CommandLine.RunLast().execute(parsed);
    if (code != 0 && parsed.hasSubcommand()) {
      // Lab commands print their own error messages.
      printFaqHint(spec.commandLine().getErr(), Faq.of(ExitCode.of(code)));
    }
    return code;
  }

  private int failed(Exception thrown, CommandLine command) {
    Failure failure = Failure.of(thrown);
    PrintWriter err = command.getErr();
    if (thrown instanceof IllegalArgumentException && failure.faq() == Faq.USAGE) {
      UsageError.print(new ParameterException(command, failure.text()));
    } else {
      err.println(error(command, failure.text()));
      printFaqHint(err, failure.faq());
    }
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

  private static void printFaqHint(PrintWriter err, Faq faq) {
    err.println("More: balsa faq " + faq.anchor());
  }
}
