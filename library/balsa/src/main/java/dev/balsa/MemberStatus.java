package dev.balsa;

import java.util.List;
import java.util.OptionalLong;

/**
 * A member's view of itself and its cluster at one point in time.
 *
 * @param id the member's ID
 * @param role the member's role
 * @param term the member's current term
 * @param leader the ID of the leader, or empty if the member knows of none
 * @param voters the IDs of the voters, in ascending order; empty until a joining member is added
 * @param learners the IDs of the members that do not vote, in ascending order, including new voters
 *     that are still catching up
 * @param commitIndex the index of the last log entry that the member knows to be committed
 * @param appliedIndex the index of the last log entry that the member has applied
 * @param storeBytes the size of the stored data that counts toward the quota
 * @param quotaBytes the quota of the cluster, which is the smallest quota of any member
 * @param clusterLevel the {@linkplain BalsaMember#upgrade cluster level} in force
 * @param versions the versions of this member and the members that it is connected to, in order of
 *     ID
 * @param problems one sentence for each reason that the member is unhealthy; empty if it is healthy
 */
public record MemberStatus(
    long id,
    Role role,
    long term,
    OptionalLong leader,
    List<Long> voters,
    List<Long> learners,
    long commitIndex,
    long appliedIndex,
    long storeBytes,
    long quotaBytes,
    int clusterLevel,
    List<MemberVersion> versions,
    List<String> problems) {
  /** The role of a member. */
  public enum Role {
    /** The member is the leader of its term. */
    LEADER,
    /** The member is a voter that follows a leader or waits for one. */
    FOLLOWER,
    /** The member is asking for votes. */
    CANDIDATE,
    /** The member does not vote. It is a learner, or is waiting to be added. */
    LEARNER,
    /** The member was closed, was removed from the cluster, or has failed. */
    STOPPED
  }

  /** Copies the lists. */
  public MemberStatus {
    voters = List.copyOf(voters);
    learners = List.copyOf(learners);
    versions = List.copyOf(versions);
    problems = List.copyOf(problems);
  }

  /** {@return whether there are no {@linkplain #problems problems}} */
  public boolean isHealthy() {
    return problems.isEmpty();
  }
}
