package dev.balsa.node.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Configuration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfiguredPeersTest {
  private final ConfiguredPeers peers = new ConfiguredPeers(1);

  @Test
  void includesOnlyPeersConfiguredWithThisMember() {
    assertThat(peers.include(2)).isFalse();
    peers.configured(0, new Configuration(List.of(1L, 2L)));
    assertThat(peers.include(2)).isTrue();
    assertThat(peers.include(3)).isFalse();
    peers.configured(0, new Configuration(List.of(1L, 3L)));
    assertThat(peers.include(2)).isFalse();
    peers.configured(0, new Configuration(List.of(2L, 3L)));
    assertThat(peers.include(3)).as("the configuration excludes this member").isFalse();
  }

  @Test
  void includesStagingVotersAndLearners() {
    peers.configured(
        0, new Configuration(List.of(4L), List.of(), List.of(3L), List.of(1L, 2L, 4L), List.of()));
    assertThat(peers.include(2)).isTrue();
    assertThat(peers.include(3)).isTrue();
    peers.configured(0, Configuration.NONE);
    assertThat(peers.include(2)).isFalse();
  }

  @Test
  void includesPeersOfAllServedGroups() {
    peers.configured(7, new Configuration(List.of(1L, 2L)));
    peers.configured(8, new Configuration(List.of(1L, 3L)));
    assertThat(peers.include(2)).isTrue();
    peers.configured(7, Configuration.NONE);
    assertThat(peers.include(2)).isFalse();
    assertThat(peers.include(3)).isTrue();
  }

  @Test
  void returnsOwnAddressFromSharedConfiguration() {
    Configuration.Address own = new Configuration.Address(1, "a:1");
    Configuration.Address other = new Configuration.Address(2, "b:2");
    peers.configured(
        7,
        new Configuration(List.of(1L, 2L), List.of(), List.of(), List.of(), List.of(own, other)));
    peers.configured(8, new Configuration(List.of(1L, 3L)));
    assertThat(peers.address(2)).isEqualTo("a:1");
    assertThat(peers.address(3)).as("the configuration has no address").isEmpty();
    assertThat(peers.address(4)).as("the peer is not configured").isEmpty();
  }
}
