package dev.balsa.simulator.mutants;

import static dev.balsa.simulator.mutants.Mutant.usual;

import dev.balsa.testing.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/**
 * Mistakes that seeds hardly ever find, or cannot find because the code is not part of a
 * simulation. Each has a test of its own, which was seen to fail with the mistake planted.
 */
final class MutantsOfTests {
  private static final String CORE = "engine/core/src/main/java/dev/balsa/core/";
  private static final String LOG = "engine/log/src/main/java/dev/balsa/log/";
  private static final String NODE = "engine/node/src/main/java/dev/balsa/node/";
  private static final String NET = "engine/net/src/main/java/dev/balsa/net/";
  private static final String STRUCTURES = "library/balsa/src/main/java/dev/balsa/";

  /**
   * A mistake and what finds it.
   *
   * @param test the file of the test, from the root of the checkout
   * @param method the method in it that fails
   */
  record Tested(Mutant mutant, String test, String method) {
    /** Whether that method is there. */
    boolean isThere() throws IOException {
      return Files.readString(Sources.root().resolve(test)).contains("void " + method + "(");
    }

    /** Its row on the page. */
    String row() {
      String name = test.substring(test.lastIndexOf('/') + 1, test.length() - ".java".length());
      return "| %s | %s | %s | [%s](../%s) `%s` |\n"
          .formatted(mutant.id(), MutantsPage.where(mutant), mutant.what(), name, test, method);
    }
  }

  private MutantsOfTests() {}

  static final List<Tested> ALL =
      List.of(
          new Tested(
              usual(
                  "U1",
                  "batch says of others that they were synced when they were only written",
                  LOG + "segments/SegmentWriter.java",
                  "batch.finished(checksum, sectors, syncedBytes)",
                  "batch.finished(checksum, sectors, writtenBytes)"),
              "engine/log/src/test/java/dev/balsa/log/segments/DurabilityRulesTest.java",
              "d2APowerCutBetweenTheBatchesOfOneSyncLeavesATornTail"),
          new Tested(
              usual(
                  "U2",
                  "torn write that begins where the synced bytes end taken for damage",
                  LOG + "segments/SegmentScan.java",
                  "later.syncedBytes() > offset",
                  "later.syncedBytes() >= offset"),
              "engine/log/src/test/java/dev/balsa/log/segments/DurabilityRulesTest.java",
              "d2APowerCutBetweenTheBatchesOfOneSyncLeavesATornTail"),
          new Tested(
              usual(
                  "U3",
                  "configuration in a tail that a snapshot cut is there again after a restart",
                  LOG + "segments/Replay.java",
                  "resets || each.index() <= next.index()",
                  "each.index() <= next.index()"),
              "engine/log/src/test/java/dev/balsa/log/segments/LogConfigurationsTest.java",
              "aSnapshotInThePlaceOfTheLogTakesLaterConfigurationsAway"),
          new Tested(
              usual(
                  "U4",
                  "write of the old tail makes entries durable after a snapshot has replaced it",
                  CORE + "RaftLog.java",
                  "endsInFlight.replace(i, Math.min(endsInFlight.at(i), lastIndex));",
                  ""),
              "engine/core/src/test/java/dev/balsa/core/RaftLogTest.java",
              "afterAResetAWriteOfTheOldTailMakesNoEntryDurable"),
          new Tested(
              usual(
                  "U5",
                  "answer that is one round older than the lease remembers extends it",
                  CORE + "Lease.java",
                  "answer.round() >= ROUNDS",
                  "answer.round() > ROUNDS"),
              "engine/core/src/test/java/dev/balsa/core/paper/Dissertation641Test.java",
              "dissertation641_aPromiseOfARoundThatIsForgottenDoesNotCount"),
          new Tested(
              usual(
                  "U6",
                  "member that has never answered the new leader counts as alive",
                  CORE + "ProgressTracker.java",
                  "&& follower.echoedRound() > 0",
                  ""),
              "engine/core/src/test/java/dev/balsa/core/ReconfigurationTest.java",
              "aVoterThatHasNeverAnsweredTheNewLeaderDoesNotCountAsAlive"),
          new Tested(
              usual(
                  "U7",
                  "commit does not wake the applier if other mail follows it",
                  NODE + "driver/ConsensusLoop.java",
                  "urgent |= !(",
                  "urgent = !("),
              "engine/node/src/test/java/dev/balsa/node/driver/ConsensusLoopTest.java",
              "commitAlwaysWakesApplier"),
          new Tested(
              usual(
                  "U8",
                  "clock read before the mail, so a read is served on a lease that is over",
                  NODE + "driver/ConsensusLoop.java",
                  """
                  int drained = inbox.drain(mail);
                      long nowNanos = clock.nanos();\
                  """,
                  """
                  long nowNanos = clock.nanos();
                      int drained = inbox.drain(mail);\
                  """),
              "engine/node/src/test/java/dev/balsa/node/driver/ConsensusLoopTest.java",
              "neverBackdatesMessageThatArrivesAfterClockRead"),
          new Tested(
              usual(
                  "U9",
                  "removeLast takes an element that has others behind it by now",
                  STRUCTURES + "ReplicatedList.java",
                  "if (order == SortOrder.DESCEND) {",
                  "if (order == null) {"),
              "library/balsa/src/test/java/dev/balsa/ConflictsTest.java",
              "removeLastTakesWhatWasAppendedMeanwhile"),
          new Tested(
              usual(
                  "U10",
                  "compareAndSet gives up after a conflict that left the expected value in place",
                  STRUCTURES + "requests/KeyHandle.java",
                  """
                  pair = pair(response);
                          checkTime(deadlineNanos);
                        }
                        return false;\
                  """,
                  """
                  return false;
                        }
                        return false;\
                  """),
              "library/balsa/src/test/java/dev/balsa/ConflictsTest.java",
              "compareAndSetTriesAgainWhileTheExpectedValueIsThere"),
          new Tested(
              usual(
                  "U11",
                  "certificate of member 10 counts for member 1",
                  NET + "tls/CertificateNames.java",
                  "names.contains(name)",
                  "names.stream().anyMatch(each -> each.startsWith(name))"),
              "engine/net/src/test/java/dev/balsa/net/tls/CertificateNamesTest.java",
              "aCertificateCountsForItsOwnMemberOnly"),
          new Tested(
              usual(
                  "U12",
                  "next connection begins with the rest of a long message",
                  NET + "tcp/Sender.java",
                  """
                  if (fragmented != null) {
                        fragmented.release();
                        fragmented = null;
                      }\
                  """,
                  ""),
              "engine/net/src/test/java/dev/balsa/net/tcp/CongestionTest.java",
              "afterAConnectionBreaksInsideALongMessageTheNextOneBeginsWithAWholeMessage"),
          new Tested(
              usual(
                  "U13",
                  "transaction commits although a key that was missing is there now",
                  STRUCTURES + "requests/TransactionRequests.java",
                  "conditions.add(Compare.absent(read.key()));",
                  "conditions.remove(null);"),
              "testing/testkit/src/test/java/dev/balsa/testkit/StructuresTest.java",
              "aTransactionRunsAgainIfAKeyThatWasMissingIsThere"),
          new Tested(
              usual(
                  "U14",
                  "transaction commits although a key that it has read was written or deleted",
                  STRUCTURES + "requests/TransactionRequests.java",
                  "conditions.add(Compare.unchanged(pair.key(), pair.modRevision()));",
                  "conditions.remove(null);"),
              "testing/testkit/src/test/java/dev/balsa/testkit/StructuresTest.java",
              "aTransactionRunsAgainIfSomethingThatItReadHasChanged"),
          new Tested(
              usual(
                  "U15",
                  "two members share a unique number where their blocks meet",
                  STRUCTURES + "IdGenerator.java",
                  "new AtomicLong(end - BLOCK)",
                  "new AtomicLong(end - BLOCK - 1)"),
              "testing/testkit/src/test/java/dev/balsa/testkit/StructuresUnderFaultsTest.java",
              "noNumberIsGivenTwice"));
}
