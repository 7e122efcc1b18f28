package dev.balsa;

import dev.balsa.recipes.Subscription;
import dev.balsa.telemetry.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A cluster member that runs in this process. In addition to the data structures of {@link Balsa},
 * it provides its status, membership changes, and local access to state machines. {@link
 * #onRaftLeader} and {@link #onRaftFollower} report when it gains and loses leadership.
 *
 * {@snippet :
 * MemberStatus status = member.status();
 * if (status.isHealthy() && !status.voters().contains(4L)) {
 *   member.addVoter(4, "10.0.0.4:2380");
 *   member.removeMember(1);
 * }
 * }
 *
 * <p>Any member can change the membership, transfer leadership or raise the cluster level; it
 * forwards the request to the leader. Thread-safe.
 *
 * <p>Applications must not implement this interface; a release may add methods.
 */
public interface BalsaMember extends Balsa {
  /**
   * Returns a handle for a state machine that was registered with {@link MemberBuilder#machine}.
   *
   * @param <C> the type of commands
   * @param <R> the type of results
   * @param <S> the type of snapshots
   * @param <M> the class of the state machine
   * @param type the class of the state machine
   * @return a handle that applies commands and reads the state
   * @throws IllegalArgumentException if the class was not registered
   */
  <C, R extends @Nullable Object, S, M extends Machine<C, R, S>> LocalMachine<M, C, R> machine(
      Class<M> type);

  /** {@return the current status of this member} Sends no request, and works after closing. */
  MemberStatus status();

  /** {@return the counters and gauges of this member} */
  @Override
  List<Metric> metrics();

  /** {@return the ID and address of this member} */
  Member self();

  /** {@return the name of the cluster} */
  String clusterName();

  /**
   * {@return the leader of the Raft cluster, if this member knows of one} The result may be out of
   * date.
   */
  Optional<Member> raftLeader();

  /**
   * {@return the voters and learners known to this member, in order of ID} During a change, this
   * includes the members that are being added or removed.
   */
  List<Member> members();

  /**
   * Adds a voter or promotes a learner, and waits until it has caught up and votes. Start a new
   * member with {@link MemberBuilder#join} first.
   *
   * @param id the member's ID, 1 to 2,147,483,647
   * @param address the member's {@code host:port}
   * @throws IllegalArgumentException if the ID or the address is invalid
   * @throws dev.balsa.exception.RejectedException if the member is already a voter, there is no
   *     leader, or the change would endanger the quorum
   * @throws dev.balsa.exception.UnknownOutcomeException if the change is not complete within a
   *     minute, or the thread is interrupted
   */
  void addVoter(long id, String address);

  /**
   * Adds a learner or demotes a voter, and waits until the change is committed. A learner has all
   * data and accepts all requests, but does not count toward the quorum.
   *
   * @param id the member's ID, 1 to 2,147,483,647
   * @param address the member's {@code host:port}
   * @throws IllegalArgumentException if the ID or the address is invalid
   * @throws dev.balsa.exception.RejectedException if the member is already a learner, there is no
   *     leader, or the change would endanger the quorum
   * @throws dev.balsa.exception.UnknownOutcomeException if the change is not complete within a
   *     minute, or the thread is interrupted
   */
  void addLearner(long id, String address);

  /**
   * Removes a voter or a learner, and waits until the change is committed. The removed member stops
   * when it learns of the change. If it is the leader, it transfers leadership first.
   *
   * @param id the member's ID
   * @throws IllegalArgumentException if the ID is invalid
   * @throws dev.balsa.exception.RejectedException if there is no such member, there is no leader,
   *     the change would endanger the quorum, or it has waited a minute for a new voter to catch up
   * @throws dev.balsa.exception.UnknownOutcomeException if the change is not complete within a
   *     minute, or the thread is interrupted
   */
  void removeMember(long id);

  /**
   * Transfers leadership to a voter, and waits until it is the leader.
   *
   * @param id the ID of the new leader
   * @throws IllegalArgumentException if the ID is invalid
   * @throws dev.balsa.exception.RejectedException if that member is not an eligible voter, there is
   *     no leader, or another member is elected
   * @throws dev.balsa.exception.UnknownOutcomeException if no new leader is seen in time, or the
   *     thread is interrupted
   */
  void transferLeadership(long id);

  /**
   * Raises the cluster level to the highest one that all members support, and waits until it is in
   * force. Does nothing if there is no higher level.
   *
   * <p>The level selects the formats and features that the members use. Call this method after all
   * members have been restarted with a new version of Balsa. It <b>cannot be undone</b>: afterward,
   * a version that does not support the level can only restore an earlier backup.
   *
   * @return the cluster level
   * @throws dev.balsa.exception.RejectedException if there is no leader, or a member is not
   *     connected or supports no higher level; the message names those members
   * @throws dev.balsa.exception.UnknownOutcomeException if the leader fails or does not respond in
   *     time, or the thread is interrupted; it is safe to call this method again
   */
  int upgrade();

  /**
   * Writes a backup of the store and all state machines while this member keeps running. It
   * contains every write that completed before this call, on any member or client. The command
   * {@code balsa restore} creates a new cluster from it.
   *
   * <p>The backup is a full copy, and every byte of it is verified. Copy it to another machine
   * afterward.
   *
   * @param destination a directory that is empty or does not exist
   * @throws IllegalArgumentException if the directory is not empty
   * @throws dev.balsa.exception.RejectedException if this member is closed or cannot reach a quorum
   * @throws IOException if a disk fails or the member's data is corrupt; no partial backup remains
   * @throws UnsupportedOperationException if this is a simulated member of the test kit
   */
  void backUp(Path destination) throws IOException;

  /**
   * {@return whether this member is the leader and has applied all entries of earlier terms} It may
   * have been deposed without knowing it; use {@link Balsa#election} for mutual exclusion.
   *
   * @see #onRaftLeader
   * @see #onRaftFollower
   */
  boolean isRaftLeader();

  /**
   * Waits until {@link #isRaftLeader} is true.
   *
   * @param timeout the maximum time to wait
   * @return true if this member is the leader; false if the timeout expired or it has stopped
   * @throws InterruptedException if the thread is interrupted while waiting
   */
  boolean waitUntilRaftLeader(Duration timeout) throws InterruptedException;

  /**
   * Registers a callback that runs each time {@link #isRaftLeader} becomes true, and soon after
   * this call if it is true already. It concerns the leader of the Raft cluster. To choose a
   * process for a job, use {@link dev.balsa.recipes.LeaderElection#onLeader}, which also works on
   * clients.
   *
   * <p>All leadership callbacks run in order, one at a time. This callback is skipped if the term
   * ends before it begins, and {@link #onRaftFollower} may then run without it. A slow callback
   * delays later callbacks but not the member. Exceptions are logged.
   *
   * @param callback receives the term, which increases with each leader and can serve as a fencing
   *     token
   * @return the subscription, which removes the callback
   */
  Subscription onRaftLeader(LongConsumer callback);

  /**
   * Registers a callback that runs when this member stops being the leader, including when it
   * closes or fails. It runs once for each term that {@link #onRaftLeader}, {@link
   * #waitUntilRaftLeader} or {@link #isRaftLeader} has reported, and may also follow a term that
   * ended before {@code onRaftLeader} could be called. Another member may already be the leader by
   * then. A callback that throws is called up to three more times within a second, and each
   * exception is logged. It is called again after the next term.
   *
   * @param callback receives the term that has ended
   * @return the subscription, which removes the callback
   * @see #onRaftLeader
   * @see dev.balsa.recipes.LeaderElection#onFollower
   */
  Subscription onRaftFollower(LongConsumer callback);
}
