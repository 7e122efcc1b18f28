package dev.balsa.server.cluster;

import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A URL at which a member listens or is reached, as etcd writes it.
 *
 * @param isTls whether the scheme is https
 * @param host a name or an address, without brackets
 * @param port 0 to 65,535
 */
public record MemberUrl(boolean isTls, String host, int port) {
  /** {@link java.net.URI} refuses underscores, which the names of containers often have. */
  private static final Pattern FORM =
      Pattern.compile("http(s?)://([\\w.-]{1,253}|\\[[\\w:.%]{2,64}]):(\\d{1,5})/?");

  /**
   * Reads {@code http://HOST:PORT} or {@code https://HOST:PORT}.
   *
   * @throws IllegalArgumentException if the text has another form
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

  /** As {@code host:port}, the form of a configuration. */
  public String address() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  /**
   * Looks the host up, which may block.
   *
   * @throws IllegalArgumentException if it has no address
   */
  public InetSocketAddress resolve() {
    InetSocketAddress address = new InetSocketAddress(host, port);
    if (address.isUnresolved()) {
      throw new IllegalArgumentException("the host of " + this + " has no address");
    }
    return address;
  }

  @Override
  public String toString() {
    return (isTls ? "https://" : "http://") + address();
  }
}
