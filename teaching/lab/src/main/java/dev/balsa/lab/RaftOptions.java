package dev.balsa.lab;

import dev.balsa.core.Check;
import dev.balsa.core.Settings;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.internal.settings.StoreMemory;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.SnapshotLimits;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options for the timing and the snapshots of a lab node. The defaults are the library's. */
final class RaftOptions {
  @Option(
      names = "--election-timeout",
      paramLabel = "MILLIS",
      description = "Minimum time without a leader before an election (default: ${DEFAULT-VALUE}).")
  int electionMillis = Settings.DEFAULT.electionTimeoutMillis();

  @Option(
      names = "--heartbeat-interval",
      paramLabel = "MILLIS",
      description = "Time between heartbeats (default: ${DEFAULT-VALUE}).")
  int heartbeatMillis = Settings.DEFAULT.heartbeatMillis();

  @Option(
      names = "--snapshot-every",
      paramLabel = "BYTES",
      converter = SizeConverter.class,
      description = "Take a snapshot after this many bytes of commands (default: 64MiB).")
  long snapshotEveryBytes = SnapshotLimits.DEFAULT.everyBytes();

  @Option(
      names = "--snapshot-kept",
      paramLabel = "BYTES",
      converter = SizeConverter.class,
      description = "Amount of log to retain after a snapshot (default: 16MiB).")
  long snapshotKeptBytes = SnapshotLimits.DEFAULT.keptBytes();

  /** Parses a size such as 4096 or 4KiB. */
  static final class SizeConverter implements ITypeConverter<Long> {
    private static final List<String> UNITS = List.of("", "kib", "mib", "gib");
    private static final Pattern SIZE = Pattern.compile("(\\d{1,9})(|[kmg]ib)");

    @Override
    public Long convert(String text) {
      Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
      if (!size.matches()) {
        throw new TypeConversionException("'" + text + "' is not a size such as 4096 or 4KiB");
      }
      return Long.parseLong(size.group(1)) << (10 * UNITS.indexOf(size.group(2)));
    }
  }

  /**
   * Returns the settings of a lab node.
   *
   * @throws IllegalArgumentException if an option is out of range
   */
  MemberSettings settings() {
    Check.range("--election-timeout", electionMillis, 10, 50_000);
    Check.range("--heartbeat-interval", heartbeatMillis, 1, electionMillis / 3);
    MemberSettings base = MemberSettings.DEFAULT;
    NodeLimits.Timeouts timeouts = base.node().timeouts();
    // A request must outlast an election.
    int requestMillis = Math.max(timeouts.requestTimeoutMillis(), 3 * electionMillis);
    // The heap holds the store, twice during a snapshot, and also its mirrors.
    long quotaBytes = Math.min(base.store().storeBytesMax(), Runtime.getRuntime().maxMemory() / 4);
    return base.withSnapshots(base.snapshots().withLog(snapshotEveryBytes, snapshotKeptBytes))
        .withStore(base.store().withStoreBytesMax(quotaBytes))
        // As in Figure 2, a node applies only the entries in its own log on disk, and a
        // later message carries the commit index.
        .withConsensus(
            base.consensus()
                .withTimes(electionMillis, heartbeatMillis)
                .withUnsyncedBytes(0)
                .withPromptCommits(0))
        // Stopping a lab node simulates a crash, so disable leadership transfer.
        .withNode(
            base.node()
                .withTimeouts(requestMillis, timeouts.closeTimeoutMillis())
                .withTransferTimeout(0))
        // The mirrors read the whole store from the stream of a snapshot.
        .withMemory(base.memory().withMemoryBytes(StoreMemory.UNLIMITED));
  }
}
