package dev.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.simulator.mutants.Mutant;
import dev.balsa.simulator.mutants.MutantLoader;
import dev.balsa.simulator.mutants.Mutants;
import dev.balsa.simulator.mutants.MutantsOfStories;
import dev.balsa.testing.FaultsTest;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Checks that each scenario test, and the crash point test, detects the planted bug that it
 * describes. All of them always run, because any change to the core can make a scenario miss its
 * bug. {@code -Dbalsa.mutants=M01,E1} selects specific bugs.
 */
@FaultsTest
class StoriesCanFailTest {
  private record Told(String mutant, String storyClass, String story) {
    String className() {
      return storyClass.startsWith("dev.")
          ? storyClass
          : "dev.balsa.simulator.stories." + storyClass + "StoriesTest";
    }
  }

  private static final String CRASHES = CrashPointsTest.class.getName();

  private static final List<Told> TOLD =
      List.of(
          new Told("M03", "Election", "b01CandidateWithHungDiskRequestsNoVotes"),
          new Told("M48", "Election", "b02VoterWithFailedDiskGrantsNoVote"),
          new Told("M01", "Election", "b03DuplicateAndLateRequestsGetOneVote"),
          new Told("M04", "Election", "b04VoteSurvivesStepDownAndCrash"),
          new Told("M05", "Election", "b05LaterTermBeatsLongerLog"),
          new Told("M12", "Election", "b08IsolatedMemberDoesNotDisruptCluster"),
          new Told("M17", "Replication", "b15DuplicateAndOverlappingAppendsDoNotTruncate"),
          new Told("M23", "Replication", "b13CrashDuringTruncationLosesNoCommittedEntry"),
          new Told("ABA", "Replication", "b25AcknowledgmentOfTruncatedEntriesDoesNotCount"),
          new Told("E1", "Durability", "b23SoleVoterWriteSurvivesImmediatePowerFailure"),
          new Told("Y1", "Durability", "leaderStaysAndWritesSucceedWhenAllDisksAreSlow"),
          new Told("Y2", "Durability", "electsLeaderWithinFewTermsWhenAllDisksAreSlow"),
          new Told("Y3", "Rejoin", "detectsLostEntriesFromLeadersMatchIndex"),
          new Told("Y3", "Rejoin", "voteAfterRollbackLosesNoCommittedEntry"),
          new Told("G1", "SlowLink", "heartbeatsThatOvertakeEntriesCauseNoResend"),
          new Told("G2", "SlowLink", "pausedFollowerReceivesNoDuplicates"),
          new Told("G3", "Durability", "followerAcknowledgesOnlyInDurableTerm"),
          new Told("Y4", "Leadership", "newSoleVoterKeepsLeasePromise"),
          new Told("Y5", "SlowLink", "lossResendsAtMostOneWindow"),
          new Told("Y6", "SlowLink", "slowSnapshotChunksAreNotResent"),
          new Told("E2", "Durability", "b47LogOpensAfterPowerFailureDuringWrites"),
          new Told("M24", "Snapshot", "b14AppendFromBeforeSnapshotIsNoConflict"),
          new Told("S9", "Snapshot", "b17ReplicationContinuesAfterCompaction"),
          new Told("S3", "Snapshot", "b38ConsecutiveSnapshotsNeverLowerAppliedIndex"),
          new Told("M33", "Snapshot", "b39CrashDuringSnapshotWriteLeavesOldOrNew"),
          new Told("S4", "Snapshot", "b41InstalledSnapshotIsNotResent"),
          new Told("S11", "Snapshot", "followerWithOlderSnapshotReceivesOnlyMissingChunks"),
          new Told("S12", "Snapshot", "followerWithOlderSnapshotReceivesOnlyMissingChunks"),
          new Told("M42", "Read", "b27DeposedLeaderServesNoStaleRead"),
          new Told("M43", "Read", "b27LateResponsesConfirmNoNewRead"),
          new Told("M41", "Read", "b28FirstReadAfterRestartSeesAllWrites"),
          new Told("M30a", "Membership", "b32SnapshotDuringChangeHasPreviousConfiguration"),
          new Told("M35", "Membership", "b21SoleMemberOfJointHalfIsNoQuorum"),
          new Told("M40", "Membership", "b22LearnersConfirmNoRead"),
          new Told("C1", "Membership", "b07LearnersAndSparesDoNotCountTowardQuorum"),
          new Told("C2", "Membership", "b34RemovalInAnyRoleLeavesStableLeader"),
          new Told("C3", "Membership", "b33PromotionAndDemotionSurviveRestart"),
          new Told("C4", "Membership", "b07RestartedRemovedMemberStopsWithoutDisruption"),
          new Told("C7", "Membership", "b21SoleMemberOfJointHalfIsNoQuorum"),
          new Told("E1", CRASHES, "everyCrashPointRecovers"),
          new Told("E2", CRASHES, "everyCrashPointRecovers"),
          new Told("M49", CRASHES, "everyCrashPointRecovers"),
          new Told("V1", "Witness", "witnessRejectsReadsAndWrites"),
          new Told("X1", "Session", "retryAcrossLeaderChangeAppliesOnce"),
          new Told("Q1", "Sleep", "quiescedGroupElectsNewLeaderAfterCrash"),
          new Told("R12", "Client", "b54WriteCompletesOnlyAfterApply"));

  @TestFactory
  Stream<DynamicTest> scenariosDetectTheirBugs() {
    return DynamicTest.stream(
        chosen().stream(),
        told -> told.mutant() + " " + told.story(),
        told -> assertThat(fails(told)).as("%s detects %s", told.story(), told.mutant()).isTrue());
  }

  private static List<Told> chosen() {
    String wanted = System.getProperty("balsa.mutants", "");
    if (!wanted.isEmpty()) {
      List<String> ids = List.of(wanted.split(",", -1));
      return TOLD.stream().filter(told -> ids.contains(told.mutant())).toList();
    }
    return TOLD;
  }

  private static boolean fails(Told told) throws ReflectiveOperationException, IOException {
    Mutant mutant =
        Stream.concat(Mutants.all().stream(), MutantsOfStories.ALL.stream())
            .filter(m -> m.id().equals(told.mutant()))
            .findFirst()
            .orElseThrow();
    Class<?> type = MutantLoader.of(mutant).loadClass(told.className());
    Constructor<?> constructor = type.getDeclaredConstructor();
    Method story = type.getDeclaredMethod(told.story());
    constructor.setAccessible(true);
    story.setAccessible(true);
    try {
      story.invoke(constructor.newInstance());
      return false;
    } catch (InvocationTargetException e) {
      return true;
    }
  }
}
