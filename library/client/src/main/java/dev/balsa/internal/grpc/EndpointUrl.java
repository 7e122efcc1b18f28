package dev.balsa.internal.grpc;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The client address of a member.
 *
 * @param scheme {@code http}, {@code https} or empty
 * @param address unresolved, so that every connection resolves it again
 */
record EndpointUrl(String scheme, InetSocketAddress address) {
  private static final Pattern URL =
      Pattern.compile("(?:(https?)://)?(?:\\[([0-9A-Fa-f:.]+)]|([\\w.-]+)):(\\d{1,5})/?");

  /** Returns null if the text is malformed. */
  static @Nullable EndpointUrl parse(String text) {
    Matcher url = URL.matcher(text.strip());
    if (!url.matches()) {
      return null;
    }
    int port = Integer.parseInt(url.group(4));
    String host = url.group(2) == null ? url.group(3) : url.group(2);
    boolean hasStrayBrackets = url.group(2) != null && !host.contains(":");
    if (port < 1 || port > 65_535 || hasStrayBrackets || !isHost(host)) {
      return null;
    }
    return new EndpointUrl(
        url.group(1) == null ? "" : url.group(1), InetSocketAddress.createUnresolved(host, port));
  }

  /** Applies gRPC's check, but allows underscores, which container names often have. */
  private static boolean isHost(String host) {
    try {
      return new URI(null, host.replace('_', 'x'), null, null).getHost() != null;
    } catch (URISyntaxException malformed) {
      return false;
    }
  }

  /** Returns whether the scheme allows a connection with or without TLS. */
  boolean allows(boolean tls) {
    return !scheme.equals(tls ? "http" : "https");
  }
}
