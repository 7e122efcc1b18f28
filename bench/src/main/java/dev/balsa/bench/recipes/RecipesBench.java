package dev.balsa.bench.recipes;

import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.Row;
import dev.balsa.bench.framework.Samples;
import dev.balsa.core.Check;
import dev.balsa.internal.member.MemberSettings;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints the table of docs/library/recipes/tests.md. */
@Command(
    name = "recipes",
    description = {
      "Compares locks, queues and the other recipes with a plain put.",
      "Three members run in this process, with 64 virtual threads that each use a "
          + "different name. The benchmark alternates between puts and the recipe in short "
          + "intervals and reports the medians. Takes about"
          + " 100 seconds."
    })
public final class RecipesBench extends Benchmark {
  private static final int WARM_UP_ROUNDS = 2;

  @Option(
      names = "--rounds",
      description =
          "Number of measured intervals per recipe, 1 to 1000 (default: ${DEFAULT-VALUE}).")
  private int rounds = 7;

  @Option(
      names = "--slice-millis",
      description =
          "Duration of each interval in milliseconds, 1 to 10000 (default: ${DEFAULT-VALUE}).")
  private int sliceMillis = 250;

  private record Result(Workload workload, Samples operations, Samples puts) {
    Row row() {
      boolean local = workload.shape() == Workload.Shape.LOCAL;
      double ratio = operations.dividedBy(puts).median();
      Row row =
          new Row()
              .add("name", "recipe", workload.name())
              .add("perSecond", "per second", operations.median(), 0)
              .add("ratioToPut", "ratio to put", ratio, 2)
              .add("goal", "goal", workload.goal(), local ? 0 : 2)
              .add("met", "met", (local ? operations.median() : ratio) >= workload.goal());
      return local ? row.addJson("ratioToPut", null) : row;
    }
  }

  @Override
  protected boolean run(Path directory) throws Exception {
    Check.range("--rounds", rounds, 1, 1000);
    Check.range("--slice-millis", sliceMillis, 1, 10_000);
    List<Result> results =
        Workload.ALL.stream().map(each -> new Result(each, new Samples(), new Samples())).toList();
    try (var cluster = RecipeRunner.startCluster(directory, MemberSettings.DEFAULT)) {
      RecipeRunner runner = new RecipeRunner(cluster.members());
      for (int round = 1 - WARM_UP_ROUNDS; round <= rounds; round++) {
        progress(round < 1 ? "warming up" : "round " + round + " of " + rounds);
        for (Result result : results) {
          RecipeRunner.Rates rates = runner.measure(result.workload, sliceMillis / 1000.0);
          if (round >= 1) {
            result.operations.add(round, rates.operations());
            result.puts.add(round, rates.puts());
          }
        }
      }
    }
    List<Row> rows = results.stream().map(Result::row).toList();
    print(
        json()
            ? List.of(new Row().addJson("recipes", rows.stream().map(Row::values).toList()))
            : rows);
    return true;
  }
}
