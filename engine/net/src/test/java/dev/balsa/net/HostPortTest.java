package dev.balsa.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(strings = {"fe80::1%eth0", "::ffff:10.0.0.1", "64:ff9b::10.0.0.1"})
  void bracketsEveryNotationOfIpv6Once(String host) {
    assertThat(HostPort.format(host, 1)).isEqualTo("[" + host + "]:1");
    assertThat(HostPort.format("[" + host + "]", 1)).isEqualTo("[" + host + "]:1");
  }
}
