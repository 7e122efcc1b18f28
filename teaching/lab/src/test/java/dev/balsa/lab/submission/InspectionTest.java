package dev.balsa.lab.submission;

import static java.util.Collections.nCopies;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.balsa.server.SavedText;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InspectionTest {
  @TempDir private Path directory;

  @BeforeEach
  void doTheExercise() throws IOException {
    LabFixtures.directory(directory, LabFixtures.ASHA, 0);
  }

  private String fault() throws IOException {
    Inspection inspection = Inspection.ofDirectory(directory);
    assertThat(inspection.passed()).isFalse();
    return inspection.fault();
  }

  @Test
  void validDirectoryPassesEveryStep() throws Exception {
    Inspection inspection = Inspection.ofDirectory(directory);

    assertThat(inspection.fault()).isEmpty();
    assertThat(inspection.steps())
        .extracting(step -> step.part() + " " + step.requirement().id())
        .containsExactly("2a LC-24", "2a LC-26", "2b LC-27", "2b LC-28", "2c LC-30");
    assertThat(inspection.passed()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "edited",
        "{'nanos':1,'kind':'crowned'}",
        "{'nanos':1,'kind':null}",
        "{'nanos':1,'kind':'elected'}",
        "{'nanos':'soon','kind':'stopped'}",
        "{'nanos':1e999999999,'kind':'stopped'}",
        "{'nanos':9223372036854775807,'kind':'stopped'}"
      })
  void rejectsMalformedLine(String line) throws Exception {
    Path transcript = directory.resolve("node2_TRANSCRIPT.ndjson");
    List<String> lines = Files.readAllLines(transcript);
    lines.set(2, line.replace('\'', '"'));
    Files.write(transcript, lines);
    assertThat(fault()).startsWith("node2_TRANSCRIPT.ndjson, line 3: this line is malformed");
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
    Inspection inspection = Inspection.ofDirectory(directory);
    assertThat(inspection.fault()).isEmpty();
    assertThat(inspection.notes()).hasSize(inspection.quiz() == null ? 1 : 0);
    return inspection.quiz();
  }

  @Test
  void scoresQuizWithKey() throws Exception {
    assertThat(quiz(LabFixtures.quiz(7))).hasToString("7/10");
    assertThat(quiz("\uFEFF" + LabFixtures.quiz(10))).hasToString("10/10");
  }

  @Test
  void inventedRepeatedAndExtraItemsEarnNothing() throws Exception {
    List<String> correct = new ArrayList<>();
    LabFixtures.key().forEach((id, response) -> correct.add(LabFixtures.item(id, response)));
    List<String> invented =
        IntStream.range(0, 10).mapToObj(i -> LabFixtures.item("q" + i, "a")).toList();
    String guess = LabFixtures.item(LabFixtures.key().firstKey(), "wrong");

    assertThat(quiz(LabFixtures.quiz(invented))).hasToString("0/10");
    assertThat(quiz(LabFixtures.quiz(nCopies(10, correct.getFirst())))).hasToString("1/10");
    assertThat(quiz(LabFixtures.quiz(List.of(guess, correct.getFirst())))).hasToString("0/10");
    assertThat(quiz(LabFixtures.quiz(correct))).hasToString("10/10");
    assertThat(quiz(LabFixtures.quiz(Stream.concat(invented.stream(), correct.stream()).toList())))
        .hasToString("0/10");
    assertThat(quiz(LabFixtures.quiz(List.of("null", "{\"id\": \"q\"}", correct.getFirst()))))
        .hasToString("1/10");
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
    assertThat(Inspection.ofDirectory(directory).quiz()).hasToString("8/10");
  }

  @Test
  void readingAnArchiveStopsAtTheLimit() throws Exception {
    try (ZipFile zip = ArchiveFiles.open(Archive.write(directory, "a", Map.of()))) {
      Inspection inspection =
          Inspection.of(new SubmissionFiles(StoredFile.in(zip, ""), "", 2_000), Course.DEFAULT);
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

  @ParameterizedTest
  @CsvSource({
    "Answers.TXT, answers.txt", "answers.txt.txt, answers.txt", "answer.md, answers.txt",
        "S1 answers, answers.txt",
    "quiz (1).json, quiz.json", "challenges-2.txt, challenges.txt", "node.java, Node.java",
        "myraft.java.txt, MyRaft.java"
  })
  void onlyFileWithASimilarNameIsUsed(String saved, String counted) throws Exception {
    Files.writeString(directory.resolve(saved), "mine");
    assertThat(Inspection.ofDirectory(directory).notes())
        .contains(saved + " is used as " + counted);
    try (ZipFile zip = ArchiveFiles.open(Archive.write(directory, "a", Map.of()))) {
      assertThat(zip.getInputStream(zip.getEntry(counted))).hasContent("mine");
    }
  }

  @Test
  void otherFilesWithSimilarNamesAreNamed() throws Exception {
    Files.writeString(directory.resolve("quiz.json"), LabFixtures.quiz(3));
    List<String> unused =
        List.of("answers.docx", "challenges (1).txt", "challenges (2).txt", "quiz (1).json");
    for (String name :
        Stream.concat(unused.stream(), Stream.of("Node.class", "Node.java~")).toList()) {
      Files.writeString(directory.resolve(name), LabFixtures.quiz(9));
    }
    Inspection inspection = Inspection.ofDirectory(directory);
    assertThat(inspection.notes().stream().map(note -> note.replaceFirst(" is not used.*", "")))
        .containsExactlyElementsOf(unused);
    assertThat(inspection.quiz()).hasToString("3/10");
    assertThat(inspection.writtenWork()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, true", "UTF-16LE, true", "UTF-16BE, true", "windows-1252, false"})
  void encodingCostsNoGrade(String encoding, boolean isValid) throws Exception {
    String mark = isValid ? "\uFEFF" : "";
    String json = LabFixtures.ASHA.json().replace("Asha Rao", "Émile Zoë");
    Files.write(directory.resolve(Student.FILE), (mark + json).getBytes(encoding));
    Files.write(directory.resolve("answers.txt"), (mark + "José’s").getBytes(encoding));

    Inspection inspection = Inspection.ofDirectory(directory);

    assertThat(inspection.passed()).isTrue();
    if (isValid) {
      assertThat(inspection.notes()).isEmpty();
      assertThat(Student.of(directory)).isEqualTo(inspection.student());
      assertThat(inspection.student().name()).isEqualTo("Émile Zoë");
    } else {
      assertThat(inspection.notes())
          .containsExactly(SavedText.advice("student.json"), SavedText.advice("answers.txt"));
      assertThatIOException()
          .isThrownBy(() -> Student.of(directory))
          .withMessageContaining("Save it");
    }
  }
}
