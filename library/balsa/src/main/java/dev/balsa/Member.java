package dev.balsa;

import dev.balsa.log.directory.MemberId;
import dev.balsa.net.HostPort;

/**
 * The ID and peer address of a cluster member.
 *
 * @param id the member's ID, 1 to 2,147,483,647
 * @param host a host name or an IP address; an IPv6 address has no brackets
 * @param port the port for connections from other members, 1 to 65,535
 */
public record Member(long id, String host, int port) {
  /**
   * Validates the components.
   *
   * @throws IllegalArgumentException if the ID or the port is out of range, or the host is blank
   */
  public Member {
    MemberId.checkNumber(id);
    if (host.isBlank()) {
      throw new IllegalArgumentException("member " + id + " has no host");
    }
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException(
          "member " + id + " has port " + port + "; it must be from 1 to 65535");
    }
  }

  /**
   * Creates a member from an address.
   *
   * @param id the member's ID, 1 to 2,147,483,647
   * @param address {@code host:port} or {@code [IPv6 address]:port}
   * @return the member
   * @throws IllegalArgumentException if the ID or the address is invalid
   */
  public static Member of(long id, String address) {
    return new Member(id, HostPort.host(address), HostPort.port(address));
  }

  /** {@return the address as {@code host:port}, with brackets around an IPv6 address} */
  public String address() {
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }
}
