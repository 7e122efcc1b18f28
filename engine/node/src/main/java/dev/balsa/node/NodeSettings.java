package dev.balsa.node;

import dev.balsa.core.Configuration;
import dev.balsa.core.Settings;

/**
 * The settings of a node.
 *
 * @param member its id, one of the configuration's
 * @param configuration the members with which the cluster begins
 * @param consensus times and bounds of the core
 * @param limits times and bounds of the node
 * @param snapshots when snapshots are taken, and how they are sent
 * @param seed the source of all random numbers: election timeouts, and the ids that tell the
 *     requests of one incarnation from those of another. It must differ between members and between
 *     starts; a simulator repeats a run with the same seed
 * @param entriesBetweenHashes members compare their states at multiples of this index; 1 to
 *     1,048,576, and the same on all members
 * @param scrub how fast durable data is read again
 */
public record NodeSettings(
    long member,
    Configuration configuration,
    Settings consensus,
    NodeLimits limits,
    SnapshotLimits snapshots,
    long seed,
    int entriesBetweenHashes,
    ScrubLimits scrub) {
  /** The standard of {@code entriesBetweenHashes}. */
  public static final int ENTRIES_BETWEEN_HASHES_STANDARD = 1024;

  /**
   * Checks that the settings fit together.
   *
   * @throws IllegalArgumentException if the configuration has voters and this member is none of
   *     them, if the largest command does not fit into {@link
   *     NodeLimits.Queues#proposalBytesMax()}, or if {@code entriesBetweenHashes} is out of range
   */
  public NodeSettings {
    if (entriesBetweenHashes < 1 || entriesBetweenHashes > 1 << 20) {
      throw new IllegalArgumentException(
          "entriesBetweenHashes is "
              + entriesBetweenHashes
              + "; it must be from 1 to 1048576, and the same on all members");
    }
    if (!configuration.isNone() && !configuration.votes(member)) {
      throw new IllegalArgumentException(
          "member " + member + " is not among the voters " + configuration.voters());
    }
    if (limits.queues().proposalBytesMax()
        < consensus.commandBytesMax() + NodeLimits.PROPOSAL_OVERHEAD_BYTES) {
      throw new IllegalArgumentException(
          "proposalBytesMax is %s; it must exceed commandBytesMax, %s, by %s"
              .formatted(
                  limits.queues().proposalBytesMax(),
                  consensus.commandBytesMax(),
                  NodeLimits.PROPOSAL_OVERHEAD_BYTES));
    }
  }

  /** Settings with the standard {@code entriesBetweenHashes} and {@code scrub}. */
  public NodeSettings(
      long member,
      Configuration configuration,
      Settings consensus,
      NodeLimits limits,
      SnapshotLimits snapshots,
      long seed) {
    this(
        member,
        configuration,
        consensus,
        limits,
        snapshots,
        seed,
        ENTRIES_BETWEEN_HASHES_STANDARD,
        ScrubLimits.STANDARD);
  }

  /** Settings with the standard limits for snapshots. */
  public NodeSettings(
      long member, Configuration configuration, Settings consensus, NodeLimits limits, long seed) {
    this(member, configuration, consensus, limits, SnapshotLimits.STANDARD, seed);
  }

  /** Settings with standard times and bounds. */
  public static NodeSettings of(long member, Configuration configuration, long seed) {
    return new NodeSettings(member, configuration, Settings.STANDARD, NodeLimits.STANDARD, seed);
  }

  /** The same settings with other times and bounds of the core. */
  public NodeSettings withConsensus(Settings newConsensus) {
    return new NodeSettings(
        member, configuration, newConsensus, limits, snapshots, seed, entriesBetweenHashes, scrub);
  }

  /** The same settings with other times and bounds of the node. */
  public NodeSettings withLimits(NodeLimits newLimits) {
    return new NodeSettings(
        member, configuration, consensus, newLimits, snapshots, seed, entriesBetweenHashes, scrub);
  }

  /** The same settings with other limits for snapshots. */
  public NodeSettings withSnapshots(SnapshotLimits newSnapshots) {
    return new NodeSettings(
        member, configuration, consensus, limits, newSnapshots, seed, entriesBetweenHashes, scrub);
  }

  /** The same settings with another rate for reading durable data again. */
  public NodeSettings withScrub(ScrubLimits newScrub) {
    return new NodeSettings(
        member, configuration, consensus, limits, snapshots, seed, entriesBetweenHashes, newScrub);
  }
}
