package dev.balsa.bench.framework;

import dev.balsa.faults.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A benchmark command. It runs in a temporary directory, which is deleted even after Ctrl-C. */
public abstract class Benchmark implements Callable<Integer> {
  /** The root of the source checkout, as set by {@code bin/bench}. */
  public static final Path CHECKOUT = Path.of(System.getProperty("balsa.checkout", "."));

  @Spec private CommandSpec spec;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      order = 100,
      description = "Directory for temporary benchmark data (default: ${DEFAULT-VALUE}).")
  private Path parent;

  @Option(
      names = "--json",
      order = 101,
      description = "Print one JSON object per line instead of a table.")
  private boolean json;

  @Option(names = "--debug", order = 102, description = "Print the stack trace of an error.")
  private boolean debug;

  @Option(
      names = {"-h", "--help"},
      order = 103,
      usageHelp = true,
      description = "Show this help and exit.")
  boolean help;

  /** Creates a benchmark whose {@code --dir} defaults to the system's temporary directory. */
  protected Benchmark() {
    this(Path.of(System.getProperty("java.io.tmpdir")));
  }

  /** Creates a benchmark with the given default for {@code --dir}. */
  protected Benchmark(Path defaultDirectory) {
    parent = defaultDirectory;
  }

  /** Returns the command line of a benchmark, or of a command whose subcommands are benchmarks. */
  public static CommandLine commandLine(Object command) {
    return new CommandLine(command)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionExceptionHandler((thrown, failed, _) -> {
          boolean expected =
              thrown instanceof IllegalArgumentException || thrown.getClass() == IOException.class;
          failed.getErr().println("bench: " + (expected ? thrown.getMessage() : thrown));
          if (failed.<Benchmark>getCommand().debug) {
            thrown.printStackTrace(failed.getErr());
          }
          return thrown instanceof IllegalArgumentException ? ExitCode.USAGE : ExitCode.SOFTWARE;
        });
  }

  /**
   * Validates the options, measures, and prints the results.
   *
   * @param directory an empty directory
   * @return false if a result fails the benchmark, which then exits with code 1
   */
  protected abstract boolean run(Path directory) throws Exception;

  @Override
  public final Integer call() throws Exception {
    Path directory = Files.createTempDirectory(Files.createDirectories(parent), "balsa-bench-");
    Thread hook = new Thread(() -> cleanUpAfterSignal(directory));
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      return run(directory) ? ExitCode.OK : ExitCode.SOFTWARE;
    } finally {
      delete(directory);
    }
  }

  private static void cleanUpAfterSignal(Path directory) {
    if (Files.exists(directory)) {
      List<ProcessHandle> children = ProcessHandle.current().descendants().toList();
      children.forEach(ProcessHandle::destroyForcibly);
      children.forEach(child -> child.onExit().join());
      try {
        delete(directory);
      } catch (IOException | UncheckedIOException e) {
        System.err.println("bench: cannot delete " + directory + ": " + e);
      }
    }
  }

  /** Deletes a directory tree. After a signal, the main thread and the shutdown hook both do so. */
  protected static synchronized void delete(Path directory) throws IOException {
    FileTrees.delete(directory);
  }

  /** Returns a number of seconds as a duration. */
  protected static Duration ofSeconds(double seconds) {
    return Duration.ofNanos(Math.round(seconds * 1e9));
  }

  /** Returns whether the results are printed as JSON. */
  protected final boolean json() {
    return json;
  }

  /** Prints a line to standard error. */
  protected final void progress(String line) {
    spec.commandLine().getErr().append(line).append('\n').flush();
  }

  /** Prints text to standard output. */
  protected final void print(String text) {
    spec.commandLine().getOut().append(text).append('\n').flush();
  }

  /** Prints rows as a table or as JSON. */
  protected final void print(List<Row> rows) {
    print(json ? ResultTable.json(rows) : ResultTable.markdown(rows));
  }
}
