package dev.balsa.bench.recipes;

import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.Row;
import dev.balsa.core.Check;
import dev.balsa.internal.member.MemberSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows whether the cost per grant depends on the number of waiters. */
@Command(
    name = "waiters",
    description = {
      "Measures the cost per grant of each blocking recipe with few and many waiters.",
      "Three members run in this process, and the waiters are spread over them. Requests and "
          + "CPU time include joining the queue; the elapsed time starts when all are waiting. "
          + "Takes about two minutes."
    })
public final class WaitersBench extends Benchmark {
  @Option(
      names = "--waiters",
      split = ",",
      paramLabel = "N",
      defaultValue = "20,200,2000",
      description = "Numbers of waiters, each 1 to 20000 (default: ${DEFAULT-VALUE}).")
  private List<Integer> waiters = List.of();

  @Option(
      names = "--grants",
      description =
          "Minimum number of grants per row, 1 to 1000000; small groups of waiters are repeated "
              + "to reach it (default: ${DEFAULT-VALUE}).")
  private int grants = 2000;

  @Override
  protected boolean run(Path directory) throws Exception {
    waiters.forEach(count -> Check.range("--waiters", count, 1, 20_000));
    Check.range("--grants", grants, 1, 1_000_000);
    List<Row> rows = new ArrayList<>();
    try (var cluster = RecipeRunner.startCluster(directory, MemberSettings.DEFAULT)) {
      WaitersRunner runner = new WaitersRunner(cluster.members());
      progress("warming up");
      for (BlockingRecipe recipe : BlockingRecipe.values()) {
        runner.measure(recipe, Math.min(grants, 1000), 2);
      }
      for (BlockingRecipe recipe : BlockingRecipe.values()) {
        progress(recipe.label());
        for (int count : waiters) {
          WaitersRunner.Cost cost = runner.measure(recipe, count, Math.ceilDiv(grants, count));
          rows.add(
              new Row()
                  .add("recipe", "recipe", recipe.label())
                  .add("waiters", "waiters", count)
                  .add("requestsPerGrant", "requests per grant", cost.requests(), 2)
                  .add("cpuMicrosPerGrant", "CPU per grant (us)", cost.cpuMicros(), 0)
                  .add("microsPerGrant", "time per grant (us)", cost.elapsedMicros(), 0));
        }
      }
    }
    print(rows);
    return true;
  }
}
