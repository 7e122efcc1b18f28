package dev.balsa.bench.recipes;

import dev.balsa.bench.Folders;
import dev.balsa.bench.PeersTable;
import dev.balsa.bench.recipes.RecipeCluster.Rates;
import dev.balsa.core.Check;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints the table of docs/recipes/tests.md. */
@Command(
    name = "recipes",
    mixinStandardHelpOptions = true,
    description = {
      "Measures locks, queues and the other recipes beside a plain put.",
      "Three members run in this process, with 64 virtual threads on different names.",
      "Short slices of puts and of a recipe alternate; the table has the medians.",
      "Takes about 100 seconds."
    })
public final class RecipesBench implements Callable<Integer> {
  private static final int WARM_UP_ROUNDS = 2;

  @Spec private CommandSpec spec;

  @Option(
      names = "--rounds",
      defaultValue = "7",
      description = "Counted slices of each recipe, 1 to 1000 (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--slice-millis",
      defaultValue = "250",
      description = "Length of a slice, 1 to 10000 (default: ${DEFAULT-VALUE}).")
  private int sliceMillis;

  @Option(
      names = "--dir",
      defaultValue = "${sys:java.io.tmpdir}",
      description =
          "Folder for the data, which are removed afterwards (default: the temporary one).")
  private Path folder = Path.of("");

  @Option(names = "--json", description = "One JSON object instead of a table.")
  private boolean json;

  @Override
  public Integer call() throws Exception {
    Check.range("--rounds", rounds, 1, 1000);
    Check.range("--slice-millis", sliceMillis, 1, 10_000);
    Map<Workload, List<Rates>> measured = new LinkedHashMap<>();
    Path data = Files.createTempDirectory(Files.createDirectories(folder), "balsa-bench-");
    try (RecipeCluster cluster = new RecipeCluster()) {
      cluster.start(data);
      for (int round = 1 - WARM_UP_ROUNDS; round <= rounds; round++) {
        spec.commandLine()
            .getErr()
            .println(round < 1 ? "warming up" : "round " + round + " of " + rounds);
        for (Workload workload : Workload.ALL) {
          Rates rates = cluster.measure(workload, sliceMillis / 1000.0);
          if (round >= 1) {
            measured.computeIfAbsent(workload, first -> new ArrayList<>()).add(rates);
          }
        }
      }
    } finally {
      Folders.delete(data);
    }
    List<String> lines = new ArrayList<>();
    measured.forEach((workload, rates) -> lines.add(line(workload, rates)));
    spec.commandLine()
        .getOut()
        .println(
            json
                ? "{\"recipes\": [" + String.join(", ", lines) + "]}"
                : row("recipe", "per second", "to a put", "goal", "met")
                    + "\n"
                    + row("---", "---:", "---:", "---:", "---")
                    + "\n"
                    + String.join("\n", lines));
    return 0;
  }

  private String line(Workload workload, List<Rates> rates) {
    boolean isLocal = workload.shape() == Workload.Shape.LOCAL;
    double rate = median(rates, Rates::operations);
    double ratio = median(rates, each -> each.operations() / each.puts());
    boolean isMet = (isLocal ? rate : ratio) >= workload.goal();
    return json
        ? String.format(
            Locale.ROOT,
            "{\"name\": \"%s\", \"perSecond\": %.0f, \"ratioToPut\": %s, \"goal\": %.2f, \"met\": %b}",
            workload.name(),
            rate,
            isLocal ? "null" : number(ratio),
            workload.goal(),
            isMet)
        : row(
            workload.name(),
            whole(rate),
            isLocal ? "" : number(ratio),
            isLocal ? whole(workload.goal()) + "/s" : number(workload.goal()),
            isMet ? "yes" : "no");
  }

  private static String row(String name, String rate, String ratio, String goal, String met) {
    return "| %-28s | %11s | %8s | %12s | %-3s |".formatted(name, rate, ratio, goal, met);
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, "%.2f", value);
  }

  private static String whole(double value) {
    return String.format(Locale.ROOT, "%,.0f", value);
  }

  private static double median(List<Rates> rates, ToDoubleFunction<Rates> figure) {
    return PeersTable.median(rates.stream().mapToDouble(figure));
  }
}
