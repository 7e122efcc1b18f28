package dev.balsa.server.transport;

import dev.balsa.net.Security;
import dev.balsa.server.error.ApiError;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Under which names a port may be asked.
 *
 * @param names in lower case, besides {@code localhost} and addresses
 * @param any whether every name will do
 */
public record AllowedHosts(Set<String> names, boolean any) {
  /*
   * A web page can give its own name the address of this machine, and then asks this port with its
   * visitor's browser (DNS rebinding). Browser and page agree on the name, so Host and Origin are
   * alike; only the name itself shows that it is none of this member's. With TLS the browser
   * notices, since the certificate does not have that name.
   */

  private static final String ANY = "*";

  public AllowedHosts {
    names = names.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
  }

  /** The names of a port that listens there, with those that were configured. */
  public static AllowedHosts of(
      InetSocketAddress listening, Security security, Set<String> configured) {
    boolean guarded = !configured.isEmpty() || listening.getAddress().isLoopbackAddress();
    return new AllowedHosts(
        configured, configured.contains(ANY) || security instanceof Security.Tls || !guarded);
  }

  /** A page of another site must not reach a member through its visitor's browser. */
  static boolean isOwn(String origin, @Nullable String host) {
    return host != null && (origin.equals("http://" + host) || origin.equals("https://" + host));
  }

  /** Why a request is refused, or null if it is not. */
  @Nullable ApiError refusal(HttpRequest request) {
    return refusal(
        request.headers().getAll(HttpHeaderNames.HOST),
        request.protocolVersion().equals(HttpVersion.HTTP_1_1));
  }

  /**
   * Why a request is refused, or null if it is not.
   *
   * @param headers every {@code Host} header of the request
   * @param required whether there must be one, as there must since HTTP/1.1
   */
  @Nullable ApiError refusal(List<String> headers, boolean required) {
    if (headers.size() > 1 || (headers.isEmpty() && required)) {
      return ApiError.of(
          ApiError.INVALID_ARGUMENT,
          "balsa: the request has " + headers.size() + " Host headers; it must have one");
    }
    if (any || headers.isEmpty() || isAllowed(name(headers.getFirst()))) {
      return null;
    }
    return ApiError.of(
            ApiError.PERMISSION_DENIED,
            "balsa: this port is not asked under the name "
                + name(headers.getFirst())
                + "; use localhost or an address, or allow the name with --host-whitelist")
        .with(HttpResponseStatus.MISDIRECTED_REQUEST);
  }

  private boolean isAllowed(String name) {
    return name.equals("localhost")
        || names.contains(name)
        || NetUtil.isValidIpV4Address(name)
        || (name.startsWith("[")
            && name.endsWith("]")
            && NetUtil.isValidIpV6Address(name.substring(1, name.length() - 1)));
  }

  /** A Host header without its port. */
  private static String name(String header) {
    int colon = header.lastIndexOf(':');
    boolean hasPort = colon > header.lastIndexOf(']');
    return (hasPort ? header.substring(0, colon) : header).toLowerCase(Locale.ROOT);
  }
}
