package dev.balsa.lab.submission;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.replay.SimulatedRun;
import dev.balsa.lab.transcript.Assignment;
import dev.balsa.lab.transcript.DigestChain;
import dev.balsa.lab.transcript.Line;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that any step can be repeated, and that later events never undo a completed step. */
class ExerciseTest {
  private static final Assignment VALUES = Assignment.of(LabFixtures.ASHA.srn());

  @TempDir private Path directory;
  private final SimulatedRun run = SimulatedRun.of(VALUES, 0);

  private Inspection inspect() throws Exception {
    LabFixtures.directory(directory, LabFixtures.ASHA, run.stopAll());
    return Inspection.ofDirectory(directory, false);
  }

  private List<String> passedSteps() throws Exception {
    return Inspection.PARTS.stream().filter(inspect()::passed).toList();
  }

  private void step2a() {
    run.startAll().write(VALUES.first());
  }

  private void steps2bAnd2c() {
    long old = run.stopLeader(false);
    run.write(VALUES.second()).rejoin(old);
  }

  /** The variable already has the second value, so the new leader writes nothing. */
  private void repeat2bAnd2c() {
    long old = run.stopLeader(false);
    run.advance(6_000).rejoin(old);
  }

  private void restartTooEarly() {
    run.rejoin(run.stopLeader(false)).write(VALUES.second());
  }

  @Test
  void runWithoutWritePassesNoStep() throws Exception {
    run.startAll().advance(3_000);
    assertThat(passedSteps()).isEmpty();
  }

  @Test
  void step2aNeedsTheValueOnEveryNode() throws Exception {
    run.start(1).start(2).write(VALUES.first()).stopAll().start(3);
    assertThat(passedSteps()).isEmpty();
  }

  @Test
  void step2bNeedsAStoppedLeader() throws Exception {
    step2a();
    run.unplannedElection().write(VALUES.second());
    assertThat(passedSteps()).containsExactly("2a");
  }

  @Test
  void step2cNeedsTheOldLeaderToReturn() throws Exception {
    step2a();
    run.stopLeader(false);
    run.write(VALUES.second());
    assertThat(passedSteps()).containsExactly("2a", "2b");
  }

  @Test
  void step2cNeedsTheOldLeaderToCatchUp() throws Exception {
    step2a();
    restartTooEarly();
    long old = run.stopLeader(false);
    run.advance(1_000).stopAll().start(old).advance(3_000);
    assertThat(passedSteps()).containsExactly("2a", "2b");
  }

  @Test
  void restartingTheOldLeaderTooEarlyFailsWithAdvice() throws Exception {
    step2a();
    restartTooEarly();
    assertThat(inspect().fault()).startsWith("2b").contains("Stop the current leader");
  }

  @Test
  void stepsCanBeRepeatedAfterRestartingTheOldLeaderTooEarly() throws Exception {
    step2a();
    restartTooEarly();
    repeat2bAnd2c();
    Inspection inspection = inspect();
    assertThat(inspection.fault()).isEmpty();
    assertThat(inspection.steps()).anyMatch(step -> step.outcome().text().contains("was repeated"));
  }

  @Test
  void unplannedElectionMayWriteSecondValue() throws Exception {
    step2a();
    run.unplannedElection().write(VALUES.second());
    repeat2bAnd2c();
    assertThat(inspect().fault()).isEmpty();
  }

  @Test
  void electionMayHappenWhileOldLeaderRejoins() throws Exception {
    step2a();
    run.stopLeader(false);
    run.write(VALUES.second()).stopAll().startAll().advance(5_000);
    assertThat(inspect().fault()).isEmpty();
  }

  @Test
  void step2aCanFollowAnotherValue() throws Exception {
    run.startAll().write("x").write(VALUES.second()).unplannedElection().write(VALUES.first());
    repeat2bAnd2c();
    assertThat(inspect().fault()).isEmpty();
  }

  @Test
  void writingAValueAgainDoesNotUndoAFinishedRun() throws Exception {
    step2a();
    steps2bAnd2c();
    run.write(VALUES.first());
    assertThat(inspect().fault()).isEmpty();
  }

  /** The first boot runs the lab from an uptime of 1,000 s. */
  @ParameterizedTest
  @ValueSource(longs = {60_000, 990_000, 1_001_000, 5_000_000})
  void finishedRunSurvivesReboot(long uptimeMillis) throws Exception {
    step2a();
    steps2bAnd2c();
    run.reboot(uptimeMillis).start(1).advance(2_000);
    assertThat(inspect().fault()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {60_000, 1_020_000, 5_000_000})
  void labCanContinueAfterReboot(long uptimeMillis) throws Exception {
    step2a();
    long old = run.stopLeader(false);
    run.write(VALUES.second()).advance(60_000).reboot(uptimeMillis);
    run.start(old).advance(5_000).startAll().advance(5_000);
    assertThat(inspect().fault()).isEmpty();
  }

  @Test
  void suspendIsNotTreatedAsReboot() throws Exception {
    step2a();
    long old = run.stopLeader(false);
    run.write(VALUES.second()).suspend(7_200).rejoin(old);
    assertThat(inspect().fault()).isEmpty();
  }

  @Test
  void finishedRunSurvivesFullTranscript() throws Exception {
    step2a();
    steps2bAnd2c();
    inspect();
    Path transcript = directory.resolve("node2_TRANSCRIPT.ndjson");
    List<String> lines = Files.readAllLines(transcript);
    String digest = lines.get(lines.size() - 2).replaceAll(".*\"is\":\"(\\w+)\"}", "$1");
    lines.set(
        lines.size() - 1, new DigestChain(digest).line(new Line.End(0, Line.End.FULL), List.of()));
    Files.write(transcript, lines);
    Files.writeString(directory.resolve("127.0.0.1_8001.storage"), "{\"term\": 9}\n");

    Inspection inspection = Inspection.ofDirectory(directory, false);
    assertThat(inspection.fault()).isEmpty();
    assertThat(inspection.notes()).singleElement().asString().contains("graded up to node2_");
  }

  @Test
  void finishedRunSurvivesLaterStartWithOtherValues() throws Exception {
    step2a();
    steps2bAnd2c();
    inspect();
    SimulatedRun later = SimulatedRun.of(VALUES.with("other", null, null), 7).start(1).stopAll();
    Files.write(
        directory.resolve("node1_TRANSCRIPT.ndjson"), later.transcripts().getFirst(), APPEND);
    assertThat(Inspection.ofDirectory(directory, false).fault()).isEmpty();
  }

  @Test
  void finishedRunSurvivesLaterElectionsLoggedElsewhere() throws Exception {
    step2a();
    steps2bAnd2c();
    inspect();
    Path console = directory.resolve("node2_CUSTOMLOG.log");
    String finished = Files.readString(console);
    Files.delete(directory.resolve("node1_CUSTOMLOG.log"));
    Files.delete(directory.resolve("node3_CUSTOMLOG.log"));
    run.advance(1_000).startAll().advance(15_000);
    inspect();
    // With --edition 2021, a node writes its console lines to other files.
    Files.writeString(console, finished);
    assertThat(Inspection.ofDirectory(directory, false).fault()).isEmpty();
  }

  @Test
  void stepsAfterAnInvalidLineDoNotCount() throws Exception {
    step2a();
    steps2bAnd2c();
    inspect();
    Path transcript = directory.resolve("node2_TRANSCRIPT.ndjson");
    List<String> lines = Files.readAllLines(transcript);
    lines.set(20, "edited");
    Files.write(transcript, lines);
    assertThat(Inspection.ofDirectory(directory, false).fault())
        .startsWith("node2_TRANSCRIPT.ndjson, line 21: ");
  }

  @Test
  void finishedRunSurvivesLaterStartOfFourthNode() throws Exception {
    step2a();
    steps2bAnd2c();
    inspect();
    Files.copy(
        directory.resolve("node3_TRANSCRIPT.ndjson"), directory.resolve("node4_TRANSCRIPT.ndjson"));
    assertThat(Inspection.ofDirectory(directory, false).fault()).isEmpty();
  }
}
