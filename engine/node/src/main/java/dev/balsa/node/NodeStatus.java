package dev.balsa.node;

import dev.balsa.core.CoreStatus;
import dev.balsa.core.FollowerStatus;
import dev.balsa.core.RoleName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time view of a node's state.
 *
 * @param member this member's ID
 * @param phase the lifecycle phase
 * @param core the state of the core
 * @param appliedIndex the index of the last applied entry; never greater than the commit index
 * @param lastContactMillis the time since the last message from the leader or, if this member has
 *     led since, from a follower; 0 on the leader, or -1 if none was received
 * @param followersMillis on the leader, the time since each follower's last response in this term;
 *     otherwise empty
 * @param pendingVotesMillis while there is no leader, how long this member has been waiting for
 *     each voter to respond to its vote requests; otherwise empty
 * @param messagesDropped the number of peer messages dropped because the queue was full
 * @param paused whether the state machine applies no entries until its files have been written; see
 *     {@link FileBackedState.Need#PAUSE}
 * @param repair the problem with the state files, or null if there is none
 * @param levels the cluster level and the builds of the members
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
    boolean paused,
    @Nullable RepairStatus repair,
    Levels levels) {
  /** Copies the mutable parts. */
  public NodeStatus {
    core = core.immutableCopy();
    followersMillis = Map.copyOf(followersMillis);
    pendingVotesMillis = Map.copyOf(pendingVotesMillis);
  }

  /**
   * The cluster level and the builds, as one member knows them.
   *
   * @param level the {@linkplain dev.balsa.core.ClusterLevel level} in force on this member
   * @param build this member's build
   * @param peerBuilds the builds of the other members that are connected, by member ID
   */
  public record Levels(int level, Build build, Map<Long, Build> peerBuilds) {
    /** Copies the map. */
    public Levels {
      peerBuilds = Map.copyOf(peerBuilds);
    }
  }

  /** The lifecycle phase of a node. */
  public enum Phase {
    /** The node is running. */
    RUNNING,
    /** {@code RaftNode.close} stopped the node. */
    STOPPED,
    /**
     * An error stopped the node; {@link NodeEvent.Failed} and {@code RaftNode.terminated} have the
     * cause.
     */
    FAILED,
    /** The node stopped because it was removed from the cluster. */
    REMOVED
  }

  /** Returns the role of this member. */
  public RoleName role() {
    return core.role();
  }

  /** Returns this member's currentTerm (Figure 2). */
  public long term() {
    return core.term();
  }

  /** Returns the known leader, or {@link dev.balsa.core.HardState#NONE}. */
  public long leader() {
    return core.leader();
  }

  /** Returns the index of the last log entry. */
  public long lastIndex() {
    return core.lastIndex();
  }

  /** Returns the index of the last durable log entry. */
  public long durableIndex() {
    return core.durableIndex();
  }

  /**
   * Returns the index of the last entry that is known to be committed and may be applied. On a
   * current or former leader, it may exceed {@link #durableIndex}.
   */
  public long commitIndex() {
    return core.commitIndex();
  }

  /** Returns the index of the last entry covered by the latest snapshot, or 0 if there is none. */
  public long snapshotIndex() {
    return core.snapshotIndex();
  }

  /** Returns this member's view of the membership. */
  public MembershipView members() {
    return MembershipView.of(core);
  }

  /** Returns whether the level could be raised, judging by this member's connections. */
  public UpgradeCheck upgradeCheck() {
    Map<Long, Build> builds = new HashMap<>(levels.peerBuilds());
    builds.put(member, levels.build());
    return new UpgradeCheck(levels.level(), members().configuration().members(), builds);
  }

  /**
   * Returns whether a state file is known to be damaged, or the member is stalled by a failed read.
   */
  public boolean repairing() {
    return repair != null && (repair.isDamaged() || repair.isStalled());
  }

  /** Returns whether the disk is too full to accept more entries. */
  public boolean diskFull() {
    return core.diskFull();
  }

  /** Returns the status of each follower, or an empty list if this member is not the leader. */
  public List<FollowerStatus> followers() {
    return core.followers();
  }

  /**
   * Returns the milliseconds since the follower last responded to this leader in this term, or -1
   * if it has not.
   */
  public long millisSinceResponse(long follower) {
    return followersMillis.getOrDefault(follower, -1L);
  }
}
