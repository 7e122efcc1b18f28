package dev.balsa.node;

import dev.balsa.core.Check;
import dev.balsa.core.Configuration;
import dev.balsa.core.Settings;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node.
 *
 * @param member the member ID, which must be in the configuration
 * @param configuration the initial configuration of the cluster
 * @param consensus the timeouts and limits of the core
 * @param limits the timeouts and limits of the node
 * @param snapshots the settings for taking and sending snapshots
 * @param seed the seed for election timeouts and for the IDs that distinguish the requests of
 *     different incarnations. It must differ between members and between restarts; a simulator
 *     reuses it to reproduce a run
 * @param entriesBetweenHashes the interval, in entries, at which members compare their states; 1 to
 *     1,048,576, and the same on all members
 * @param scrub the rate at which durable data is reread to detect corruption
 * @param files the settings for a state that is stored in files
 * @param build the build that this member runs; {@link Build#current()} except in simulations
 */
@RecordBuilder
@RecordBuilder.Options(buildMethodName = "create") // a component is named build
public record NodeSettings(
    long member,
    Configuration configuration,
    Settings consensus,
    NodeLimits limits,
    SnapshotLimits snapshots,
    long seed,
    int entriesBetweenHashes,
    ScrubLimits scrub,
    Files files,
    Build build)
    implements NodeSettingsBuilder.With {
  /** The default value of {@code entriesBetweenHashes}. */
  public static final int ENTRIES_BETWEEN_HASHES_DEFAULT = 1024;

  /**
   * The settings for a state machine with a {@link FileBackedState}.
   *
   * @param deleteAfterMillis how long a replaced file is kept after its last read, unless the disk
   *     is full; 0 to 600,000; the default is 10,000
   * @param snapshotDelayMillis the delay of a {@link FileBackedState.Need#EVENTUAL_SNAPSHOT}; 0 to
   *     600,000; the default is 10,000
   * @param slowReadMicros the duration of the applier's reads at which prefetching starts; 0
   *     (always prefetch) to 1,000,000; the default is 100
   * @param prefetchExecutor runs {@link StateMachine#prefetch}, in at most 8 tasks at a time; the
   *     default is null, which disables prefetching
   */
  public record Files(
      int deleteAfterMillis,
      int snapshotDelayMillis,
      int slowReadMicros,
      @Nullable Executor prefetchExecutor) {
    /** The default settings. */
    public static final Files DEFAULT =
        new Files(
            /* deleteAfterMillis= */ 10_000,
            /* snapshotDelayMillis= */ 10_000,
            /* slowReadMicros= */ 100,
            /* prefetchExecutor= */ null);

    /** Validates the settings. */
    public Files {
      Check.range("deleteAfterMillis", deleteAfterMillis, 0, 600_000);
      Check.range("snapshotDelayMillis", snapshotDelayMillis, 0, 600_000);
      Check.range("slowReadMicros", slowReadMicros, 0, 1_000_000);
    }

    /** Returns a copy that prefetches on the given executor. */
    public Files withPrefetch(Executor executor) {
      return new Files(deleteAfterMillis, snapshotDelayMillis, slowReadMicros, executor);
    }
  }

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if the configuration has voters and this member is not one of
   *     them, if the largest command does not fit in {@link NodeLimits.Queues#proposalBytesMax()},
   *     or if {@code entriesBetweenHashes} is out of range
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

  /** Returns settings with the default timeouts and limits. */
  public static NodeSettings of(long member, Configuration configuration, long seed) {
    return new NodeSettings(
        member,
        configuration,
        Settings.DEFAULT,
        NodeLimits.DEFAULT,
        SnapshotLimits.DEFAULT,
        seed,
        ENTRIES_BETWEEN_HASHES_DEFAULT,
        ScrubLimits.DEFAULT,
        Files.DEFAULT,
        Build.current());
  }
}
