package dev.balsa.log.directory;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;

/**
 * The identity of a data directory and its member. Peers use it to verify which member they are
 * connected to and that the member has not lost data.
 *
 * @param clusterId the cluster ID; see {@code MemberConfig.clusterId()}
 * @param memberId the member ID
 * @param directoryId a random ID assigned when the directory is created; detects a new directory
 *     with an existing member ID
 * @param bootCounter the number of starts of this directory; detects a stale copy
 * @param incarnations a random incarnation ID for each of the last {@value #INCARNATIONS_MAX}
 *     starts, newest first, or 0 if unknown; detects a clone with the same boot counter
 * @param bootstrapId the cluster's {@link Bootstrap#id}, or 0 until this member joins a cluster
 */
@RecordBuilder
public record Identity(
    long clusterId,
    long memberId,
    long directoryId,
    long bootCounter,
    List<Long> incarnations,
    long bootstrapId)
    implements IdentityBuilder.With {
  /** Maximum number of stored incarnation IDs. */
  public static final int INCARNATIONS_MAX = 32;

  /** Validates the number of incarnation IDs. */
  public Identity {
    incarnations = List.copyOf(incarnations);
    if (incarnations.size() > INCARNATIONS_MAX) {
      throw new IllegalArgumentException(
          incarnations.size() + " incarnation IDs exceed the limit of " + INCARNATIONS_MAX);
    }
  }

  /** Creates an identity without a bootstrap ID. */
  public Identity(
      long clusterId, long memberId, long directoryId, long bootCounter, List<Long> incarnations) {
    this(clusterId, memberId, directoryId, bootCounter, incarnations, 0);
  }

  /** Creates an identity without incarnation IDs. */
  public Identity(long clusterId, long memberId, long directoryId, long bootCounter) {
    this(clusterId, memberId, directoryId, bootCounter, List.of());
  }

  /** Returns the ID reported to clients: the bootstrap ID, or 0 if this member has none yet. */
  public long formedId() {
    return Bootstrap.isUnformed(bootstrapId) ? 0 : bootstrapId;
  }

  /** Returns the incarnation ID for the given boot counter, or 0 if it is unknown. */
  public long incarnationAt(long counter) {
    long back = bootCounter - counter;
    return back >= 0 && back < incarnations.size() ? incarnations.get((int) back) : 0;
  }

  /** Returns the part of this identity that peers store. */
  public KnownPeer knownPeer() {
    return new KnownPeer(memberId, directoryId, bootCounter, incarnationAt(bootCounter));
  }

  @Override
  public String toString() {
    return String.format(
        "member %d of cluster %016x, directory %016x, start %d",
        memberId, clusterId, directoryId, bootCounter);
  }
}
