package dev.balsa.core;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/**
 * A leader's part in changes of the members (§6, dissertation chapter 4): takes them in one at a
 * time, and takes each to its end, also one that it finds.
 */
final class Reconfiguration {
  /*
   * Implementation note: all that a change needs stands in the configuration entry, so a leader
   * only looks at the one in force. No step is made before the one before it is committed, nor
   * before an entry of the own term is: else two leaders could each have a configuration that the
   * other does not know, and their majorities need not overlap (Ongaro's note of 2015).
   *
   * As long as a change is staging, the voters are the old ones, and another change may take its
   * place: a new voter that never catches up would block the cluster's members for ever otherwise.
   *
   * One new voter does not hold up the others. Those that have caught up vote an election timeout
   * later, after a joint phase of their own, and the change goes on with the rest. A voter that
   * leaves stays meanwhile if the cluster would be smaller without it.
   */
  private final State state;
  private final Leader leader;
  private final ProgressTracker followers;
  private final List<CatchUp> catchingUp = new ArrayList<>();
  private long catchingUpIndex = -1;
  private boolean someAreReady;
  private long someReadySinceNanos;
  private boolean waitNoted;

  Reconfiguration(State state, Leader leader, ProgressTracker followers) {
    this.state = state;
    this.leader = leader;
    this.followers = followers;
  }

  /** Takes a change in, or refuses it. */
  void propose(Event.ChangeMembership event) {
    Configuration now = state.configuration();
    if (!leader.hasCommittedInTerm()) {
      state.refuse(event.id(), Refusal.NOT_READY);
      return;
    }
    if (!isCommitted() || now.isJoint()) {
      state.refuse(event.id(), Refusal.CHANGE_IN_PROGRESS);
      return;
    }
    MembershipTarget change = event.change();
    Configuration removal = change.removal(now);
    boolean removes = !removal.equals(now) && canDecide(removal.voters());
    Configuration first = removes ? removal : change.firstStep(now);
    if (first.equals(now)) {
      state.refuse(event.id(), Refusal.NO_CHANGE);
      return;
    }
    // The later steps that a change needs take no more room than the first one.
    if (!fits(first)) {
      state.refuse(event.id(), Refusal.TOO_LARGE);
      return;
    }
    if (!first.isStable() && !couldDecide(change.voters(), now)) {
      state.refuse(event.id(), Refusal.WOULD_LOSE_QUORUM);
      return;
    }
    if (now.isStaging()) {
      state.note(Mark.CHANGE_REPLACED);
    }
    long index = leader.append(first);
    state.effects().answer(new Effect.Proposed(event.id(), index, 1, state.term()));
  }

  private boolean fits(Configuration configuration) {
    return ConfigurationCodec.encode(configuration).length() <= state.settings().commandBytesMax();
  }

  /**
   * A server reports a commit only when its own disk has the entry. So a leader that loses its vote
   * waits for its disk, too: otherwise it would step down before its client hears of the success.
   */
  private boolean isCommitted() {
    long index = state.log().configurations().latestIndex();
    return index <= state.commitIndex()
        && (index <= state.log().durableIndex() || state.configuration().votes(state.id()));
  }

  /** Whether enough future voters are alive, or new, so that nothing is known of them yet. */
  private boolean couldDecide(List<Long> voters, Configuration now) {
    int count = 0;
    for (long voter : voters) {
      if (followers.isHeard(voter) || !now.votes(voter)) {
        count++;
      }
    }
    return 2 * count > voters.size();
  }

  /** Makes the next step of a change, when it is time for it. */
  void rules() {
    Configuration now = state.configuration();
    if (now.isStable()) {
      return;
    }
    List<Long> voters = now.isJoint() ? now.voters() : votersOfNextStep(now);
    boolean isReady = !voters.isEmpty() && !isOver();
    if (!isReady || !isCommitted() || !leader.hasCommittedInTerm() || leader.writeHangs()) {
      return;
    }
    if (now.isJoint()) {
      leader.append(MembershipTarget.afterJoint(now));
      return;
    }
    Configuration joint = MembershipTarget.joint(now, voters);
    if (canDecide(voters) && fits(joint)) {
      state.note(joint.isStaging() ? Mark.CHANGE_IN_PART : Mark.CHANGE_CAUGHT_UP);
      leader.append(joint);
    } else if (!waitNoted) {
      waitNoted = true;
      state.note(Mark.CHANGE_WAITS);
    }
  }

  private boolean canDecide(List<Long> voters) {
    int count = 0;
    for (long voter : voters) {
      if (followers.isHeard(voter)) {
        count++;
      }
    }
    return 2 * count > voters.size();
  }

  /** The future voters, or those that go first; none as long as the change must wait. */
  private List<Long> votersOfNextStep(Configuration staging) {
    List<Long> behind = notCaughtUp(staging);
    if (behind.isEmpty()) {
      return staging.next();
    }
    boolean wereReady = someAreReady;
    someAreReady = behind.size() < catchingUp.size();
    if (someAreReady && !wereReady) {
      someReadySinceNanos = state.nowNanos();
    }
    return someAreReady
            && state.nowNanos() - someReadySinceNanos >= state.timeouts().electionNanos()
        ? votersWithout(behind, staging)
        : List.of();
  }

  private List<Long> notCaughtUp(Configuration staging) {
    long lastIndex = state.log().lastIndex();
    long nowNanos = state.nowNanos();
    if (catchingUpIndex != state.log().configurations().latestIndex()) {
      catchingUpIndex = state.log().configurations().latestIndex();
      catchingUp.clear();
      someAreReady = false;
      for (long member : staging.next()) {
        Progress follower = staging.votes(member) ? null : followers.find(member);
        if (follower != null) {
          catchingUp.add(new CatchUp(follower, lastIndex, nowNanos));
        }
      }
    }
    List<Long> behind = new ArrayList<>();
    for (CatchUp each : catchingUp) {
      if (!each.isReady(lastIndex, nowNanos, state.timeouts().electionNanos())) {
        behind.add(each.member());
      }
    }
    return behind;
  }

  /** The future voters but some, and of those that leave as many as keep the cluster's size. */
  private List<Long> votersWithout(List<Long> behind, Configuration staging) {
    TreeSet<Long> step = new TreeSet<>(staging.next());
    behind.forEach(step::remove);
    List<Long> leaving = new ArrayList<>(staging.voters());
    leaving.removeAll(step);
    // The leader stays before all others, since its departure costs an election.
    leaving.sort(
        Comparator.comparing(followers::isHeard).thenComparing(id -> id == state.id()).reversed());
    int least = Math.min(staging.voters().size(), staging.next().size());
    step.addAll(leaving.subList(0, Math.max(0, least - step.size())));
    return List.copyOf(step);
  }

  /** Whether this leader has led the cluster into a configuration in which it has no vote. */
  boolean isOver() {
    Configuration now = state.configuration();
    return !now.isJoint() && !now.votes(state.id()) && isCommitted();
  }
}
