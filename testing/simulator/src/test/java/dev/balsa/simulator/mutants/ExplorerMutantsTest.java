package dev.balsa.simulator.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.balsa.simulator.explorer.MutantRuns;
import dev.balsa.testing.CampaignOnly;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Checks that the explorer detects planted bugs. {@code -Dbalsa.effort=long} searches for all
 * mutants of the core, and {@code -Dbalsa.mutants=M01,R3} for the named ones. It must find those
 * that {@code testing/simulator/mutant-results.md} lists as found; {@code
 * -Dbalsa.mutants.write=true} writes the results there.
 */
class ExplorerMutantsTest {
  /** The cost up to which progress is checked. Safety is checked in all runs. */
  static final int PROGRESS_COST_MAX = 2;

  /** The limit for each model. */
  static final int STATES_MAX = 15_000;

  /**
   * The models that are searched beyond cost 1, for each section of the page. A regression names
   * its own.
   */
  private static final Map<String, List<String>> DEEPER =
      Map.ofEntries(
          Map.entry("Elections", List.of("election", "two-candidates", "five-voters", "figure-8")),
          Map.entry("Replication", List.of("replication", "figure-8", "slow-disks", "leader-disk")),
          Map.entry("Snapshots", List.of("snapshots")),
          Map.entry(
              "Reads",
              List.of(
                  "reads",
                  "first-read",
                  "forwarded-reads",
                  "forwarded-writes",
                  "forwarded-figure-8",
                  "forwarded-changes")),
          Map.entry("Leadership", List.of("disconnects", "transfer")),
          Map.entry("Membership", List.of("membership", "joint", "shrink")),
          Map.entry("Cluster levels", List.of("membership")),
          Map.entry("Full disks", List.of("full-disks")),
          Map.entry("Data loss and rejoining", List.of("membership")),
          Map.entry("Detected by scenarios", List.of("sole-voter", "unwritten-term")),
          Map.entry("Detected by dedicated tests", List.of("snapshots")));

  /** A bug that the core once had, and the run that the explorer printed for it. */
  record Regression(String mutant, String model, String reason, String scenario) {}

  static final List<Regression> REGRESSIONS =
      List.of(
          new Regression(
              "G3",
              "unwritten-term",
              "an intact disk is reported as lossy",
              """
              restart 4
              heartbeat 2 isolating [1, 3]
              """),
          new Regression(
              "Y7",
              "unwritten-term",
              "committed entries must not be truncated",
              """
              heartbeat 1 isolating [2]
              snapshot 4
              restart 4
              heartbeat 2 isolating [1, 3]
              """));

  @ParameterizedTest
  @FieldSource("REGRESSIONS")
  @CampaignOnly
  void findsARevertedFix(Regression bug) throws IOException, ReflectiveOperationException {
    Class<?> runs = load(bug.mutant());
    List<String> found = search(runs, List.of(bug.model()));
    assertThat(found).isNotEmpty();
    System.out.println(bug.mutant() + ": " + found.get(2) + "\n" + found.get(3));
    assertThat(found.get(2)).startsWith(bug.reason());
    assertThat(replay(runs, bug.model(), found.get(3))).isEqualTo(found.get(2));

    assertThat(replay(runs, bug.model(), bug.scenario())).startsWith(bug.reason());
  }

  @ParameterizedTest
  @FieldSource("REGRESSIONS")
  @FaultsTest
  void theRunOfARevertedFixPassesWithTheFix(Regression bug) {
    assertThat(MutantRuns.replay(bug.model(), bug.scenario())).isEmpty();
  }

  /** Each row is a run that the explorer printed, with semicolons between its lines. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          M01 | election | a vote is sent before it is durable | timeout 1; stall disk 1; timeout 2; sync disk 1
          R2b | two-candidates | a vote is changed | release RequestVote 1->2 isolating [1]; restart 2
          M09 | election | a leader lacks the durable votes | timeout 1; stall disk 2; \
            timeout 1 isolating [1, 2]; sync disk 2
          M19 | replication | two logs differ | timeout 2 isolating [1]
          M20 | replication | two different entries are applied | timeout 2 isolating [1]
          M14 | slow-disks | a server that lacks a committed entry | propose 1; timeout 1 isolating [2]
          ABA | slow-disks | an entry counts as durable | timeout 2; stall disk 1
          S10 | unwritten-term | the core's log differs | snapshot 1
          M35 | joint | the configuration differs | timeout 2
          M11 | slow-disks | a healthy cluster makes no progress | timeout 2 isolating [2]
          M23 | unwritten-term | the servers never stop sending | ''
          """)
  @CampaignOnly
  void eachCheckCanFail(String mutant, String model, String reason, String lines)
      throws IOException, ReflectiveOperationException {
    assertThat(replay(load(mutant), model, lines.replace(';', '\n'))).startsWith(reason);
  }

  @TestFactory
  @CampaignOnly
  Stream<DynamicTest> findsWhatThePageSays() {
    List<String> named = List.of(System.getProperty("balsa.mutants", "").split(",", -1));
    boolean all = Effort.choose(false, false, named.getFirst().isEmpty());
    List<DynamicTest> tests = new ArrayList<>();
    MutantsPage.sections()
        .forEach((section, mutants) -> {
          for (Mutant mutant : mutants) {
            if (mutant.isInCore() && (all || named.contains(mutant.id()))) {
              tests.add(dynamicTest(mutant.id(), () -> compareWithPage(mutant, section)));
            }
          }
        });
    return tests.stream();
  }

  private static void compareWithPage(Mutant mutant, String section)
      throws IOException, ReflectiveOperationException {
    Class<?> runs = load(mutant.id());
    List<String> deeper =
        REGRESSIONS.stream()
            .filter(bug -> bug.mutant().equals(mutant.id()))
            .map(bug -> List.of(bug.model()))
            .findFirst()
            .orElseGet(() -> Objects.requireNonNull(DEEPER.get(section)));
    List<String> found = search(runs, deeper);
    String cell = found.isEmpty() ? "not found" : found.get(0) + ", cost " + found.get(1);
    System.out.println(mutant + ": " + cell);
    if (!found.isEmpty()) {
      System.out.println(found.get(2) + "\n" + found.get(3));
      assertThat(replay(runs, found.get(0), found.get(3))).as("the replay").isEqualTo(found.get(2));
    }
    if (Boolean.getBoolean("balsa.mutants.write")) {
      MutantsPage.writeExplorerCell(mutant, cell);
    }
    if (found.isEmpty()) {
      assertThat(MutantsPage.explorerCells())
          .as("the page says that the explorer finds this bug")
          .containsEntry(mutant.id(), cell);
    }
  }

  private static Class<?> load(String id) throws IOException, ClassNotFoundException {
    Mutant mutant =
        MutantsPage.sections().values().stream()
            .flatMap(List::stream)
            .filter(each -> each.id().equals(id))
            .findFirst()
            .orElseThrow();
    return MutantLoader.of(mutant).loadClass(MutantRuns.class.getName());
  }

  private static List<String> search(Class<?> runs, List<String> deeper)
      throws ReflectiveOperationException {
    Object found =
        runs.getMethod("search", List.class, int.class, int.class)
            .invoke(null, deeper, STATES_MAX, PROGRESS_COST_MAX);
    return ((List<?>) found).stream().map(String.class::cast).toList();
  }

  private static String replay(Class<?> runs, String model, String scenario)
      throws ReflectiveOperationException {
    return (String)
        runs.getMethod("replay", String.class, String.class).invoke(null, model, scenario);
  }
}
