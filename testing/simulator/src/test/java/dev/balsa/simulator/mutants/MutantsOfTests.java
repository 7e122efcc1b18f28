package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import dev.balsa.testing.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/**
 * Bugs that seeds rarely detect, or cannot detect because the code is not simulated. Each has a
 * dedicated test, which {@link DedicatedTestsCanFailTest} runs with the bug planted.
 */
final class MutantsOfTests {
  private static final String CORE = "engine/core/src/main/java/dev/balsa/core/";
  private static final String LOG = "engine/log/src/main/java/dev/balsa/log/";
  private static final String NODE = "engine/node/src/main/java/dev/balsa/node/";
  private static final String NET = "engine/net/src/main/java/dev/balsa/net/";
  private static final String STRUCTURES = "library/balsa/src/main/java/dev/balsa/internal/";

  /**
   * A mutant and the test that detects it.
   *
   * @param test the test file, relative to the repository root
   * @param method the test method that fails
   */
  record Tested(Mutant mutant, String test, String method) {
    /** Returns whether the test method exists. */
    boolean isThere() throws IOException {
      return Files.readString(Sources.root().resolve(test)).contains("void " + method + "(");
    }

    String module() {
      return test.substring(0, test.indexOf("/src/"));
    }

    String testClass() {
      return test.substring(test.lastIndexOf('/') + 1, test.length() - ".java".length());
    }

    /** Returns the table row for the page, up to the explorer's column. */
    String row() {
      return "| %s | %s | %s | [%s](../../%s) `%s` |"
          .formatted(
              mutant.id(),
              MutantsPage.where(mutant),
              mutant.description(),
              testClass(),
              test,
              method);
    }
  }

  private MutantsOfTests() {}

  static final List<Tested> ALL =
      List.of(
          new Tested(
              usual(
                  "U1",
                  "batch records earlier batches as synced when they were only written",
                  LOG + "segments/SegmentWriter.java",
                  "batch.finished(checksum, sectors, syncedBytes)",
                  "batch.finished(checksum, sectors, writtenBytes)"),
              "engine/log/src/test/java/dev/balsa/log/segments/DurabilityRulesTest.java",
              "d2PowerFailureWithinOneSyncLeavesTornTail"),
          new Tested(
              usual(
                  "U2",
                  "torn write directly after the synced bytes treated as corruption",
                  LOG + "segments/SegmentImage.java",
                  "later.syncedBytes() > offset",
                  "later.syncedBytes() >= offset"),
              "engine/log/src/test/java/dev/balsa/log/segments/DurabilityRulesTest.java",
              "d2PowerFailureWithinOneSyncLeavesTornTail"),
          new Tested(
              usual(
                  "U2b",
                  "segment with a lost header is deleted as a ready file",
                  LOG + "segments/LogWalk.java",
                  "&& !file.isRecordedAsSynced(new Checksum(previous.owner(), id), 0)",
                  ""),
              "engine/log/src/test/java/dev/balsa/log/segments/SegmentRollTest.java",
              "lostHeaderIsCorruptionIfEndMarkOrLaterBatchRecordsIt"),
          new Tested(
              usual(
                  "U2c",
                  "segment starts while two earlier segments lack their end marks",
                  LOG + "segments/SegmentedLog.java",
                  "old.finishSealing();",
                  "old.rejectIfFailed();"),
              "engine/log/src/test/java/dev/balsa/log/segments/SegmentRollTest.java",
              "writerSealsBeforeNextRollIfBackgroundIsBehind"),
          new Tested(
              usual(
                  "U3",
                  "configuration truncated by a snapshot reappears after a restart",
                  LOG + "segments/Replay.java",
                  "resets || each.index() <= next.index()",
                  "each.index() <= next.index()"),
              "engine/log/src/test/java/dev/balsa/log/segments/LogConfigurationsTest.java",
              "conflictingSnapshotDiscardsLaterConfigurations"),
          new Tested(
              usual(
                  "U4",
                  "write of the old tail marks entries durable after a snapshot replaced it",
                  CORE + "RaftLog.java",
                  "endsInFlight.replace(i, Math.min(endsInFlight.at(i), lastIndex));",
                  ""),
              "engine/core/src/test/java/dev/balsa/core/RaftLogTest.java",
              "writeFromBeforeResetMakesNoEntryDurable"),
          new Tested(
              usual(
                  "U6",
                  "member that never responded to the new leader counts as alive",
                  CORE + "ProgressTracker.java",
                  "&& follower.echoedRound() > 0",
                  ""),
              "engine/core/src/test/java/dev/balsa/core/ReconfigurationTest.java",
              "voterThatNeverRespondedIsNotCountedAsLive"),
          new Tested(
              usual(
                  "U7",
                  "commit does not wake the applier if other events follow it",
                  NODE + "driver/ConsensusLoop.java",
                  "urgent |= !(",
                  "urgent = !("),
              "engine/node/src/test/java/dev/balsa/node/driver/ConsensusLoopTest.java",
              "commitAlwaysWakesApplier"),
          new Tested(
              usual(
                  "U8",
                  "clock read before the events, so a read is served on an expired lease",
                  NODE + "driver/ConsensusLoop.java",
                  """
                  int drained = inbox.drain(messages);
                      long nowNanos = clock.nanos();\
                  """,
                  """
                  long nowNanos = clock.nanos();
                      int drained = inbox.drain(messages);\
                  """),
              "engine/node/src/test/java/dev/balsa/node/driver/ConsensusLoopTest.java",
              "neverBackdatesMessageThatArrivesAfterClockRead"),
          new Tested(
              usual(
                  "U9",
                  "pollLast removes an element that is no longer last",
                  STRUCTURES + "data/DequeRecipe.java",
                  "Compare.unchanged(end.key(), end.modRevision()), isEnd)",
                  "Compare.unchanged(end.key(), end.modRevision()))"),
              "library/balsa/src/test/java/dev/balsa/ConflictsTest.java",
              "pollLastTakesConcurrentlyAppendedElement"),
          new Tested(
              usual(
                  "U10",
                  "compareAndSet fails after a conflict that preserved the expected value",
                  STRUCTURES + "requests/KeyHandle.java",
                  "        pair = pair(response);\n        requests",
                  "        if (pair != null) {\nreturn false;\n}\n        requests"),
              "library/balsa/src/test/java/dev/balsa/ConflictsTest.java",
              "compareAndSetRetriesWhileValueMatches"),
          new Tested(
              usual(
                  "U11",
                  "certificate of member 10 accepted for member 1",
                  NET + "tls/CertificateNames.java",
                  "names.contains(name)",
                  "names.stream().anyMatch(each -> each.startsWith(name))"),
              "engine/net/src/test/java/dev/balsa/net/tls/CertificateNamesTest.java",
              "certificateMatchesOnlyItsOwnMember"),
          new Tested(
              usual(
                  "U12",
                  "new connection starts with the remainder of a large message",
                  NET + "tcp/Sender.java",
                  """
                  if (fragmented != null) {
                        fragmented.release();
                        fragmented = null;
                      }\
                  """,
                  ""),
              "engine/net/src/test/java/dev/balsa/net/tcp/CongestionTest.java",
              "reconnectDiscardsPartiallySentMessage"),
          new Tested(
              usual(
                  "U13",
                  "transaction commits although a key that it read as absent now exists",
                  STRUCTURES + "requests/TransactionRequests.java",
                  "conditions.add(Compare.absent(request.key()));",
                  "conditions.remove(null);"),
              "testing/testkit/src/test/java/dev/balsa/testkit/recipes/StructuresModelTest.java",
              "overtakenTransactionEqualsOneThatStartsLater"),
          new Tested(
              usual(
                  "U14",
                  "transaction commits although a key that it read was written or deleted",
                  STRUCTURES + "requests/TransactionRequests.java",
                  "conditions.add(unchanged);",
                  "conditions.remove(null);"),
              "testing/testkit/src/test/java/dev/balsa/testkit/recipes/StructuresModelTest.java",
              "overtakenTransactionEqualsOneThatStartsLater"),
          new Tested(
              usual(
                  "U15",
                  "two members generate the same ID at a block boundary",
                  STRUCTURES + "data/IdBlocks.java",
                  "new AtomicLong(end - BLOCK)",
                  "new AtomicLong(end - BLOCK - 1)"),
              "testing/testkit/src/test/java/dev/balsa/testkit/StructuresUnderFaultsTest.java",
              "generatedIdsAreUnique"));
}
