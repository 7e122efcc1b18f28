package dev.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.simulator.mutants.Mutant;
import dev.balsa.simulator.mutants.MutantLoader;
import dev.balsa.simulator.mutants.Mutants;
import dev.balsa.simulator.mutants.MutantsOfStories;
import dev.balsa.testing.CampaignOnly;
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
 * describes. {@code -Dbalsa.mutants=M01,E1} selects specific bugs.
 */
@CampaignOnly
class StoriesCanFailTest {
  private record Detection(String mutant, String storyClass, String story) {
    String className() {
      return storyClass.startsWith("dev.")
          ? storyClass
          : "dev.balsa.simulator.stories." + storyClass + "StoriesTest";
    }
  }

  private static final String CRASHES = CrashPointsTest.class.getName();

  private static final List<Detection> DETECTIONS =
      List.of(
          new Detection("M03", "Election", "b01CandidateWithHungDiskRequestsNoVotes"),
          new Detection("M48", "Election", "b02VoterWithFailedDiskGrantsNoVote"),
          new Detection("M01", "Election", "b03DuplicateAndLateRequestsGetOneVote"),
          new Detection("M04", "Election", "b04VoteSurvivesStepDownAndCrash"),
          new Detection("M05", "Election", "b05LaterTermBeatsLongerLog"),
          new Detection("M12", "Election", "b08IsolatedMemberDoesNotDisruptCluster"),
          new Detection("M17", "Replication", "b15DuplicateAndOverlappingAppendsDoNotTruncate"),
          new Detection("M23", "Replication", "b13CrashDuringTruncationLosesNoCommittedEntry"),
          new Detection("ABA", "Replication", "b25AcknowledgmentOfTruncatedEntriesDoesNotCount"),
          new Detection("E1", "Durability", "b23SoleVoterWriteSurvivesImmediatePowerFailure"),
          new Detection("Y1", "Durability", "leaderStaysAndWritesSucceedWhenAllDisksAreSlow"),
          new Detection("Y2", "Durability", "electsLeaderWithinFewTermsWhenAllDisksAreSlow"),
          new Detection("Y3", "Rejoin", "detectsLostEntriesFromLeadersMatchIndex"),
          new Detection("Y3", "Rejoin", "voteAfterRollbackLosesNoCommittedEntry"),
          new Detection("G1", "SlowLink", "heartbeatsThatOvertakeEntriesCauseNoResend"),
          new Detection("G2", "SlowLink", "pausedFollowerReceivesNoDuplicates"),
          new Detection("G3", "Durability", "followerAcknowledgesOnlyInDurableTerm"),
          new Detection("Y7", "Durability", "followerAcknowledgesOnlyInDurableTerm"),
          new Detection("Y5", "SlowLink", "lossResendsAtMostOneWindow"),
          new Detection("Y6", "SlowLink", "slowSnapshotChunksAreNotResent"),
          new Detection("E2", "Durability", "b47LogOpensAfterPowerFailureDuringWrites"),
          new Detection("M24", "Snapshot", "b14AppendFromBeforeSnapshotIsNoConflict"),
          new Detection("S9", "Snapshot", "b17ReplicationContinuesAfterCompaction"),
          new Detection("S3", "Snapshot", "b38ConsecutiveSnapshotsNeverLowerAppliedIndex"),
          new Detection("M33", "Snapshot", "b39CrashDuringSnapshotWriteLeavesOldOrNew"),
          new Detection("S4", "Snapshot", "b41InstalledSnapshotIsNotResent"),
          new Detection("M42", "Read", "b27DeposedLeaderServesNoStaleRead"),
          new Detection("M43", "Read", "b27LateResponsesConfirmNoNewRead"),
          new Detection("M41", "Read", "b28FirstReadAfterRestartSeesAllWrites"),
          new Detection("M30a", "Membership", "b32SnapshotDuringChangeHasPreviousConfiguration"),
          new Detection("M35", "Membership", "b21SoleMemberOfJointHalfIsNoQuorum"),
          new Detection("M40", "Membership", "b22LearnersConfirmNoRead"),
          new Detection("C1", "Membership", "b07LearnersAndSparesDoNotCountTowardQuorum"),
          new Detection("C2", "Membership", "b34RemovalInAnyRoleLeavesStableLeader"),
          new Detection("C3", "Membership", "b33PromotionAndDemotionSurviveRestart"),
          new Detection("C4", "Membership", "b07RestartedRemovedMemberStopsWithoutDisruption"),
          new Detection("C7", "Membership", "b21SoleMemberOfJointHalfIsNoQuorum"),
          new Detection("E1", CRASHES, "everyCrashPointRecovers"),
          new Detection("E2", CRASHES, "everyCrashPointRecovers"),
          new Detection("M49", CRASHES, "everyCrashPointRecovers"),
          new Detection("Y8", "Upgrade", "learnerWithOlderBuildPreventsRaise"),
          new Detection(
              "Y9", "Upgrade", "olderBuildThatMissedRaiseStopsAndRunsAgainWithNewerBuild"),
          new Detection("X1", "Session", "retryAcrossLeaderChangeAppliesOnce"),
          new Detection("R12", "Client", "b54WriteCompletesOnlyAfterApply"));

  @TestFactory
  Stream<DynamicTest> scenariosDetectTheirBugs() {
    return DynamicTest.stream(
        chosen().stream(),
        told -> told.mutant() + " " + told.story(),
        told -> assertThat(fails(told)).as("%s detects %s", told.story(), told.mutant()).isTrue());
  }

  private static List<Detection> chosen() {
    String wanted = System.getProperty("balsa.mutants", "");
    if (!wanted.isEmpty()) {
      List<String> ids = List.of(wanted.split(",", -1));
      return DETECTIONS.stream().filter(told -> ids.contains(told.mutant())).toList();
    }
    return DETECTIONS;
  }

  private static boolean fails(Detection told) throws ReflectiveOperationException, IOException {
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
