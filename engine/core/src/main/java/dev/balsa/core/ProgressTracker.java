package dev.balsa.core;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Tracks the progress of all followers and computes the values that a quorum has reached. */
final class ProgressTracker {
  /** A removed member, which is tracked until it has been notified of its removal. */
  private static final class Departed {
    private final Progress follower;
    private final long index;
    private boolean committed;
    private long committedRound;
    private long committedNanos;

    private Departed(Progress follower, long index) {
      this.follower = follower;
      this.index = index;
    }
  }

  /** The factor by which a write latency must be lower to count as much faster. */
  private static final int MUCH_FASTER = 4;

  /** The election timeouts without a response after which a follower is presumed to be down. */
  private static final int DOWN_TIMEOUTS = 3;

  private final State state;
  private final List<Progress> all = new ArrayList<>();
  private final List<Departed> departed = new ArrayList<>();

  /** The voters in configuration order; null stands for this server. */
  private @Nullable Progress[] voters = new @Nullable Progress[0];

  private @Nullable Progress[] outgoing = new @Nullable Progress[0];
  private RespondingFollowers responding = new RespondingFollowers(all);
  private final long[] values = new long[Configuration.VOTERS_MAX];

  ProgressTracker(State state, long nextIndex) {
    this.state = state;
    reconfigure(nextIndex);
  }

  /**
   * Switches to the latest configuration. Existing members, including promoted learners, keep their
   * progress.
   *
   * @param nextIndex the first index to send to new members
   */
  void reconfigure(long nextIndex) {
    Configuration configuration = state.configuration();
    List<Progress> before = new ArrayList<>(all);
    departed.forEach(each -> before.add(each.follower));
    all.clear();
    for (long member : configuration.members()) {
      if (member != state.id()) {
        Progress known = find(before, member);
        all.add(
            known != null
                ? known
                : new Progress(
                    member, nextIndex, state.nowNanos(), state.settings().windowBytesMax()));
      }
    }
    departed.removeIf(each -> configuration.isMember(each.follower.member()));
    for (Progress follower : before) {
      if (!configuration.isMember(follower.member()) && !hasDeparted(follower)) {
        departed.add(new Departed(follower, state.log().configurations().latestIndex()));
      }
    }
    voters = half(configuration.voters());
    outgoing = half(configuration.outgoing());
    responding = new RespondingFollowers(all);
  }

  private boolean hasDeparted(Progress follower) {
    for (Departed each : departed) {
      if (each.follower == follower) {
        return true;
      }
    }
    return false;
  }

  private @Nullable Progress[] half(List<Long> members) {
    @Nullable Progress[] half = new @Nullable Progress[members.size()];
    for (int i = 0; i < half.length; i++) {
      half[i] = find(all, members.get(i));
    }
    return half;
  }

  private static @Nullable Progress find(List<Progress> some, long member) {
    for (Progress follower : some) {
      if (follower.member() == member) {
        return follower;
      }
    }
    return null;
  }

  /** Returns the members that have responded to this leader. */
  List<FollowerStatus> responding() {
    int responded = 0;
    for (int i = 0; i < all.size(); i++) {
      responded += all.get(i).contact().hasResponded() ? 1 : 0;
    }
    if (responded != responding.size()) {
      responding = new RespondingFollowers(all);
    }
    return responding;
  }

  /** Returns the number of followers, including recently removed members. */
  int size() {
    return all.size() + departed.size();
  }

  Progress at(int position) {
    return position < all.size() ? all.get(position) : departed.get(position - all.size()).follower;
  }

  @Nullable Progress find(long member) {
    for (int i = 0; i < size(); i++) {
      if (at(i).member() == member) {
        return at(i);
      }
    }
    return null;
  }

  /** Records that a client of the member, if it is a follower, waits for an entry to commit. */
  void awaits(long member, long index) {
    Progress follower = find(member);
    if (follower != null) {
      follower.notice().awaits(index);
    }
  }

  /**
   * Lets all followers wait for the commit index, and for what any of them waits for. Other entries
   * are left out, because announcing them as durable would make reads wait for them.
   */
  void allAwait(long commitIndex) {
    long index = commitIndex;
    for (int i = 0; i < size(); i++) {
      index = Math.max(index, at(i).notice().awaitedIndex());
    }
    for (int i = 0; i < size(); i++) {
      at(i).notice().awaits(index);
    }
  }

  /**
   * Stops tracking removed members once they have received the commit of their removal, or an
   * election timeout after that commit.
   */
  void release(long round) {
    long commitIndex = state.commitIndex();
    long nowNanos = state.nowNanos();
    for (int i = departed.size() - 1; i >= 0; i--) {
      Departed each = departed.get(i);
      if (!each.committed && each.index <= commitIndex) {
        each.committed = true;
        each.committedRound = round;
        each.committedNanos = nowNanos;
      }
      // Every message that starts a later round contains the commit index.
      boolean notified =
          each.follower.matchIndex() >= each.index
              && each.follower.contact().echoedRound() > each.committedRound;
      boolean late = nowNanos - each.committedNanos >= state.timeouts().electionNanos();
      if (each.committed && (notified || late)) {
        state.note(notified ? RarePath.DEPARTED_KNOWS : RarePath.DEPARTED_SILENT);
        departed.remove(i);
      }
    }
  }

  /**
   * Returns whether the member is this server or has responded within the minimum election timeout.
   */
  boolean isResponsive(long member) {
    if (member == state.id()) {
      return true;
    }
    Progress follower = find(all, member);
    // Until the first response, the contact time is merely the time at which tracking started.
    return follower != null
        && follower.contact().echoedRound() > 0
        && state.nowNanos() - follower.contact().lastNanos() < state.timeouts().electionNanos();
  }

  /**
   * Returns whether the member has had the minimum election timeout to respond, and has not. Until
   * then, a member that has never responded is neither responsive nor timed out.
   */
  boolean hasTimedOut(long member) {
    Progress follower = find(all, member);
    return follower != null
        && follower.contact().isSilent(state.nowNanos(), state.timeouts().electionNanos());
  }

  /** Returns the highest index that is durable on a quorum. */
  long quorumMatchIndex() {
    return reached(Progress::matchIndex, state.log().durableIndex());
  }

  /** Returns the latest round that a quorum has acknowledged. */
  long quorumRound(long round) {
    return reached(each -> each.contact().echoedRound(), round);
  }

  /**
   * Returns whether a responsive voter has disk space and a much faster disk than this server.
   * Latencies vary, so a small difference does not justify an election.
   */
  boolean anyHasFasterDisk() {
    long own = state.log().writeNanos(state.nowNanos());
    for (Progress follower : all) {
      if (state.configuration().votes(follower.member())
          && isResponsive(follower.member())
          && !follower.disk().isFull()
          && MUCH_FASTER
                  * follower
                      .disk()
                      .recentLatencyNanos(state.nowNanos(), state.timeouts().electionNanos())
              < own) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether a quorum has disk space. The space of a follower that has timed out does not
   * count, unless no quorum responds, which is not a lack of space.
   */
  boolean quorumHasSpace(boolean leaderHasSpace) {
    long now = state.nowNanos();
    long timeout = state.timeouts().electionNanos();
    boolean quorumResponds = now - quorumContactNanos() < timeout;
    ToLongFunction<Progress> space =
        each ->
            each.disk().isFull() || (quorumResponds && each.contact().isSilent(now, timeout))
                ? 0
                : 1;
    return reached(space, leaderHasSpace ? 1 : 0) == 1;
  }

  /** Returns whether the followers that were up recently form a quorum without this server. */
  boolean mayFormQuorum() {
    long downNanos = DOWN_TIMEOUTS * state.timeouts().electionNanos();
    return reached(each -> each.contact().isSilent(state.nowNanos(), downNanos) ? 0 : 1, 0) == 1;
  }

  /** Returns the time of the last contact with a quorum. */
  long quorumContactNanos() {
    long now = state.nowNanos();
    return now + reached(follower -> follower.contact().lastNanos() - now, 0);
  }

  /**
   * Returns the highest value that a majority has reached; during joint consensus, a majority of
   * each configuration (§6).
   */
  private long reached(ToLongFunction<Progress> value, long own) {
    long reached = reached(voters, value, own);
    return outgoing.length == 0 ? reached : Math.min(reached, reached(outgoing, value, own));
  }

  private long reached(@Nullable Progress[] half, ToLongFunction<Progress> value, long own) {
    for (int i = 0; i < half.length; i++) {
      Progress follower = half[i];
      insert(follower == null ? own : value.applyAsLong(follower), i);
    }
    return values[half.length - Configuration.majorityOf(half.length)];
  }

  /** Inserts a value into the sorted prefix. Insertion sort suffices for so few voters. */
  private void insert(long value, int count) {
    int at = count;
    while (at > 0 && values[at - 1] > value) {
      values[at] = values[at - 1];
      at--;
    }
    values[at] = value;
  }

  /**
   * Returns the lowest index missing from any follower that has responded within an election
   * timeout.
   */
  long firstMissingIndex() {
    long lacked = Long.MAX_VALUE;
    for (int i = 0; i < size(); i++) {
      Progress follower = at(i);
      if (!follower.contact().isSilent(state.nowNanos(), state.timeouts().electionNanos())) {
        lacked = Math.min(lacked, follower.firstMissingIndex());
      }
    }
    return lacked;
  }

  /** Returns the index after which entries must not be compacted. */
  long neededIndex(Event.SnapshotTaken taken) {
    long needed = Long.MAX_VALUE;
    for (int i = 0; i < size(); i++) {
      boolean responds =
          !at(i).contact().isSilent(state.nowNanos(), state.timeouts().electionNanos());
      needed = Math.min(needed, at(i).neededIndex(taken, responds));
    }
    return needed;
  }
}
