package dev.balsa.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests which connection is evicted, using a fake clock. */
class ConnectionsTest {
  private long nowNanos = Long.MAX_VALUE - 5;

  /** A channel with a given remote address. */
  private static final class From extends EmbeddedChannel {
    private final InetSocketAddress remote;

    From(String address) {
      this.remote = new InetSocketAddress(address, 5000);
    }

    @Override
    public SocketAddress remoteAddress() {
      return remote;
    }
  }

  private Connections.Admitted admit(Connections connections, From channel) {
    nowNanos++;
    return Objects.requireNonNull(connections.admit(channel));
  }

  @Test
  void evictsLongestIdleConnectionAtAddressLimit() {
    Connections connections = new Connections(100, 3, () -> nowNanos);
    From busy = new From("10.0.0.1");
    From again = new From("10.0.0.1");
    From idle = new From("10.0.0.1");
    From other = new From("10.0.0.2");
    admit(connections, other);
    admit(connections, busy).markBusy();
    Connections.Admitted asksAgain = admit(connections, again);
    admit(connections, idle);
    nowNanos++;
    asksAgain.markBusy();
    asksAgain.markIdle();
    admit(connections, new From("10.0.0.1"));
    assertThat(idle.isOpen()).isFalse();
    assertThat(connections.count()).isEqualTo(4);
    admit(connections, new From("10.0.0.1"));
    assertThat(again.isOpen()).isFalse();
    assertThat(busy.isOpen()).isTrue();
    assertThat(other.isOpen()).isTrue();
  }

  @Test
  void neverEvictsBusyConnection() {
    Connections connections = new Connections(100, 1, () -> nowNanos);
    From busy = new From("10.0.0.1");
    admit(connections, busy).markBusy();
    assertThat(connections.admit(new From("10.0.0.1"))).isNull();
    busy.close();
    assertThat(connections.count()).isZero();
    admit(connections, new From("10.0.0.1"));
  }

  @Test
  void evictsFromLargestAddressAtPortLimit() {
    Connections connections = new Connections(4, 3, () -> nowNanos);
    From lonely = new From("10.0.0.2");
    From first = new From("10.0.0.1");
    admit(connections, lonely);
    admit(connections, first);
    admit(connections, new From("10.0.0.1"));
    admit(connections, new From("10.0.0.1"));
    admit(connections, new From("10.0.0.3"));
    assertThat(first.isOpen()).isFalse();
    assertThat(lonely.isOpen()).isTrue();
    assertThat(connections.count()).isEqualTo(4);
    connections.closeAll();
    assertThat(lonely.isOpen()).isFalse();
    assertThat(connections.count()).isZero();
  }
}
