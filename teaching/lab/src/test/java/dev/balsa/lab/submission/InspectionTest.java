package dev.balsa.lab.submission;

import static java.util.Collections.nCopies;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.transcript.InconsistencyException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InspectionTest {
  @TempDir private Path directory;

  @BeforeEach
  void doTheExercise() throws IOException, InconsistencyException {
    LabFixtures.directory(directory, LabFixtures.ASHA, 0);
  }

  private void replace(String file, String text, String other) throws IOException {
    Path path = directory.resolve(file);
    String before = Files.readString(path);
    assertThat(before).contains(text);
    Files.writeString(path, before.replace(text, other));
  }

  private String fault() throws IOException {
    Inspection inspection = Inspection.ofDirectory(directory, false);
    assertThat(inspection.passed()).isFalse();
    return inspection.fault();
  }

  @Test
  void validDirectoryPassesEveryStep() throws Exception {
    Inspection inspection = Inspection.ofDirectory(directory, false);

    assertThat(inspection.fault()).isEmpty();
    assertThat(inspection.steps())
        .extracting(step -> step.part() + " " + step.requirement().id())
        .containsExactly("2a LC-24", "2a LC-26", "2b LC-27", "2b LC-28", "2c LC-30");
    assertThat(inspection.passed()).isTrue();
  }

  @Test
  void detectsEditedLog() throws Exception {
    replace("127.0.0.1_8001.log", "HashCode", "HashCoda");
    assertThat(fault()).startsWith("127.0.0.1_8001.log, line 2: found ");
  }

  @Test
  void detectsEditedTerm() throws Exception {
    replace("127.0.0.1_8000.storage", "\"term\": 2", "\"term\": 1");
    assertThat(fault()).startsWith("127.0.0.1_8000.storage, line 1: ").contains("\"term\": 2");
  }

  @Test
  void detectsEditedState() throws Exception {
    replace("127.0.0.1_8002.state_machine", "HashCode", "HashCoda");
    assertThat(fault()).startsWith("127.0.0.1_8002.state_machine, line 1: ");
  }

  @Test
  void detectsFalseLeaderInConsoleLog() throws Exception {
    replace("node2_CUSTOMLOG.log", "127.0.0.1:8002", "127.0.0.1:8001");
    assertThat(fault()).startsWith("node2_CUSTOMLOG.log, line ").contains("127.0.0.1:8001");
  }

  @Test
  void detectsWriteLoggedByNonLeader() throws Exception {
    replace("node2_CUSTOMLOG.log", "Leader is now: None\n", "Done writing VARIABLE\n");
    assertThat(fault()).startsWith("node2_CUSTOMLOG.log, line ");
  }

  @Test
  void detectsMissingFile() throws Exception {
    Files.delete(directory.resolve("127.0.0.1_8001.log"));
    assertThat(fault()).isEqualTo("127.0.0.1_8001.log: this file is missing");
    Files.delete(directory.resolve("node3_TRANSCRIPT.ndjson"));
    assertThat(fault()).startsWith("node3_TRANSCRIPT.ndjson: this file is missing");
  }

  @Test
  void rejectsFilesOfAnotherStudent() throws Exception {
    new Student("PES1UG20CS002", "Ravi", "B").write(directory);
    assertThat(fault())
        .startsWith("node1_TRANSCRIPT.ndjson, line 1: ")
        .contains("a run of 'PES1UG20CS001', not of 'PES1UG20CS002'");
  }

  private @Nullable Quiz quiz(String json) throws IOException {
    Files.writeString(directory.resolve("quiz.json"), json);
    Inspection inspection = Inspection.ofDirectory(directory, false);
    assertThat(inspection.fault()).isEmpty();
    assertThat(inspection.notes()).hasSize(inspection.quiz() == null ? 1 : 0);
    return inspection.quiz();
  }

  @Test
  void scoresQuizWithKey() throws Exception {
    assertThat(quiz(LabFixtures.quiz(7))).isEqualTo(new Quiz(7, 10));
    assertThat(quiz("\uFEFF" + LabFixtures.quiz(10))).isEqualTo(new Quiz(10, 10));
  }

  @Test
  void inventedRepeatedAndExtraItemsEarnNothing() throws Exception {
    List<String> correct = new ArrayList<>();
    LabFixtures.key().forEach((id, response) -> correct.add(LabFixtures.item(id, response)));
    List<String> invented =
        IntStream.range(0, 10).mapToObj(i -> LabFixtures.item("q" + i, "a")).toList();
    String guess = LabFixtures.item(LabFixtures.key().firstKey(), "wrong");

    assertThat(quiz(LabFixtures.quiz(invented))).isEqualTo(new Quiz(0, 10));
    assertThat(quiz(LabFixtures.quiz(nCopies(10, correct.getFirst())))).isEqualTo(new Quiz(1, 10));
    assertThat(quiz(LabFixtures.quiz(List.of(guess, correct.getFirst()))))
        .isEqualTo(new Quiz(0, 10));
    assertThat(quiz(LabFixtures.quiz(correct))).isEqualTo(new Quiz(10, 10));
    assertThat(quiz(LabFixtures.quiz(Stream.concat(invented.stream(), correct.stream()).toList())))
        .isEqualTo(new Quiz(0, 10));
    assertThat(quiz(LabFixtures.quiz(List.of("null", "{\"id\": \"q\"}", correct.getFirst()))))
        .isEqualTo(new Quiz(1, 10));
  }

  @Test
  void invalidQuizDoesNotFailRun() throws Exception {
    assertThat(quiz("")).isNull();
    assertThat(quiz("[".repeat(100_000))).isNull();
    assertThat(quiz("{\"schema\": 1e99999999999}")).isNull();
    assertThat(quiz(LabFixtures.quiz(10).replace("\"schema\": 2", "\"schema\": 1"))).isNull();
    assertThat(quiz(LabFixtures.quiz(10) + " ".repeat(ArchiveFiles.SMALL_FILE_BYTES_MAX))).isNull();
  }

  @Test
  void rejectedRunKeepsQuizScore() throws Exception {
    Files.writeString(directory.resolve("quiz.json"), LabFixtures.quiz(8));
    Files.delete(directory.resolve("127.0.0.1_8001.log"));
    assertThat(Inspection.ofDirectory(directory, false).quiz()).isEqualTo(new Quiz(8, 10));
  }

  @Test
  void readingAnArchiveStopsAtTheLimit() throws Exception {
    try (ZipFile zip = ArchiveFiles.open(Archive.write(directory, "a", Map.of()))) {
      Inspection inspection =
          Inspection.of(new ZipSubmissionFiles(zip, "", 2_000), Course.DEFAULT, false);
      assertThat(inspection.student()).isEqualTo(LabFixtures.ASHA);
      assertThat(inspection.fault()).contains("the archive expands to more than");
    }
  }

  @Test
  void challengesCountOnceAndAFailedReplayCostsOneLink() {
    ChallengeReplay replay =
        (link, number) ->
            new ChallengeReplay.Result(link.substring(0, 2), link.endsWith(number), "no violation");

    Challenges result = Challenges.replay("c1 S1\r\n\n c1 again S1\nc2 S2\nx\nc3 S1", "S1", replay);

    assertThat(result.solved()).containsExactly("c1", "c3");
    assertThat(result.notes()).hasSize(2).startsWith("challenge c2: no violation");
    String many = IntStream.range(10, 99).mapToObj(i -> i + " S1").collect(joining("\n"));
    assertThat(Challenges.replay(many, "S1", replay).solved()).hasSize(Challenges.LINKS_MAX);
  }
}
