package dev.balsa;

import dev.balsa.core.MembershipTarget;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.node.MembershipView;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.driver.RaftNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A member of a cluster that runs in this process. Thread-safe. */
public interface BalsaMember extends Balsa {
  /**
   * A state machine of this program, which {@link MemberConfig#machine} has named.
   *
   * @param type its class
   * @throws IllegalArgumentException if it was not named
   */
  <C, R extends @Nullable Object, S, M extends Machine<C, R, S>>
      DistributedMachine<M, C, R> machine(Class<M> type);

  /**
   * Calls back each time this member has begun to lead and has applied everything that was
   * committed before, so that it sees the writes of all earlier leaders; also soon, if it leads
   * already.
   *
   * <p>All callbacks run one after the other on one thread that does nothing else. For each term
   * onLeader comes before onFollower, and a term that has ended before its turn is left out. A slow
   * callback delays the next ones, never the member; its exceptions are logged.
   *
   * @param term gets the term: it rises from leader to leader, so a receiver that remembers the
   *     highest one can refuse a leader that does not know yet that it was deposed (a fencing
   *     token)
   */
  void onLeader(LongConsumer term);

  /**
   * Calls back each time this member stops leading, with the term that onLeader got. Others may
   * have begun to lead before. Also called when this member is closed or fails while it leads. If
   * there are several onLeader callbacks, those that had not run by the end of the term were
   * skipped.
   */
  void onFollower(LongConsumer term);

  /**
   * Waits until this member leads as {@link #onLeader} means it.
   *
   * @param timeout how long at most
   * @return the term, or nothing if the time is over or the member was closed
   */
  OptionalLong waitUntilLeader(Duration timeout) throws InterruptedException;

  /**
   * Whether this member leads as {@link #onLeader} means it. It may have been deposed and not know
   * it yet.
   */
  boolean isLeader();

  /** The leader that this member knows of; it may have changed already. */
  Optional<Member> leader();

  /** This member. */
  Member self();

  /**
   * All members that this one knows of, this one too, voters and learners; while a change is going
   * on also those that are about to leave.
   */
  List<Member> members();

  /**
   * Changes the members; see {@link RaftNode#changeMembers}. Works at the leader. For example
   * {@code changeMembers(now -> now.withVoter(4, "10.0.0.4:2380"))}, when a member 4 has been
   * started with {@link MemberConfig#joining}.
   *
   * @param change makes the wanted members from the present ones; addresses as {@code host:port} or
   *     {@code [IPv6 address]:port}, without which the request is refused. Called on a virtual
   *     thread, and again if the members were changed meanwhile
   * @return as {@link RaftNode#changeMembers}
   */
  CompletableFuture<MembershipView> changeMembers(UnaryOperator<MembershipTarget> change);

  /**
   * Hands leadership over to another voter. Works at the leader.
   *
   * @param to its id, as in {@link #members}
   * @return as {@link RaftNode#transferLeadership(long)}
   */
  CompletableFuture<Long> transferLeadership(long to);

  /** The name of the cluster. */
  String clusterName();

  /** The present status of this member. */
  NodeStatus status();
}
