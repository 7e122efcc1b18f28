package dev.balsa.simulator.plan;

import dev.balsa.core.Configuration;
import dev.balsa.core.Settings;
import dev.balsa.log.LogSettings;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.SnapshotLimits;
import java.util.Map;
import java.util.stream.LongStream;

/** Plans for small clusters without randomly injected faults. */
public final class CalmPlan {
  /** The maximum command size in {@link #of}. */
  public static final int COMMAND_BYTES_MAX = 2048;

  private static final int ELECTION_MILLIS = 150;
  private static final int SMALL_SEGMENT_BYTES = 2 << 20;
  private static final long MILLI = 1_000_000;

  /** A reliable network. */
  public static final Plan.Network CALM = Plan.Network.reliable(MILLI);

  /** A network that duplicates, delays, reorders and drops messages. */
  public static final Plan.Network NOISY =
      new Plan.Network(5 * MILLI, 0.2, 300 * MILLI, 0.05, 0.5, false, true, 0);

  private CalmPlan() {}

  public static Plan of(
      long seed,
      int members,
      Plan.Network network,
      int segmentBytes,
      SnapshotLimits snapshots,
      LeadershipPlan leadership) {
    return of(
        seed,
        members,
        new Settings(ELECTION_MILLIS, 30, COMMAND_BYTES_MAX, 4096, 16_384, 65_536, 8192, 1000),
        new NodeLimits(
            new NodeLimits.Queues(1 << 20, 1000, 4096, 1 << 20),
            16_384,
            new NodeLimits.Timeouts(2000, 20_000, 50, 1000, 2000)),
        snapshots,
        LogSettings.DEFAULT
            .withSizes(segmentBytes, COMMAND_BYTES_MAX)
            .withMemory(8192, 4096)
            .withSnapshotChunkBytes(1024),
        network,
        leadership);
  }

  /**
   * Returns a plan with the default settings, except for smaller files, because a simulated disk
   * keeps them in memory.
   */
  public static Plan withDefaults(long seed, int members) {
    return of(
        seed,
        members,
        Settings.DEFAULT,
        NodeLimits.DEFAULT,
        SnapshotLimits.DEFAULT,
        LogSettings.DEFAULT.withSizes(SMALL_SEGMENT_BYTES, Settings.DEFAULT.commandBytesMax()),
        CALM,
        LeadershipPlan.PLAIN);
  }

  /**
   * Returns a plan with the default settings, except for a 16 KiB command limit, small buffers and
   * a snapshot every 4 KiB, so that even short runs use snapshots.
   */
  public static Plan withSnapshots(long seed, int members) {
    int commandBytesMax = 16 << 10;
    Settings shipped = Settings.DEFAULT;
    return of(
        seed,
        members,
        new Settings(
            shipped.electionTimeoutMillis(),
            shipped.heartbeatMillis(),
            commandBytesMax,
            32 << 10,
            128 << 10,
            512 << 10,
            32 << 10,
            shipped.readsMax()),
        NodeLimits.DEFAULT,
        new SnapshotLimits(
            4 << 10, 0, 64 << 10, SnapshotLimits.DEFAULT.space(), SnapshotLimits.DEFAULT.sending()),
        LogSettings.DEFAULT.withSizes(
            LogSettings.segmentBytesMin(commandBytesMax), commandBytesMax),
        CALM,
        LeadershipPlan.PLAIN);
  }

  private static Plan of(
      long seed,
      int members,
      Settings consensus,
      NodeLimits limits,
      SnapshotLimits snapshots,
      LogSettings log,
      Plan.Network network,
      LeadershipPlan leadership) {
    return new Plan(
        seed,
        new Configuration(LongStream.rangeClosed(1, members).boxed().toList()),
        consensus,
        limits,
        snapshots,
        log,
        network,
        new Plan.Disk(MILLI / 2, 0, 0),
        new Plan.Workload(0, 1, 1, 0, 0, 0, 1, Plan.Port.IDLE),
        Map.of(Fault.FLIPPED_BITS, Long.MAX_VALUE),
        leadership,
        MembershipPlan.NONE,
        0,
        MILLI / 10,
        0);
  }
}
