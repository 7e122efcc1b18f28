package dev.balsa.core;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * The leader's side of membership changes (§6, dissertation chapter 4). Accepts one change at a
 * time and drives it to completion, including a change that a previous leader started.
 */
final class Reconfiguration {
  /*
   * Implementation note: the configuration entry contains the entire state of a change, so the
   * leader needs only the latest configuration. No step is taken until both the previous step and
   * an entry from the leader's term are committed. Otherwise, two leaders could each have a
   * configuration that the other does not, and their majorities might not overlap (Ongaro's note of
   * 2015).
   *
   * During staging, only the old voters count, and another change may replace the current one.
   * Otherwise, a new voter that never catches up would block all membership changes.
   */
  private final State state;
  private final Leader leader;
  private final ProgressTracker followers;
  private final DiskSpaceRules space;
  private final List<CatchUp> catchingUp = new ArrayList<>();
  private final List<Long> caughtUp = new ArrayList<>();
  private long catchingUpIndex = -1;
  private boolean waitNoted;

  Reconfiguration(State state, Leader leader, ProgressTracker followers, DiskSpaceRules space) {
    this.state = state;
    this.leader = leader;
    this.followers = followers;
    this.space = space;
  }

  /** Accepts or rejects a membership change. */
  void propose(Event.ChangeMembership event) {
    Configuration now = state.configuration();
    if (state.transfer().rejects(event.id())) {
      return;
    }
    if (!space.acceptsProposals()) {
      state.reject(event.id(), Rejection.NO_SPACE);
      return;
    }
    if (!leader.hasCommittedInTerm()) {
      state.reject(event.id(), Rejection.NOT_READY);
      return;
    }
    if (!isCommitted() || now.isJoint()) {
      state.reject(event.id(), Rejection.CHANGE_IN_PROGRESS);
      return;
    }
    MembershipTarget change = event.change();
    Configuration first = change.firstStep(now);
    if (first.equals(now)) {
      state.reject(event.id(), Rejection.NO_CHANGE);
      return;
    }
    // The later steps of a change are no larger than the first.
    if (!fits(first)) {
      state.reject(event.id(), Rejection.TOO_LARGE);
      return;
    }
    if (!first.isStable() && !mayHaveMajority(change.voters(), followers::isResponsive)) {
      // A new leader has heard from only one majority. The other voters may be about to respond.
      boolean isEarly = mayHaveMajority(change.voters(), voter -> !followers.hasTimedOut(voter));
      state.reject(event.id(), isEarly ? Rejection.NOT_READY : Rejection.WOULD_LOSE_QUORUM);
      return;
    }
    if (now.isStaging()) {
      state.note(RarePath.CHANGE_REPLACED);
    }
    long index = leader.append(first);
    state.effects().respond(new Effect.Proposed(event.id(), index, 1, state.term()));
  }

  /** Accepts or rejects a raise of the cluster level, which keeps the members. */
  void propose(Event.RaiseLevel event) {
    Configuration now = state.configuration();
    if (state.transfer().rejects(event.id())) {
      return;
    }
    boolean isReady = leader.hasCommittedInTerm();
    if (!isReady) {
      state.reject(event.id(), Rejection.NOT_READY);
    } else if (isCommitted() && event.level() <= now.level()) {
      state.reject(event.id(), Rejection.NO_CHANGE);
    } else if (!isCommitted() || !now.isStable()) {
      state.reject(event.id(), Rejection.CHANGE_IN_PROGRESS);
    } else if (!space.acceptsProposals()) {
      state.reject(event.id(), Rejection.NO_SPACE);
    } else if (!fits(now)) {
      state.reject(event.id(), Rejection.TOO_LARGE);
    } else {
      long index = leader.append(now.withLevel(event.level()));
      state.effects().respond(new Effect.Proposed(event.id(), index, 1, state.term()));
    }
  }

  private boolean fits(Configuration configuration) {
    return ConfigurationCodec.encode(configuration).length() <= state.settings().commandBytesMax();
  }

  /**
   * Returns whether the latest configuration is committed. A server reports that only when the
   * entry is durable locally, so a leader that is no longer a voter also waits for its disk.
   * Otherwise, it would step down before responding to its client.
   */
  private boolean isCommitted() {
    long index = state.log().configurations().latestIndex();
    return index <= state.commitIndex()
        && (index <= state.log().durableIndex() || state.configuration().votes(state.id()));
  }

  /**
   * Returns whether a majority of the target voters are live, or new and not yet expected to be.
   */
  private boolean mayHaveMajority(List<Long> voters, LongPredicate isLive) {
    Configuration now = state.configuration();
    return isMajority(voters, voter -> isLive.test(voter) || !now.votes(voter));
  }

  /** Takes the next step of a change if it is due. */
  void rules() {
    Configuration now = state.configuration();
    if (now.isStable()) {
      return;
    }
    boolean isReady = now.isJoint() || newVotersHaveCaughtUp(now);
    if (!isCommitted() || !leader.hasCommittedInTerm() || leader.isWriteStalled()) {
      return;
    }
    if (!isReady) {
      replaceAhead(now);
    } else if (now.isJoint()) {
      leader.append(MembershipTarget.afterJoint(now));
    } else if (isMajority(now.next(), followers::isResponsive)) {
      state.note(RarePath.CHANGE_CAUGHT_UP);
      leader.append(MembershipTarget.joint(now));
    } else if (!waitNoted) {
      waitNoted = true;
      state.note(RarePath.CHANGE_WAITS);
    }
  }

  /**
   * Lets a new voter take over from a failed one with the same address, while another new voter
   * does not respond. A joint configuration cannot list that one, so this changes a single voter
   * twice (dissertation §4.1). The failed voter leaves first, so no step needs more live servers.
   */
  private void replaceAhead(Configuration now) {
    boolean isBlocked = catchingUp.stream().anyMatch(each -> followers.hasTimedOut(each.member()));
    if (!isBlocked || !isMajority(now.voters(), followers::isResponsive)) {
      return;
    }
    Configuration before = state.log().configurations().asOf(catchingUpIndex - 1).configuration();
    boolean hasLeft = before.isStaging() && before.voters().size() > now.voters().size();
    Configuration withFormer = hasLeft ? before : now;
    for (long newcomer : caughtUp) {
      String address = now.address(newcomer);
      for (long former : withFormer.voters()) {
        boolean isFailed = hasLeft ? !now.isMember(former) : followers.hasTimedOut(former);
        if (isFailed && !address.isEmpty() && address.equals(withFormer.address(former))) {
          leader.append(MembershipTarget.toggled(now, hasLeft ? newcomer : former));
          return;
        }
      }
    }
  }

  private static boolean isMajority(List<Long> voters, LongPredicate counts) {
    int count = 0;
    for (long voter : voters) {
      if (counts.test(voter)) {
        count++;
      }
    }
    return 2 * count > voters.size();
  }

  private boolean newVotersHaveCaughtUp(Configuration staging) {
    long lastIndex = state.log().lastIndex();
    long nowNanos = state.nowNanos();
    if (catchingUpIndex != state.log().configurations().latestIndex()) {
      catchingUpIndex = state.log().configurations().latestIndex();
      catchingUp.clear();
      for (long member : staging.next()) {
        Progress follower = staging.votes(member) ? null : followers.find(member);
        if (follower != null) {
          catchingUp.add(new CatchUp(follower, lastIndex, nowNanos));
        }
      }
    }
    caughtUp.clear();
    for (CatchUp each : catchingUp) {
      if (each.isReady(lastIndex, nowNanos, state.timeouts().electionNanos())) {
        caughtUp.add(each.member());
      }
    }
    return caughtUp.size() == catchingUp.size();
  }

  /** Returns whether a committed, non-joint configuration excludes this leader from the voters. */
  boolean isLeaderRemoved() {
    Configuration now = state.configuration();
    return !now.isJoint() && !now.votes(state.id()) && isCommitted();
  }
}
