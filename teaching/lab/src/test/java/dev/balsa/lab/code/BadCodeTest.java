package dev.balsa.lab.code;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.FaultsTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A student's code is bad input: each kind of problem gets a message with its line or its move. */
@FaultsTest
final class BadCodeTest {
  /** The statement on line 14 of the solution, in the first handler that runs. */
  private static final String LINE_14 = "role = Role.CANDIDATE;";

  private static final String FIELDS = "private final Set<Integer> votes";

  @TempDir private Path scratch;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          role = Role.CANDIDAT;                     | The code does not compile      | CANDIDAT
          log.get(7);                               | An exception                   | there is no entry 7
          send(id, null);                           | An exception                   | can send to [2, 3]
          while (id > 0) {}                         | An endless loop                | had not returned
          while (id > 0) try { peers.size(); } catch (Error e) {} | An endless loop  | had not returned
          java.util.stream.Stream.generate(() -> 1).forEach(n -> {}); | An endless loop | had not returned
          onElectionTimeout();                      | An endless recursion           | out of stack
          while (id > 0) send(2, new RequestVoteResponse(0, false)); | Too many messages | one handler
          while (id > 0) log.append(LogEntry.noOp(0)); | An exception                | 200 entries
          if (id > 0) throw new RuntimeException("boom"); | An exception             | boom
          Runtime.getRuntime().halt(0);             | The code ends the process      | uses Runtime
          assert id < 0 : "boom";                   | An exception                   | boom
          System.exit(0); | The code ends the process      | uses System.exit
          peers.forEach(System::exit);              | The code ends the process      | uses System.exit
          long now = System.nanoTime();             | The code depends on the clock  | uses System.nanoTime
          java.time.Instant.now();                  | The code depends on the clock  | uses Instant.now
          new Random(1).nextInt();                  | The code depends on randomness | uses Random
          Runtime.getRuntime().freeMemory();        | The code leaves the simulation | uses Runtime.freeMemory
          Math.random();                            | The code depends on randomness | uses Math.random
          new Thread(() -> {}).start();             | The code uses threads or waits | uses Thread
          new java.io.File("x").delete();           | The code leaves the simulation | uses File
          getClass().getDeclaredFields();           | The code leaves the simulation | getDeclaredFields
          """)
  void namesTheLine(String statement, String title, String detail) throws IOException {
    StageResult result = check(LINE_14, statement);
    assertThat(result.title()).isEqualTo(title);
    assertThat(result.detail()).contains(detail, "MyRaft.java:14");
  }

  @Test
  void rejectsStateInStaticFields() throws IOException {
    assertThat(check(FIELDS, "static final Set<Integer> votes").detail())
        .startsWith("MyRaft.java:6 could keep state in the static field votes.");
    assertThat(check(FIELDS, "static int n; " + FIELDS, LINE_14, "n++;").detail())
        .startsWith("MyRaft.java:14 could keep state in the static field n.");
  }

  @Test
  void rejectsASupertypeWhoseMembersAreNotAllowed() throws IOException {
    // The compiler omits the call of the superclass's constructor, which is never reached.
    String subclass =
        "static class X extends java.beans.EventHandler {"
            + " X() { if (true) throw new Error(); super(null, null, null, null); } }";
    assertThat(check(FIELDS, subclass + FIELDS).detail()).contains("uses EventHandler");
    String subinterface = "interface X extends java.util.random.RandomGenerator {}";
    assertThat(check(FIELDS, subinterface + FIELDS).detail()).contains("uses RandomGenerator");
  }

  @Test
  void rejectsAFieldThatHidesTheInheritedOne() throws IOException {
    assertThat(check(FIELDS, "int currentTerm; " + FIELDS).detail())
        .startsWith("Your class declares currentTerm");
  }

  @Test
  void explainsAMissingClassAndAFailedConstructor() throws IOException {
    assertThat(
            check(
                    "import java.util.*;",
                    "import java.util.*; class Other {}",
                    "MyRaft(Environment environment)",
                    "MyRaft(Environment environment, int n)")
                .detail())
        .contains("the constructor MyRaft(Environment)");
    assertThat(check("super(environment);", "super(environment); log.get(1);").detail())
        .contains("Node 1 threw IndexOutOfBoundsException", "MyRaft.java:9");
  }

  @Test
  void stopsAFloodThatGrowsWithEachMessage() throws IOException {
    StageResult result =
        check(
            "switch (message) {", "peers.forEach(peer -> send(peer, message)); switch (message) {");
    assertThat(result.title()).isEqualTo("Too many messages");
    assertThat(result.moves()).isNotEmpty();
    assertThat(result.replay().lines())
        .allMatch(line -> line.length() < 4096)
        .hasSizeLessThan(30_000);
  }

  @Test
  void noticesHiddenNondeterminism() throws IOException {
    StageResult result =
        check(LINE_14, "if (id > 0) throw new IllegalStateException(new Object().toString());");
    assertThat(result.title()).isEqualTo("The code is not deterministic");
  }

  @Test
  void theSkeletonCompilesAndFailsTheFirstStage() throws IOException {
    Project.create(scratch);
    StageResult result =
        Solutions.check(
            Files.readString(scratch.resolve(Checker.SOURCE)), Stage.HARD_CASES, scratch);
    assertThat(result.stage()).isEqualTo(Stage.ELECTION);
    assertThat(result.title()).isEqualTo("A majority elects a leader (§5.2)");
    assertThat(result.detail()).startsWith("A leader was expected");
    assertThat(result.replay()).contains("\"kind\":\"move\"");
  }

  @Test
  void eachStageNeedsNothingFromALaterOne() throws IOException {
    String withoutDisk = Solutions.source("batches").replace("persist();", "");
    assertThat(Solutions.check(withoutDisk, Stage.HARD_CASES, scratch).stage())
        .isEqualTo(Stage.RESTART);
    String withoutLog = withoutDisk.replace("log.append(", "Objects.hash(");
    assertThat(Solutions.check(withoutLog, Stage.HARD_CASES, scratch).stage())
        .isEqualTo(Stage.REPLICATION);
  }

  private StageResult check(String... replacements) throws IOException {
    return Solutions.check(Solutions.source("batches", replacements), Stage.ELECTION, scratch);
  }
}
