package dev.balsa.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.internal.settings.StoreMemory;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class RaftOptionsTest {
  @Test
  void storeStaysOnTheHeapAndFitsInIt() {
    MemberSettings settings = new RaftOptions().settings();
    assertThat(settings.memory().memoryBytes()).isEqualTo(StoreMemory.UNLIMITED);
    assertThat(settings.store().storeBytesMax()).isLessThan(Runtime.getRuntime().maxMemory() / 2);
  }

  @Test
  void optionsSetTimingAndSnapshots() {
    String line =
        "--election-timeout 9000 --heartbeat-interval 500 --snapshot-every 4KiB --snapshot-kept 10";
    MemberSettings settings =
        CommandLine.populateCommand(new RaftOptions(), line.split(" ", -1)).settings();
    assertThat(settings.consensus().electionTimeoutMillis()).isEqualTo(9000);
    assertThat(settings.consensus().heartbeatMillis()).isEqualTo(500);
    assertThat(settings.node().timeouts().requestTimeoutMillis()).isGreaterThan(2 * 9000);
    assertThat(settings.snapshots().everyBytes()).isEqualTo(4096);
    assertThat(settings.snapshots().keptBytes()).isEqualTo(10);
  }
}
