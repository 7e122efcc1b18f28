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
 * Checks that each story, and the crash points, detect the planted bug that they describe. All of
 * them always run, because any change to the core can move a story away from its bug. {@code
 * -Dbalsa.mutants=M01,E1} selects some bugs.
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
          new Told("M03", "Election", "b01ACandidateWhoseDiskHangsAsksNobody"),
          new Told("M48", "Election", "b02AVoterWhoseDiskFailsGivesNoVote"),
          new Told("M01", "Election", "b03DoubledAndLateRequestsGetOneVote"),
          new Told("M04", "Election", "b04WhoGivesWayOrCrashesKeepsItsVote"),
          new Told("M05", "Election", "b05ALaterTermBeatsALongerLog"),
          new Told("M12", "Election", "b08AMemberThatWasCutOffDisturbsNobody"),
          new Told("M17", "Replication", "b15DoubledAndOverlappingAppendsShortenNothing"),
          new Told("M23", "Replication", "b13ACrashWhileATailIsReplacedLosesNothingCommitted"),
          new Told("ABA", "Replication", "b25AnAcknowledgementOfWhatWasCutDoesNotCount"),
          new Told("E1", "Durability", "b23ALoneVotersAnswerSurvivesAPowerCutInTheSameMoment"),
          new Told("Y1", "Durability", "whereEveryDiskIsSlowWritesGoOnAndTheLeaderStays"),
          new Told("Y2", "Durability", "whereEveryDiskIsSlowALeaderIsElectedInAFewTerms"),
          new Told("Y3", "Rejoin", "aMemberThatForgotEntriesIsNoticedByWhatItsLeaderWasTold"),
          new Told("Y3", "Rejoin", "itsVoteDoesNotCostWhatItForgot"),
          new Told("G1", "SlowLink", "heartbeatsThatOvertakeEntriesCauseNoResend"),
          new Told("G2", "SlowLink", "aPausedFollowerIsSentNothingTwice"),
          new Told("G3", "Durability", "aFollowerAcknowledgesNothingUnderATermThatIsNotOnItsDisk"),
          new Told("Y4", "Leadership", "aVoterThatHasJustBecomeTheOnlyOneKeepsItsPromise"),
          new Told("Y5", "SlowLink", "aLossCostsOneWindow"),
          new Told("Y6", "SlowLink", "slowChunksOfASnapshotAreNotSentAgain"),
          new Told("E2", "Durability", "b47APowerCutInTheMiddleOfWritesLeavesALogThatOpens"),
          new Told("M24", "Snapshot", "b14AnAppendFromBeforeTheSnapshotIsNoConflict"),
          new Told("S9", "Snapshot", "b17ALogThatBeginsAfterASnapshotIsGoneOnWith"),
          new Told("S3", "Snapshot", "b38TwoSnapshotsOneAfterTheOtherNeverLeadBack"),
          new Told("M33", "Snapshot", "b39ACrashWhileASnapshotIsWrittenLeavesTheOldOrTheNewOne"),
          new Told("S4", "Snapshot", "b41ASnapshotThatArrivedIsNotSentAgain"),
          new Told("S11", "Snapshot", "whoHasAnOlderSnapshotIsSentTheRest"),
          new Told("S12", "Snapshot", "whoHasAnOlderSnapshotIsSentTheRest"),
          new Told("M42", "Read", "b27ALeaderThatWasReplacedReadsNothingStale"),
          new Told("M43", "Read", "b27LateAnswersConfirmNoNewRead"),
          new Told("M41", "Read", "b28AReadAsTheFirstRequestAfterARestartSeesEverything"),
          new Told("M30a", "Membership", "b32ASnapshotDuringAChangeNamesTheMembersBeforeIt"),
          new Told("M35", "Membership", "b21TheOnlyMemberOfOneHalfDecidesNothingAlone"),
          new Told("M40", "Membership", "b22LearnersConfirmNoRead"),
          new Told("C1", "Membership", "b07LearnersAndWaitingMachinesDecideNothing"),
          new Told("C2", "Membership", "b34WhoeverIsRemovedInWhateverStateLeavesALeaderBehind"),
          new Told("C3", "Membership", "b33ARestartForgetsNeitherPromotionNorDemotion"),
          new Told("C4", "Membership", "b07ARemovedMemberThatComesBackDisturbsNobodyAndStops"),
          new Told("C7", "Membership", "b21TheOnlyMemberOfOneHalfDecidesNothingAlone"),
          new Told("E1", CRASHES, "everyCrashPointRecovers"),
          new Told("E2", CRASHES, "everyCrashPointRecovers"),
          new Told("M49", CRASHES, "everyCrashPointRecovers"),
          new Told("V1", "Witness", "aWitnessSaysThatItHasNothingToAnswerWith"),
          new Told("X1", "Session", "aRetryAcrossAChangeOfLeaderAppliesOnce"),
          new Told("Q1", "Sleep", "aSleepingGroupElectsAnotherLeaderWhenItsLeaderDies"),
          new Told("R12", "Client", "b54AWriteIsAnsweredOnceItIsApplied"));

  @TestFactory
  Stream<DynamicTest> storiesNoticeTheMistakeTheyTellOf() {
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
