package dev.balsa.cli.client;

import dev.balsa.Member;
import dev.balsa.cli.output.Failure;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.ClientSettings;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.rpc.AuthenticateRequest;
import dev.balsa.server.ExitCode;
import dev.balsa.server.migration.SourceCluster;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that select the endpoints, timeout and credentials of a client command. */
@SuppressWarnings("NullAway.Init")
public final class EndpointOptions {
  private static final String VARIABLE = "BALSA_ENDPOINTS";
  private static final InetSocketAddress DEFAULT_SERVER =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 2379);
  private static final Duration CONNECT_TIMEOUT = ClientSettings.DEFAULT.connectTimeout();

  static final String NO_RESPONSE =
      "No member responds. Start one with 'balsa etcd' or 'balsa node --node 1', or "
          + "specify other addresses with --endpoints."
          + Failure.TLS_ADVICE;

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Client addresses or URLs, tried in order (default: BALSA_ENDPOINTS if set, the lab's "
              + "nodes if any are running, or 127.0.0.1:2379).")
  private List<String> named = List.of();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "Request timeout (default: 10, or 300 for a change of the members).")
  private @Nullable Double timeoutSeconds;

  @Mixin private ClientTlsArguments security = new ClientTlsArguments();

  @Option(
      names = "--user",
      paramLabel = "NAME:PASSWORD",
      description =
          "User to authenticate as (default: BALSA_USER). Use the environment variable to "
              + "keep the password out of the process list.")
  private @Nullable String user = System.getenv("BALSA_USER");

  /** Returns whether endpoints were specified on the command line. */
  public boolean areSpecified() {
    return !named.isEmpty();
  }

  /** Returns the addresses from the command line, the environment or the defaults. */
  public List<InetSocketAddress> addresses() {
    String variable = System.getenv(VARIABLE);
    if (named.isEmpty() && variable == null) {
      // A short --timeout must not send a command that is meant for the lab to another server.
      Duration wait = Collections.max(List.of(timeout(), ClientSettings.DEFAULT.requestTimeout()));
      return RunningLab.endpoints(settings(wait), wait).orElse(List.of(DEFAULT_SERVER));
    }
    return addresses(named.isEmpty() ? List.of(variable.split(",", -1)) : named, security);
  }

  /**
   * Parses addresses given as {@code HOST:PORT}, or as the URLs that etcd's tools use.
   *
   * @throws IllegalArgumentException if an address is invalid, or is an https URL and the client
   *     would connect without TLS
   */
  public static List<InetSocketAddress> addresses(List<String> texts, ClientTlsArguments security) {
    List<InetSocketAddress> addresses = new ArrayList<>();
    for (String text : texts) {
      if (text.strip().startsWith("https://") && !security.isEnabled()) {
        throw new IllegalArgumentException("the endpoint " + text.strip() + " requires --cacert");
      }
      Member address = Member.of(1, text.strip().replaceFirst("^https?://([^/]+)/?$", "$1"));
      addresses.add(new InetSocketAddress(address.host(), address.port()));
    }
    return addresses;
  }

  /**
   * Returns the endpoints as the source of a snapshot.
   *
   * @param progress receives a message for each failover
   */
  public SourceCluster source(Consumer<String> progress) {
    String login = user == null || user.isEmpty() ? null : user;
    return new SourceCluster(addresses(), security.tls(), login, timeout(), progress);
  }

  /** Returns a client for all endpoints, which is logged in if a user was specified. */
  public EtcdClient client() {
    return client(addresses());
  }

  /**
   * Returns a client for one endpoint. It logs in only when a request needs it, because a login
   * needs a quorum.
   */
  public EtcdClient memberClient(InetSocketAddress address) {
    return memberClient(address, timeout());
  }

  /** Like {@link #memberClient}, but detects an unresponsive member quickly. */
  public EtcdClient shortTimeoutClient(InetSocketAddress address) {
    return memberClient(address, Duration.ofSeconds(2));
  }

  private EtcdClient memberClient(InetSocketAddress address, Duration requestTimeout) {
    AuthenticateRequest login = login();
    // There is no other endpoint to try, and a first TLS handshake can take seconds.
    EtcdClient client =
        new EtcdClient(address, settings(requestTimeout).withConnectTimeout(timeout()));
    if (login != null) {
      client.setCredentials(() -> CompletableFuture.completedFuture(login));
    }
    return client;
  }

  private @Nullable AuthenticateRequest login() {
    if (user == null || user.isEmpty()) {
      return null;
    }
    if (!user.contains(":")) {
      throw new IllegalArgumentException(
          "invalid --user: missing password; expected NAME:PASSWORD");
    }
    String[] parts = user.split(":", 2);
    return AuthenticateRequest.newBuilder().setName(parts[0]).setPassword(parts[1]).build();
  }

  EtcdClient client(List<InetSocketAddress> addresses) {
    AuthenticateRequest login = login();
    EtcdClient client = new EtcdClient(addresses, settings(timeout()));
    if (login != null) {
      try {
        client.login(login.getName(), login.getPassword());
      } catch (ClientException failed) {
        client.close();
        throw failed;
      }
    }
    return client;
  }

  private ClientSettings settings(Duration timeout) {
    // An unreachable endpoint must leave time for the others.
    return ClientSettings.DEFAULT
        .withConnectTimeout(Collections.max(List.of(timeout.dividedBy(10), CONNECT_TIMEOUT)))
        .withRequestTimeout(timeout)
        .withTls(security.tls())
        .withExtensions();
  }

  Duration timeout() {
    return timeoutOr(Duration.ofSeconds(10));
  }

  Duration timeoutOr(Duration standard) {
    if (timeoutSeconds == null) {
      return standard;
    }
    if (!(timeoutSeconds >= 0.001 && timeoutSeconds <= 3600)) {
      throw new IllegalArgumentException(
          "--timeout is " + timeoutSeconds + "; it must be from 0.001 to 3600 seconds");
    }
    return Duration.ofMillis(Math.round(timeoutSeconds * 1000));
  }

  /**
   * Fails if the endpoints belong to different clusters, because a client that uses all of them
   * would write to each cluster.
   *
   * @param clusters the cluster ID of each endpoint, as 16 hexadecimal digits
   */
  public static void rejectDifferentClusters(Map<String, String> clusters) {
    Map<String, List<String>> endpoints = new LinkedHashMap<>();
    clusters.forEach((endpoint, cluster) -> {
      // A member that is waiting to join a cluster has no cluster ID yet.
      if (!cluster.matches("0*")) {
        endpoints.computeIfAbsent(cluster, _ -> new ArrayList<>()).add(endpoint);
      }
    });
    if (endpoints.size() > 1) {
      throw new Failure(
          ExitCode.FAILED,
          "The endpoints belong to different clusters: "
              + endpoints.entrySet().stream()
                  .map(each -> String.join(", ", each.getValue()) + " in cluster " + each.getKey())
                  .collect(Collectors.joining("; "))
              + ". List only the members of one cluster in --endpoints.");
    }
  }
}
