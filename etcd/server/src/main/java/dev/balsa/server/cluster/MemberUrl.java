package dev.balsa.server.cluster;

import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A member's listen or advertise URL, in etcd's format.
 *
 * @param isTls whether the scheme is https
 * @param host a host name or IP address, without brackets
 * @param port 0 to 65,535
 */
public record MemberUrl(boolean isTls, String host, int port) {
  /**
   * Used instead of {@link java.net.URI}, which rejects the underscores that are common in
   * container names.
   */
  private static final Pattern FORM =
      Pattern.compile("http(s?)://([\\w.-]{1,253}|\\[[\\w:.%]{2,64}]):(\\d{1,5})/?");

  /**
   * Parses {@code http://HOST:PORT} or {@code https://HOST:PORT}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static MemberUrl parse(String text) {
    Matcher parts = FORM.matcher(text.strip());
    if (!parts.matches() || Integer.parseInt(parts.group(3)) > 65_535) {
      throw new IllegalArgumentException(
          "\"" + text + "\" must be http://HOST:PORT or https://HOST:PORT");
    }
    return new MemberUrl(
        !parts.group(1).isEmpty(),
        parts.group(2).replaceAll("[\\[\\]]", ""),
        Integer.parseInt(parts.group(3)));
  }

  /** Returns {@code host:port}, the format used in a Raft configuration. */
  public String address() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  /**
   * Resolves the host. May block.
   *
   * @throws IllegalArgumentException if the host cannot be resolved
   */
  public InetSocketAddress resolve() {
    InetSocketAddress address = new InetSocketAddress(host, port);
    if (address.isUnresolved()) {
      throw new IllegalArgumentException("cannot resolve the host of " + this);
    }
    return address;
  }

  @Override
  public String toString() {
    return (isTls ? "https://" : "http://") + address();
  }
}
