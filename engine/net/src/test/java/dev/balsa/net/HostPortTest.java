package dev.balsa.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class HostPortTest {
  @Test
  void formatsAnAddressAsUsersWriteIt() throws UnknownHostException {
    InetAddress named = InetAddress.getByAddress("db", new byte[] {10, 0, 0, 1});
    assertThat(HostPort.format(new InetSocketAddress(named, 2380))).isEqualTo("db:2380");
    assertThat(HostPort.format(new InetSocketAddress("10.0.0.1", 2380))).isEqualTo("10.0.0.1:2380");
    String ipv6 = HostPort.format(InetSocketAddress.createUnresolved("::1", 2380));
    assertThat(ipv6).isEqualTo("[::1]:2380");
    assertThat(HostPort.host(ipv6)).isEqualTo("::1");
  }
}
