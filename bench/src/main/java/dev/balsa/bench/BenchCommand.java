package dev.balsa.bench;

import dev.balsa.bench.etcd.EtcdBench;
import dev.balsa.bench.memory.MemoryBench;
import dev.balsa.bench.recipes.RecipesBench;
import picocli.CommandLine.Command;

/** Benchmarks that anyone can repeat. */
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    description = "Benchmarks that anyone can repeat.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      LibraryBench.class,
      PathBench.class,
      RecipesBench.class,
      SnapshotBench.class,
      StoreBench.class,
      GroupsBench.class,
      MemoryBench.class,
      EtcdBench.class
    })
public final class BenchCommand {}
