package dev.balsa.bench;

import dev.balsa.bench.etcd.EtcdBench;
import dev.balsa.bench.memory.MemoryBench;
import dev.balsa.bench.recipes.RecipesBench;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of {@code bin/bench}. */
@Command(
    name = "bin/bench",
    mixinStandardHelpOptions = true,
    description = "Runs one of Balsa's benchmarks. docs/performance.md explains the results.",
    synopsisSubcommandLabel = "NAME",
    commandListHeading = "Benchmarks:%n",
    footer = {"", "Exit codes: 0 success, 1 the benchmark failed, 2 invalid arguments."},
    subcommands = {
      LibraryBench.class,
      PeersBench.class,
      PathBench.class,
      RecipesBench.class,
      SnapshotBench.class,
      StoreBench.class,
      GroupsBench.class,
      MemoryBench.class,
      EtcdBench.class
    })
public final class Main {
  private Main() {}

  /** Runs the named benchmark and exits. */
  public static void main(String[] args) {
    System.exit(
        new CommandLine(new Main())
            .setExecutionExceptionHandler((thrown, command, _) -> {
              command.getErr().println("bench: " + thrown.getMessage());
              return thrown instanceof IllegalArgumentException ? 2 : 1;
            })
            .execute(args));
  }
}
