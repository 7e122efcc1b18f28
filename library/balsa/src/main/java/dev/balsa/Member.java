package dev.balsa;

import dev.balsa.log.directory.MemberId;
import dev.balsa.net.HostPort;
import java.util.List;

/**
 * The ID and peer address of a cluster member.
 *
 * @param id the member's ID, 1 to 2,147,483,647
 * @param host a host name or an IP address; an IPv6 address has no brackets
 * @param port the port for connections from other members, 1 to 65,535
 * @param alternates further addresses of a member that is on several networks, each as {@code
 *     host:port}; the other members dial them if the first address fails
 */
public record Member(long id, String host, int port, List<String> alternates) {
  /**
   * Validates the components.
   *
   * @throws IllegalArgumentException if the ID or a port is out of range, a host is blank, or an
   *     alternate address is malformed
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
    alternates =
        alternates.stream()
            .map(each -> new Member(id, HostPort.host(each), HostPort.port(each)).address())
            .toList();
  }

  /**
   * Creates a member that has one address.
   *
   * @param id the member's ID, 1 to 2,147,483,647
   * @param host a host name or an IP address; an IPv6 address has no brackets
   * @param port the port for connections from other members, 1 to 65,535
   * @throws IllegalArgumentException if the ID or the port is out of range, or the host is blank
   */
  public Member(long id, String host, int port) {
    this(id, host, port, List.of());
  }

  /**
   * Creates a member from an address.
   *
   * @param id the member's ID, 1 to 2,147,483,647
   * @param address {@code host:port} or {@code [IPv6 address]:port}, or several of these, separated
   *     by commas
   * @return the member
   * @throws IllegalArgumentException if the ID or the address is invalid
   */
  public static Member of(long id, String address) {
    List<String> all = List.of(address.split(",", -1));
    String first = all.getFirst();
    return new Member(id, HostPort.host(first), HostPort.port(first), all.subList(1, all.size()));
  }

  /**
   * {@return the address as {@code host:port}, with brackets around an IPv6 address} Any alternate
   * addresses follow, separated by commas.
   */
  public String address() {
    String first = HostPort.format(host, port);
    return alternates.isEmpty() ? first : first + "," + String.join(",", alternates);
  }
}
