package dev.balsa.log.segments;

import static dev.balsa.log.segments.SnapshotsTest.SETTINGS;
import static dev.balsa.log.segments.SnapshotsTest.content;
import static dev.balsa.log.segments.SnapshotsTest.log;
import static dev.balsa.log.segments.SnapshotsTest.meta;
import static dev.balsa.log.segments.SnapshotsTest.take;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Configuration;
import dev.balsa.core.ConfigurationAt;
import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.log.faults.MemoryDisk;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which configurations are recovered from the log (§6). */
class LogConfigurationsTest {
  private static final Configuration LATER = new Configuration(List.of(1L, 2L, 3L));

  private final MemoryDisk disk = new MemoryDisk();

  private List<ConfigurationAt> found(long snapshotTerm, LogId start) throws IOException {
    try (SegmentedLog log = log(disk, SETTINGS, 5)) {
      log.append(null, List.of(Entry.of(6, 1, LATER)));
      log.sync();
      take(log, meta(4, snapshotTerm), content(4, 100));
      log.append(new HardState(2, 0), start, List.of());
      log.sync();
    }
    try (SegmentedLog log = SegmentedLog.open(disk, SETTINGS)) {
      return log.recovered().configurations();
    }
  }

  @Test
  void keepsConfigurationAfterLogStart() throws IOException {
    assertThat(found(1, new LogId(4, 1))).containsExactly(new ConfigurationAt(6, LATER));
  }

  /** The snapshot conflicts with the log, so the tail containing the configuration is discarded. */
  @Test
  void conflictingSnapshotDiscardsLaterConfigurations() throws IOException {
    assertThat(found(2, new LogId(4, 2))).isEmpty();
  }
}
