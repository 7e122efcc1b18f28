package dev.balsa.node;

import dev.balsa.core.CoreStatus;
import dev.balsa.core.FollowerStatus;
import dev.balsa.core.RoleName;
import java.util.List;
import java.util.Map;

/**
 * The state of a node at one moment.
 *
 * @param member this member's id
 * @param phase whether it runs
 * @param core the state of its core
 * @param appliedIndex index of the last applied entry; never above the commit index
 * @param lastContactMillis milliseconds since the last message from the leader; 0 on the leader, -1
 *     if there was none
 * @param followersMillis on the leader, by follower, milliseconds since its last answer in this
 *     term; else empty
 * @param pendingVotesMillis without a leader, by voter, milliseconds for which this member has been
 *     waiting for a response to its vote requests; else empty
 * @param messagesDropped messages from other members that were dropped because too many were
 *     waiting
 * @param witness whether it is a {@link Witness}, which keeps no state and answers no clients
 */
public record NodeStatus(
    long member,
    Phase phase,
    CoreStatus core,
    long appliedIndex,
    long lastContactMillis,
    Map<Long, Long> followersMillis,
    Map<Long, Long> pendingVotesMillis,
    long messagesDropped,
    boolean witness) {
  /** Copies the mutable parts. */
  public NodeStatus {
    core = core.settled();
    followersMillis = Map.copyOf(followersMillis);
    pendingVotesMillis = Map.copyOf(pendingVotesMillis);
  }

  /** Whether a node runs. */
  public enum Phase {
    /** The node runs. */
    RUNNING,
    /** {@link dev.balsa.node.driver.RaftNode#close} stopped the node. */
    STOPPED,
    /**
     * An error stopped the node; {@link NodeEvent.Failed} and {@link
     * dev.balsa.node.driver.RaftNode#terminated} have the cause.
     */
    FAILED,
    /** The node stopped because the cluster has removed it. */
    REMOVED
  }

  /** The role of this member. */
  public RoleName role() {
    return core.role();
  }

  /** The currentTerm of this member (Figure 2). */
  public long term() {
    return core.term();
  }

  /** The leader that this member knows, or {@link dev.balsa.core.HardState#NONE}. */
  public long leader() {
    return core.leader();
  }

  /** Index of the last entry of the log. */
  public long lastIndex() {
    return core.lastIndex();
  }

  /** Index of the last durable entry of this member's log. */
  public long durableIndex() {
    return core.durableIndex();
  }

  /** Index of the last entry that is known to be committed and is durable here. */
  public long commitIndex() {
    return core.commitIndex();
  }

  /** Index of the last entry that the newest snapshot replaces; 0 if there is none. */
  public long snapshotIndex() {
    return core.snapshotIndex();
  }

  /** The members that this member knows. */
  public MembershipView members() {
    return MembershipView.of(core);
  }

  /** Whether the disk has no room for more entries. */
  public boolean diskFull() {
    return core.diskFull();
  }

  /** On the leader its view of each follower; else empty. */
  public List<FollowerStatus> followers() {
    return core.followers();
  }

  /**
   * On the leader milliseconds since a follower's last answer in this term; -1 if there was none.
   */
  public long heardMillis(long follower) {
    return followersMillis.getOrDefault(follower, -1L);
  }
}
