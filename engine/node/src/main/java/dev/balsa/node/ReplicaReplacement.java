package dev.balsa.node;

import dev.balsa.core.Configuration;
import dev.balsa.core.MembershipTarget;
import dev.balsa.core.RoleName;
import dev.balsa.core.Settings;
import dev.balsa.log.directory.MemberId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives the place of a member that lost its data directory to its replacement: the old member is
 * removed, and the replacement catches up and votes, by joint consensus (dissertation §4.3). Works
 * on the leader. For one thread. See docs/server/repair.md.
 */
public final class ReplicaReplacement {
  /*
   * Implementation notes. A join request may be a mistake: a second machine started with the
   * number of a member that runs. So the replaced member must have been silent for a while. A
   * leader that has never heard from it waits for that time itself, from when it first saw it
   * among the members. Otherwise, of two replacements with one number, the second could remove the
   * first before that one had sent a message.
   *
   * A change whose new voters still catch up can be replaced by another one that includes it. So
   * join requests that come meanwhile are combined with it, and a member that is lost once more
   * does not block the others until the change times out. A later phase of a change completes by
   * itself. Join requests are repeated, so none has to be remembered.
   */

  /** Election timeouts without a message after which a member counts as gone. */
  public static final int SILENT_TIMEOUTS = 10;

  private static final long NANOS_PER_MILLI = 1_000_000;

  /**
   * Receives the progress of join requests. Called on the thread that brings the join request, if
   * not said otherwise.
   */
  public interface Listener {
    /**
     * The replaced member was heard from too recently, or this leader has not waited long enough.
     */
    default void tooEarly(long former) {}

    /** The replaced member counts as gone. */
    default void gone(long former) {}

    /** The node is asked for the membership change. */
    default void begins(long former, long successor) {}

    /**
     * The membership change ended, or its outcome is not known. Called where the node completes its
     * requests.
     *
     * @param failure why the replacement is not a member yet; null if it is
     */
    default void ended(long former, long successor, @Nullable Throwable failure) {}
  }

  private final long silentMillis;
  private final NanoClock clock;
  private final Listener listener;
  private final Set<Long> asked = ConcurrentHashMap.newKeySet();
  private final Map<Long, Long> waitingSinceNanos = new HashMap<>();
  private long waitingTerm = -1;

  /**
   * For one node.
   *
   * @param consensus the core's settings of that node
   */
  public ReplicaReplacement(Settings consensus, NanoClock clock, Listener listener) {
    this.silentMillis = (long) SILENT_TIMEOUTS * consensus.electionTimeoutMillis();
    this.clock = clock;
    this.listener = listener;
  }

  /**
   * Handles a join request.
   *
   * @param status the present state of the node
   * @param successor the replacement that asks
   * @param changeMembers asks the node for a change, as {@link
   *     dev.balsa.node.driver.RaftNode#changeMembers}
   */
  public void joinRequested(
      NodeStatus status,
      long successor,
      Function<UnaryOperator<MembershipTarget>, CompletableFuture<MembershipView>> changeMembers) {
    OptionalLong former = leaves(status, successor);
    if (former.isPresent() && mayBegin(status.members()) && asked.add(successor)) {
      begin(former.getAsLong(), successor, status, changeMembers);
    }
  }

  /** The member whose place a replacement may take now; empty if there is none, or not yet. */
  public OptionalLong leaves(NodeStatus status, long successor) {
    Configuration now = status.members().configuration();
    OptionalLong former = former(now, successor);
    if (status.role() != RoleName.LEADER || former.isEmpty() || former.getAsLong() == successor) {
      return OptionalLong.empty();
    }
    wait(status);
    if (!isGone(status, former.getAsLong())) {
      listener.tooEarly(former.getAsLong());
      return OptionalLong.empty();
    }
    listener.gone(former.getAsLong());
    return former;
  }

  /**
   * The member with the replacement's number once the present change is complete. This may be
   * another replacement, lost while it caught up.
   */
  static OptionalLong former(Configuration now, long successor) {
    return targets(now)
        .filter(member -> MemberId.isSameNumber(member, successor))
        .mapToLong(Long::longValue)
        .findFirst();
  }

  private static Stream<Long> targets(Configuration now) {
    return Stream.concat(now.targetVoters().stream(), now.learners().stream());
  }

  private void wait(NodeStatus status) {
    if (waitingTerm != status.term()) {
      waitingTerm = status.term();
      waitingSinceNanos.clear();
    }
    List<Long> members = targets(status.members().configuration()).toList();
    long nowNanos = clock.nanos();
    members.forEach(member -> waitingSinceNanos.putIfAbsent(member, nowNanos));
    waitingSinceNanos.keySet().retainAll(members);
  }

  private boolean isGone(NodeStatus status, long former) {
    long heardMillis = status.heardMillis(former);
    long waitedNanos = clock.nanos() - waitingSinceNanos.getOrDefault(former, clock.nanos());
    return (heardMillis < 0 ? waitedNanos / NANOS_PER_MILLI : heardMillis) >= silentMillis;
  }

  /** The core refuses a change until the last one is committed. */
  private static boolean mayBegin(MembershipView members) {
    return !members.configuration().isJoint();
  }

  private void begin(
      long former,
      long successor,
      NodeStatus status,
      Function<UnaryOperator<MembershipTarget>, CompletableFuture<MembershipView>> changeMembers) {
    listener.begins(former, successor);
    String address = status.members().configuration().address(former);
    var unused =
        changeMembers
            .apply(now -> inPlaceOf(now, former, successor, address))
            .whenComplete((members, failure) -> {
              asked.remove(successor);
              listener.ended(former, successor, failure);
            });
  }

  private static MembershipTarget inPlaceOf(
      MembershipTarget now, long former, long successor, String address) {
    return now.voters().contains(former)
        ? now.replacing(former, successor, address)
        : now.without(former).withLearner(successor, address);
  }
}
