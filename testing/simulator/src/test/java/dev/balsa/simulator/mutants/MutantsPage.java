package dev.balsa.simulator.mutants;

import dev.balsa.testing.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Generates the page that lists each mutant and the check that detects it. */
final class MutantsPage {
  static final Path FILE = Sources.root().resolve("docs/internals/mutants.md");

  private static final String HEAD =
      """

      | mutant | class | bug | seeds | violated property | CPU seconds |
      |---|---|---|---:|---|---:|
      """;

  private static final String TESTED =
      """

      ## Detected by dedicated tests

      Seeds rarely detect these bugs or do not run the affected code. Each was planted once, and
      the listed test failed.

      | mutant | class | bug | test |
      |---|---|---|---|
      """;

  record Row(String id, boolean hard, String where, String what, int seeds, String property) {}

  private MutantsPage() {}

  static void write(List<MutantSearch.Caught> caught) throws IOException {
    StringBuilder page = new StringBuilder();
    page.append(introduction());
    for (Map.Entry<String, List<Mutant>> group : Mutants.groups().entrySet()) {
      page.append("\n## ").append(group.getKey()).append("\n").append(HEAD);
      for (MutantSearch.Caught one : caught) {
        if (group.getValue().contains(one.mutant())) {
          page.append(row(one));
        }
      }
    }
    page.append(TESTED);
    MutantsOfTests.ALL.forEach(tested -> page.append(tested.row()));
    page.append("\n## Not planted\n\n| bug | reason |\n|---|---|\n");
    Mutants.notPlanted().forEach((id, reason) -> page.append(notPlanted(id, reason)));
    page.append("\n").append(summary(caught));
    Files.writeString(FILE, page);
  }

  private static String introduction() {
    return String.format(
        Locale.ROOT,
        """
        # Planted bugs

        A simulator that finds no bugs is useful only if it is known to detect them, so its tests
        plant some. A *mutant* is Balsa with one small bug that the simulator must detect. The bugs
        come from released Raft systems (M), from the earlier library that Balsa replaces (R, E),
        and from this project (all other prefixes).

        Each mutant is a text replacement in one source file, defined in
        `testing/simulator/src/test/java/dev/balsa/simulator/mutants/MutantsOf*.java`. The test
        compiles the modified file in memory and loads it with a fresh copy of Balsa; the production
        code has no hooks for this. The test fails unless the search text occurs exactly once, so a
        mutant cannot silently stop applying.

        To run one mutant:

            ./mvnw -pl testing/simulator -am test -Dtest=MutantsTest -Dbalsa.mutants=M05

        This prints the change, the seed that detected it, and the violated property. Separate
        multiple IDs with commas. To run all mutants, pass `-Dbalsa.effort=long` instead, and add
        `-Dbalsa.mutants.write=true` to regenerate this page. The faults tier runs %d quickly
        detected mutants, selected by a checksum of the sources.

        Each search starts at seed %d, and each run injects faults for %d simulated seconds before
        the cluster must recover. A mutant must be detected within %,d seeds, or within %,d if it
        is marked * because it requires a rare order of events. The `package-info` of
        `dev.balsa.simulator.invariants` maps the properties to sections of the paper.
        "a node stops only if its disk fails" means that one of Balsa's runtime checks stopped a
        node. To verify that the same seeds pass on unmodified code, run
        `-Dtest=MutantSeedsTest -Dbalsa.effort=long`.
        """,
        MutantsTest.DEFAULT_COUNT,
        MutantSearch.FIRST_SEED,
        MutantSeeds.SAFETY_SECONDS,
        Mutant.SEEDS_USUAL,
        Mutant.SEEDS_HARD);
  }

  private static String row(MutantSearch.Caught one) {
    Mutant mutant = one.mutant();
    return String.format(
        Locale.ROOT,
        "| %s%s | %s | %s | %,d | %s | %.1f |\n",
        mutant.id(),
        mutant.isHard() ? "*" : "",
        where(mutant),
        mutant.description(),
        one.seeds(),
        one.property(),
        one.cpuSeconds());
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
      if (cells.length == 8 && cells[4].matches("[0-9,]+")) {
        boolean hard = cells[1].endsWith("*");
        String id = hard ? cells[1].substring(0, cells[1].length() - 1) : cells[1];
        int seeds = Integer.parseInt(cells[4].replace(",", ""));
        rows.add(new Row(id, hard, cells[2], cells[3], seeds, cells[5]));
      }
    }
    return rows;
  }
}
