package dev.balsa.cli.member;

import dev.balsa.Member;
import dev.balsa.server.config.ServiceSettings;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;

/** The client port of a member, and the clients that may use it. The names are etcd's. */
final class ClientPortArguments {
  private static final String PLAIN = "http://";

  @Option(
      names = "--host-whitelist",
      split = ",",
      paramLabel = "NAME",
      description =
          "Host names under which clients may ask, besides localhost and addresses; * for any. A"
              + " port that listens to this machine only, without TLS, answers to no others, since"
              + " a web page could use them.")
  private Set<String> hosts = Set.of();

  @Option(
      names = "--listen-metrics-urls",
      split = ",",
      paramLabel = "http://HOST:PORT",
      description =
          "Where to answer /livez, /readyz, /health and /metrics, too, without a certificate"
              + " (default: nowhere).")
  private List<String> metrics = List.of();

  @Option(
      names = "--enable-events",
      description = "Serve /events, which shows log entries, to this machine; for 'balsa page'.")
  private boolean events;

  ServiceSettings.Events events() {
    return events ? ServiceSettings.Events.ENABLED : ServiceSettings.Events.DISABLED;
  }

  Set<String> hosts() {
    return hosts;
  }

  /**
   * Where health checks and metrics have a port of their own.
   *
   * @throws IllegalArgumentException if one is not {@code http://HOST:PORT}
   */
  List<InetSocketAddress> metrics() {
    List<InetSocketAddress> addresses = new ArrayList<>();
    for (String url : metrics) {
      if (!url.startsWith(PLAIN)) {
        throw new IllegalArgumentException(
            "--listen-metrics-urls is " + url + "; it must be http://HOST:PORT");
      }
      String address = url.substring(PLAIN.length());
      Member parts =
          Member.of(
              1, address.endsWith("/") ? address.substring(0, address.length() - 1) : address);
      addresses.add(new InetSocketAddress(parts.host(), parts.port()));
    }
    return addresses;
  }
}
