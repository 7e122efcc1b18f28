package dev.balsa.simulator.invariants;

import java.util.List;
import java.util.function.LongUnaryOperator;

/** The rules of the paper, each of which is required for safety or liveness. */
final class Rules {
  private Rules() {}

  /** Returns all rules; see {@link InvariantChecker} for the parameters. */
  static List<Property> of(
      ObservedCluster cluster, long electionNanos, int driftPermille, LongUnaryOperator clocks) {
    return List.of(
        new TermsBeginWithElections(),
        new EntersHigherTerms(),
        new ElectedByMajority(cluster),
        new LeaderBeginsWithNoOp(),
        new CommitsOwnTerm(cluster),
        new CommitsAreTold(cluster, electionNanos),
        new FollowerCommits(),
        new GoesBackByTerms(),
        new EntriesAreSentOnce(cluster),
        new StaysAboveAcknowledged(),
        new OneSnapshotAtATime(),
        new EveryoneAnswers(),
        new CandidateGoesOn(),
        new LetsLeaderLead(electionNanos),
        new CampaignsAtOnceIfTold(),
        new HandsOver(electionNanos),
        new LeasesHold(cluster, electionNanos, clocks),
        new LeaseAllowsForDrift(cluster, electionNanos, driftPermille),
        new OneChangeAtATime(cluster),
        new ConfigurationsOverlap(cluster),
        new MembersAsTheLogSays(cluster),
        new NewcomersCatchUp(cluster),
        new OnlyVotersCampaign(cluster),
        new LeavesWithoutVote(),
        new ToldIfRemoved(cluster),
        new RemovedDisturbNobody(cluster),
        new SnapshotConfiguration(cluster),
        new HeardKeepItsPlace(electionNanos),
        new ReadsAreFresh(cluster),
        new ReadsAreConfirmed(cluster));
  }
}
