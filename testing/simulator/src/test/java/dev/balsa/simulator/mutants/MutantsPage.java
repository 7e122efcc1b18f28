package dev.balsa.simulator.mutants;

import dev.balsa.testing.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Generates the page that lists each mutant and the check that detects it. */
final class MutantsPage {
  static final Path FILE = Sources.root().resolve("testing/simulator/mutant-results.md");

  private static final String HEAD =
      """

      | mutant | class | bug | seeds | violated property | CPU seconds | explorer |
      |---|---|---|---:|---|---:|---|
      """;

  private static final String STORIES =
      """

      ## Detected by scenarios

      `StoriesCanFailTest` checks that a scenario test of the simulator detects each of these bugs.

      | mutant | class | bug | explorer |
      |---|---|---|---|
      """;

  private static final String TESTED =
      """

      ## Detected by dedicated tests

      Seeds rarely detect these bugs or do not run the affected code. Each was planted once, and
      the listed test failed.

      | mutant | class | bug | test | explorer |
      |---|---|---|---|---|
      """;

  /** The row of a mutant: all cells but the last, the ID, and the last cell. */
  private static final Pattern ROW =
      Pattern.compile("(?m)^(\\| (\\w+)\\*? \\| \\[.*\\|)([^|\\n]*)\\|$");

  record Row(
      String id,
      boolean hard,
      String where,
      String what,
      int seeds,
      String property,
      double cpuSeconds) {
    MutantSearch.Caught resultOf(Mutant mutant) {
      return new MutantSearch.Caught(mutant, seeds, property, cpuSeconds);
    }
  }

  private MutantsPage() {}

  /** Returns the mutants in each section of the page. */
  static Map<String, List<Mutant>> sections() {
    Map<String, List<Mutant>> sections = Mutants.groups();
    sections.put("Detected by scenarios", MutantsOfStories.ALL);
    sections.put(
        "Detected by dedicated tests",
        MutantsOfTests.ALL.stream().map(MutantsOfTests.Tested::mutant).toList());
    return sections;
  }

  /** Writes the given results, and keeps those of other mutants and the explorer's column. */
  static void write(List<MutantSearch.Caught> results) throws IOException {
    Map<String, Row> earlier = rows().stream().collect(Collectors.toMap(Row::id, row -> row));
    List<MutantSearch.Caught> caught = new ArrayList<>();
    for (Mutant mutant : Mutants.all()) {
      Row row = earlier.get(mutant.id());
      results.stream()
          .filter(one -> one.mutant().equals(mutant))
          .findFirst()
          .or(() -> Optional.ofNullable(row).map(kept -> kept.resultOf(mutant)))
          .ifPresent(caught::add);
    }
    Map<String, String> explorer = explorerCells();
    StringBuilder page = new StringBuilder();
    page.append(introduction());
    for (Map.Entry<String, List<Mutant>> group : Mutants.groups().entrySet()) {
      page.append("\n## ").append(group.getKey()).append("\n").append(HEAD);
      for (MutantSearch.Caught one : caught) {
        if (group.getValue().contains(one.mutant())) {
          page.append(row(one)).append(lastCell(one.mutant(), explorer));
        }
      }
    }
    page.append(STORIES);
    MutantsOfStories.ALL.forEach(told -> page.append(row(told)).append(lastCell(told, explorer)));
    page.append(TESTED);
    MutantsOfTests.ALL.forEach(
        tested -> page.append(tested.row()).append(lastCell(tested.mutant(), explorer)));
    page.append("\n## Not planted\n\n| bug | reason |\n|---|---|\n");
    Mutants.notPlanted().forEach((id, reason) -> page.append(notPlanted(id, reason)));
    page.append("\n").append(summary(caught));
    Files.writeString(FILE, page);
  }

  private static String lastCell(Mutant mutant, Map<String, String> explorer) {
    return (" " + explorer.getOrDefault(mutant.id(), "")).stripTrailing() + " |\n";
  }

  /** Returns the last cell of each row of the current page, by the ID in its first cell. */
  static Map<String, String> explorerCells() throws IOException {
    Map<String, String> cells = new HashMap<>();
    ROW.matcher(Files.readString(FILE))
        .results()
        .forEach(row -> cells.put(row.group(2), row.group(3).strip()));
    return cells;
  }

  /** Replaces one cell of the explorer's column. */
  static void writeExplorerCell(Mutant mutant, String cell) throws IOException {
    String page =
        ROW.matcher(Files.readString(FILE))
            .replaceAll(row -> row.group(2).equals(mutant.id()) ? "$1 " + cell + " |" : "$0");
    Files.writeString(FILE, page);
  }

  static String introduction() {
    return String.format(
        Locale.ROOT,
        """
        # Results of the planted bugs

        `MutantsTest` and `ExplorerMutantsTest` write this file and compare their results with it.
        [Planted bugs](../../docs/internals/mutants.md) explains how to run them.

        Each search starts at seed %d, and each run injects faults for %d simulated seconds before
        the cluster must recover. A mutant must be detected within %,d seeds, or within %,d if it
        is marked * because it requires a rare order of events. The `package-info` of
        `dev.balsa.simulator.invariants` maps the properties to sections of the paper.
        "a node stops only if its disk fails" means that one of Balsa's runtime checks stopped a
        node. To verify that the same seeds pass on unmodified code, run
        `-Dtest=MutantSeedsTest -Dbalsa.effort=long`.

        For each bug in the core, the last column names the model in which the
        [explorer](../../docs/internals/explorer.md) finds it, and the cost of that run;
        cost 0 is the model's start
        scenario. All models are searched at cost 1, and then one to six models that fit the
        section, up to %,d states each; progress is checked up to cost %d. "not found" refers only
        to these bounds. The explorer looks for harm, so it cannot find bugs that only waste time
        or messages, or that break a rule without a consequence.
        """,
        MutantSearch.FIRST_SEED,
        MutantSeeds.SAFETY_SECONDS,
        Mutant.SEEDS_USUAL,
        Mutant.SEEDS_HARD,
        ExplorerMutantsTest.STATES_MAX,
        ExplorerMutantsTest.PROGRESS_COST_MAX);
  }

  private static String row(MutantSearch.Caught one) {
    Mutant mutant = one.mutant();
    return String.format(
        Locale.ROOT,
        "| %s%s | %s | %s | %,d | %s | %.1f |",
        mutant.id(),
        mutant.isHard() ? "*" : "",
        where(mutant),
        mutant.description(),
        one.seeds(),
        one.property(),
        one.cpuSeconds());
  }

  /** Returns the row of a mutant that a scenario detects, up to the explorer's column. */
  static String row(Mutant mutant) {
    return "| " + mutant.id() + " | " + where(mutant) + " | " + mutant.description() + " |";
  }

  /** Returns a Markdown link to the mutated file. */
  static String where(Mutant mutant) {
    String name = mutant.className();
    return "[" + name.substring(name.lastIndexOf('.') + 1) + "](../../" + mutant.file() + ")";
  }

  static String notPlanted(String id, String reason) {
    return "| " + id + " | " + reason + " |\n";
  }

  private static String summary(List<MutantSearch.Caught> caught) {
    List<MutantSearch.Caught> sorted = new ArrayList<>(caught);
    sorted.sort(Comparator.comparingInt(MutantSearch.Caught::seeds));
    MutantSearch.Caught worst = sorted.getLast();
    return String.format(
        Locale.ROOT,
        "All %d mutants were detected. Seeds needed: median %d, maximum (%s) %,d. "
            + "Total CPU time: %.0f s.\n",
        caught.size(),
        sorted.get(sorted.size() / 2).seeds(),
        worst.mutant().id(),
        worst.seeds(),
        caught.stream().mapToDouble(MutantSearch.Caught::cpuSeconds).sum());
  }

  /** Parses the rows of the current page. */
  static List<Row> rows() throws IOException {
    List<Row> rows = new ArrayList<>();
    for (String line : Files.readAllLines(FILE)) {
      String[] cells = line.split(" *\\| *", -1);
      if (cells.length == 9 && cells[4].matches("[0-9,]+")) {
        boolean hard = cells[1].endsWith("*");
        String id = hard ? cells[1].substring(0, cells[1].length() - 1) : cells[1];
        int seeds = Integer.parseInt(cells[4].replace(",", ""));
        rows.add(
            new Row(id, hard, cells[2], cells[3], seeds, cells[5], Double.parseDouble(cells[6])));
      }
    }
    return rows;
  }
}
