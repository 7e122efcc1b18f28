package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Configuration;
import dev.balsa.core.Settings;
import dev.balsa.node.NodeLimits.Queues;
import dev.balsa.node.NodeLimits.Timeouts;
import dev.balsa.node.agents.Quota;
import java.util.List;
import org.junit.jupiter.api.Test;

class LimitsTest {
  private static final NodeLimits DEFAULT = NodeLimits.DEFAULT;
  private static final Configuration ALONE = new Configuration(List.of(1L));

  @Test
  void defaultsMatchDocumentation() {
    assertThat(DEFAULT)
        .isEqualTo(
            new NodeLimits(
                new Queues(64 << 20, 100_000, 16_384, 64 << 20),
                1 << 20,
                new Timeouts(5_000, 60_000, 50, 5_000, 2_000)));
  }

  @Test
  void errorsIncludeNameValueAndRange() {
    assertThatThrownBy(() -> new Queues(65_535, 1, 16, 1 << 20))
        .hasMessage("proposalBytesMax is 65535; it must be from 65536 to 17179869184");
    assertThatThrownBy(() -> new Queues(1 << 20, 0, 16, 1 << 20))
        .hasMessage("readsMax is 0; it must be from 1 to 10000000");
    assertThatThrownBy(() -> new Queues(1 << 20, 1, 15, 1 << 20))
        .hasMessage("peerMessagesMax is 15; it must be from 16 to 1000000");
    assertThatThrownBy(() -> new Queues(1 << 20, 1, 16, 1000))
        .hasMessage("peerBytesMax is 1000; it must be from 1048576 to 17179869184");
    assertThatThrownBy(() -> DEFAULT.withTimeouts(9, 10))
        .hasMessage("requestTimeoutMillis is 9; it must be from 10 to 3600000");
    assertThatThrownBy(() -> DEFAULT.withTimeouts(10, 600_001))
        .hasMessage("closeTimeoutMillis is 600001; it must be from 10 to 600000");
    assertThatThrownBy(() -> new NodeLimits(DEFAULT.queues(), 1023, DEFAULT.timeouts()))
        .hasMessage("applyBytesMax is 1023; it must be from 1024 to 1073741824");
    assertThatThrownBy(() -> new Timeouts(10, 10, 0, 10, 0))
        .hasMessage("retryMillis is 0; it must be from 1 to 10000");
    assertThatThrownBy(() -> DEFAULT.withTransferTimeout(600_001))
        .hasMessage("transferTimeoutMillis is 600001; it must be from 0 to 600000");
  }

  @Test
  void changingOneLimitKeepsOthers() {
    NodeLimits changed =
        new NodeLimits(
            DEFAULT.queues(), DEFAULT.applyBytesMax(), new Timeouts(10, 60_000, 50, 20, 0));
    assertThat(DEFAULT.withTransferTimeout(0).withTimeouts(10, 20)).isEqualTo(changed);
    assertThat(DEFAULT.withTimeouts(10, 20).withTransferTimeout(0)).isEqualTo(changed);
  }

  @Test
  void memberMustBeVoter() {
    Configuration configuration = new Configuration(List.of(1L, 2L, 3L));
    assertThatThrownBy(() -> NodeSettings.of(4, configuration, 7))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("member 4 is not among the voters [1, 2, 3]");
  }

  private static NodeSettings comparing(int entriesBetweenHashes) {
    return NodeSettings.of(1, ALONE, 7)
        .withLimits(DEFAULT)
        .withEntriesBetweenHashes(entriesBetweenHashes);
  }

  @Test
  void validatesEntriesBetweenHashes() {
    assertThat(NodeSettings.of(1, ALONE, 7).entriesBetweenHashes()).isEqualTo(1024);
    assertThat(comparing(1 << 20).entriesBetweenHashes()).isEqualTo(1 << 20);
    for (int wrong : new int[] {0, (1 << 20) + 1}) {
      assertThatThrownBy(() -> comparing(wrong))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageStartingWith("entriesBetweenHashes is " + wrong + "; it must be from 1 to");
    }
  }

  private static NodeLimits proposing(long proposalBytesMax) {
    Queues queues = new Queues(proposalBytesMax, 1, 16, 1 << 20);
    return new NodeLimits(queues, DEFAULT.applyBytesMax(), DEFAULT.timeouts());
  }

  @Test
  void largestCommandMustFit() {
    NodeSettings settings = NodeSettings.of(1, ALONE, 7);
    long needed = Settings.DEFAULT.commandBytesMax() + 128L;
    assertThat(settings.withLimits(proposing(needed)).limits().queues().proposalBytesMax())
        .isEqualTo(needed);
    assertThatThrownBy(() -> settings.withLimits(proposing(needed - 1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("it must exceed commandBytesMax, 1572864, by 128");
  }

  @Test
  void acquiresAndReleasesQuota() {
    Quota quota = new Quota(10);
    assertThat(quota.tryAcquire(7)).isTrue();
    assertThat(quota.tryAcquire(4)).isFalse();
    assertThat(quota.tryAcquire(3)).isTrue();
    assertThat(quota.used()).isEqualTo(10);
    assertThat(quota.release(7)).isEqualTo(3);
    assertThat(quota.tryAcquire(7)).isTrue();
    assertThat(quota.release(10)).isZero();
  }
}
