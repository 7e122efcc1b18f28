package dev.balsa.net;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Locale;

/** Parses and formats addresses of the form {@code host:port} or {@code [IPv6 address]:port}. */
public final class HostPort {
  private HostPort() {}

  /** Returns an address in this form, with the host name if it has one. No name is looked up. */
  public static String format(SocketAddress address) {
    return address instanceof InetSocketAddress inet
        ? format(inet.getHostString(), inet.getPort())
        : address.toString();
  }

  /** Returns the address of a host, which may be an IPv6 address without brackets. */
  public static String format(String host, int port) {
    // Netty's NetUtil omits the brackets of some valid addresses, such as 64:ff9b::10.0.0.1.
    return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
  }

  /** Returns the host of an address, without brackets. */
  public static String host(String address) {
    String host = address.substring(0, colon(address));
    if (host.startsWith("[") && host.endsWith("]")) {
      return host.substring(1, host.length() - 1);
    }
    if (host.isEmpty() || host.indexOf(':') >= 0) {
      throw bad(address);
    }
    return host;
  }

  /** Returns the port of an address. Its range is not checked. */
  public static int port(String address) {
    try {
      return Integer.parseInt(address.substring(colon(address) + 1));
    } catch (NumberFormatException e) {
      throw bad(address);
    }
  }

  /**
   * Returns a text for comparing addresses, which depends neither on case nor on the notation of an
   * IPv6 address. Host names are not resolved.
   */
  public static String normalize(String address) {
    String lowercase = address.toLowerCase(Locale.ROOT);
    int end = address.indexOf("]:") + 1;
    if (!address.startsWith("[") || end == 0) {
      return lowercase;
    }
    try {
      return InetAddress.getByName(address.substring(0, end)).getHostAddress()
          + address.substring(end);
    } catch (UnknownHostException malformed) {
      return lowercase;
    }
  }

  private static int colon(String address) {
    int colon = address.lastIndexOf(':');
    if (colon < 0) {
      throw bad(address);
    }
    return colon;
  }

  private static IllegalArgumentException bad(String address) {
    return new IllegalArgumentException(
        "\""
            + address
            + "\" is not a valid address; expected host:port, such as 127.0.0.1:8000 or "
            + "[::1]:8000");
  }
}
