package dev.balsa.net.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.UnknownHostException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class UncachedHostsTest {
  private static final long SECOND = 1_000_000_000;

  @Test
  void spellingDoesNotRecurWhileTheJvmCachesIt() {
    assertThat(
            LongStream.range(-8, 8).mapToObj(i -> UncachedHosts.spelling("Etcd-0", 2 * i * SECOND)))
        .doesNotHaveDuplicates()
        .allMatch("etcd-0"::equalsIgnoreCase);
  }

  @Test
  void addressKeepsTheGivenName() throws UnknownHostException {
    assertThat(UncachedHosts.address("LocalHost").getHostName()).isEqualTo("LocalHost");
    assertThat(UncachedHosts.spelling("fe80::1%eth0", 6 * SECOND)).isEqualTo("fe80::1%eth0");
  }
}
