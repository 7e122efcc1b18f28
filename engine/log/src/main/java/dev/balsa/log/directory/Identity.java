package dev.balsa.log.directory;

import java.util.List;

/**
 * The identity of a data directory and of the member in it. An address says where a member is; this
 * says which member it is, and that it still has its data.
 *
 * @param clusterId the number of the cluster, see {@code Cluster.clusterId()}
 * @param memberId the id of the member
 * @param directoryId a random number that the directory gets when it is created, to recognise a new
 *     directory under an old member id
 * @param bootCounter number of starts of this directory, to recognise an old copy
 * @param lives a random number for each start, the newest first, at most {@value #LIVES_MAX}, to
 *     recognise a copy with the same number of starts; 0 if unknown
 * @param bootstrapId the beginning of the cluster, see {@link Bootstrap#id}; 0 until this member
 *     joins one
 */
public record Identity(
    long clusterId,
    long memberId,
    long directoryId,
    long bootCounter,
    List<Long> lives,
    long bootstrapId) {
  /** Starts whose random number is stored. */
  public static final int LIVES_MAX = 32;

  /** Checks the number of lives. */
  public Identity {
    lives = List.copyOf(lives);
    if (lives.size() > LIVES_MAX) {
      throw new IllegalArgumentException(lives.size() + " lives; at most " + LIVES_MAX);
    }
  }

  /** An identity that belongs to no cluster yet. */
  public Identity(
      long clusterId, long memberId, long directoryId, long bootCounter, List<Long> lives) {
    this(clusterId, memberId, directoryId, bootCounter, lives, 0);
  }

  /** An identity without known lives. */
  public Identity(long clusterId, long memberId, long directoryId, long bootCounter) {
    this(clusterId, memberId, directoryId, bootCounter, List.of());
  }

  /** The same identity in the cluster with this beginning. */
  public Identity in(long newBootstrapId) {
    return new Identity(clusterId, memberId, directoryId, bootCounter, lives, newBootstrapId);
  }

  /** Returns the id that clients see: the bootstrap id, or 0 if this member has none yet. */
  public long formedId() {
    return Bootstrap.isUnformed(bootstrapId) ? 0 : bootstrapId;
  }

  /** The random number of an earlier start, or 0 if it is unknown. */
  public long lifeAt(long counter) {
    long back = bootCounter - counter;
    return back >= 0 && back < lives.size() ? lives.get((int) back) : 0;
  }

  /** The part of this identity that other members remember. */
  public KnownPeer knownPeer() {
    return new KnownPeer(memberId, directoryId, bootCounter, lifeAt(bootCounter));
  }

  @Override
  public String toString() {
    return String.format(
        "member %d of cluster %016x, directory %016x, start %d",
        memberId, clusterId, directoryId, bootCounter);
  }
}
