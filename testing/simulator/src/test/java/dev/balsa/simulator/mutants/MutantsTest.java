package dev.balsa.simulator.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.balsa.testing.CampaignOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks that the simulator detects planted bugs. {@code -Dbalsa.mutants=M01,R3} selects some of
 * them. {@code -Dbalsa.mutants.write=true} writes their results to {@code
 * testing/simulator/mutant-results.md}.
 */
@CampaignOnly
class MutantsTest {

  private static final int THREADS = 2;

  @Test
  void everyMutantStillApplies() {
    List<Mutant> all = new ArrayList<>(Mutants.all());
    all.addAll(MutantsOfStories.ALL);
    MutantsOfTests.ALL.forEach(tested -> all.add(tested.mutant()));
    assertThat(all).allSatisfy(mutant -> assertThat(mutant.source()).isNotEmpty());
    assertThat(all).extracting(Mutant::id).doesNotHaveDuplicates();
  }

  @Test
  void everyKnownBugIsPlantedOrExplained() {
    List<String> planted = Mutants.all().stream().map(Mutant::id).toList();
    Stream<String> known =
        Stream.of(numbered("M%02d", 50), numbered("R%d", 18), numbered("E%d", 5)).flatMap(s -> s);
    assertThat(known)
        .allSatisfy(id ->
            assertThat(
                    Mutants.notPlanted().containsKey(id)
                        ^ planted.stream().anyMatch(it -> it.matches(id + "[ab]?")))
                .as(id)
                .isTrue());
  }

  private static Stream<String> numbered(String format, int last) {
    return IntStream.rangeClosed(1, last).mapToObj(format::formatted);
  }

  @Test
  void pageShowsEveryMutant() throws IOException {
    List<MutantsPage.Row> rows = MutantsPage.rows();
    List<MutantsPage.Row> expected = new ArrayList<>();
    for (Mutant mutant : Mutants.all()) {
      MutantsPage.Row found =
          rows.stream().filter(row -> row.id().equals(mutant.id())).findFirst().orElseThrow();
      assertThat(found.seeds()).as(mutant.id()).isBetween(1, mutant.seedsMax());
      assertThat(found.property()).as(mutant.id()).isNotBlank().isNotEqualTo("null");
      expected.add(
          new MutantsPage.Row(
              mutant.id(),
              mutant.isHard(),
              MutantsPage.where(mutant),
              mutant.description(),
              found.seeds(),
              found.property(),
              found.cpuSeconds()));
    }
    assertThat(rows)
        .as("the page is outdated; regenerate it with -Dbalsa.mutants.write=true")
        .isEqualTo(expected);
    String page = Files.readString(MutantsPage.FILE);
    assertThat(page).startsWith(MutantsPage.introduction());
    MutantsOfStories.ALL.forEach(mutant -> assertThat(page).contains(MutantsPage.row(mutant)));
    Map<String, String> explorer = MutantsPage.explorerCells();
    assertThat(MutantsPage.sections().values().stream().flatMap(List::stream))
        .filteredOn(mutant -> mutant.isInCore() == explorer.getOrDefault(mutant.id(), "").isEmpty())
        .as("exactly the mutants of the core have a result of ExplorerMutantsTest")
        .isEmpty();
    for (MutantsOfTests.Tested tested : MutantsOfTests.ALL) {
      assertThat(tested.isThere()).as("%s", tested).isTrue();
      assertThat(page).contains(tested.row());
    }
    Mutants.notPlanted()
        .forEach((id, reason) -> assertThat(page).contains(MutantsPage.notPlanted(id, reason)));
  }

  /** Each mutant is a separate test, so that a long run stays within the test timeout. */
  @TestFactory
  Stream<DynamicTest> detectsPlantedBugs() {
    List<Mutant> chosen = chosen();
    ExecutorService executor = Executors.newFixedThreadPool(THREADS);
    List<MutantSearch.Caught> detected = new ArrayList<>();
    List<DynamicTest> tests = new ArrayList<>();
    for (Mutant mutant : chosen) {
      Future<MutantSearch.Caught> hunt = executor.submit(() -> MutantSearch.run(mutant));
      tests.add(
          dynamicTest(
              mutant.id(),
              () -> {
                MutantSearch.Caught caught = hunt.get();
                System.out.println(caught);
                assertThat(caught.property())
                    .as("%s; replay: -Dtest=MutantsTest -Dbalsa.mutants=%s", caught, mutant.id())
                    .isNotNull();
                detected.add(caught);
              }));
    }
    if (Boolean.getBoolean("balsa.mutants.write")) {
      tests.add(dynamicTest("write the page", () -> MutantsPage.write(detected)));
    }
    return tests.stream().onClose(executor::shutdownNow);
  }

  private static List<Mutant> chosen() {
    String wanted = System.getProperty("balsa.mutants", "");
    if (!wanted.isEmpty()) {
      List<Mutant> named = named(List.of(wanted.split(",", -1)));
      named.forEach(mutant -> System.out.println(mutant.change()));
      return named;
    }

    return Mutants.all();
  }

  private static List<Mutant> named(List<String> ids) {
    List<Mutant> mutants = Mutants.all().stream().filter(m -> ids.contains(m.id())).toList();
    assertThat(mutants).as("mutants named %s", ids).hasSameSizeAs(ids);
    return mutants;
  }
}
