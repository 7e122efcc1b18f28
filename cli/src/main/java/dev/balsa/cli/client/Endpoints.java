package dev.balsa.cli.client;

import dev.balsa.Member;
import dev.balsa.cli.output.Failure;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.ClientSettings;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.lab.LabNodeArguments;
import dev.balsa.lab.mirror.FolderSettings;
import dev.balsa.lab.mirror.Layout;
import dev.balsa.server.process.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Which client ports a command asks, and how long it waits. */
@SuppressWarnings("NullAway.Init")
public final class Endpoints {
  private static final String VARIABLE = "BALSA_ENDPOINTS";
  private static final InetSocketAddress DEFAULT_SERVER =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 2379);
  private static final Duration CONNECT_TIMEOUT = ClientSettings.DEFAULT.connectTimeout();

  static final String NO_RESPONSE =
      "No member responds. Start one with 'balsa etcd' or 'balsa node --node 1', or name others"
          + " with --endpoints.";

  /** Held here because the JDK forgets the level of an unreferenced logger. */
  private static final Logger CHANNEL_LOG = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

  static {
    // gRPC logs a stack trace for an unknown host, which the command reports itself.
    CHANNEL_LOG.setLevel(Level.SEVERE);
  }

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Client addresses, tried in order (default: BALSA_ENDPOINTS, else the lab's nodes if one"
              + " is running, else 127.0.0.1:2379).")
  private List<String> named = List.of();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for an answer (default: ${DEFAULT-VALUE}).")
  private double timeoutSeconds = 10;

  @Mixin private ClientTlsArguments security = new ClientTlsArguments();

  @Option(
      names = "--user",
      paramLabel = "NAME:PASSWORD",
      defaultValue = "${env:BALSA_USER}",
      description = "Log in as this user (default: BALSA_USER, which other processes cannot see).")
  private @Nullable String user;

  /** Whether any were named on the command line. */
  public boolean areNamed() {
    return !named.isEmpty();
  }

  /** The addresses. */
  public List<InetSocketAddress> addresses() {
    String variable = System.getenv(VARIABLE);
    if (named.isEmpty() && variable == null) {
      Path folder = LabNodeArguments.chosenFolder(null);
      Layout lab = FolderSettings.read(folder).layout(folder);
      List<InetSocketAddress> nodes = lab.nodes().stream().map(lab::client).toList();
      return isListening(DEFAULT_SERVER) && nodes.stream().noneMatch(Endpoints::isListening)
          ? List.of(DEFAULT_SERVER)
          : nodes;
    }
    return addresses(named.isEmpty() ? List.of(variable.split(",", -1)) : named);
  }

  /** Reads addresses as {@code HOST:PORT} or as URLs. */
  public static List<InetSocketAddress> addresses(List<String> texts) {
    List<InetSocketAddress> addresses = new ArrayList<>();
    for (String text : texts) {
      // Other programs want the whole URL here, and people copy it.
      Member address = Member.of(1, text.strip().replaceFirst("^http://([^/]+)/?$", "$1"));
      addresses.add(new InetSocketAddress(address.host(), address.port()));
    }
    return addresses;
  }

  private static boolean isListening(InetSocketAddress address) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(address, (int) CONNECT_TIMEOUT.toMillis());
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** A client of them. */
  EtcdClient client() {
    return client(addresses());
  }

  /**
   * A client of one of them with a short timeout, so that a view of the cluster soon shows the
   * members that hang.
   */
  public EtcdClient impatientClient(InetSocketAddress address) {
    return new EtcdClient(address, settings(Duration.ofSeconds(2)));
  }

  /** A client of some of them. */
  EtcdClient client(List<InetSocketAddress> addresses) {
    if (user != null && !user.isEmpty() && !user.contains(":")) {
      throw new IllegalArgumentException("--user has no password; write NAME:PASSWORD");
    }
    EtcdClient client = new EtcdClient(addresses, settings(timeout()));
    if (user != null && !user.isEmpty()) {
      String[] parts = user.split(":", 2);
      try {
        client.login(parts[0], parts[1]);
      } catch (ClientException failed) {
        client.close();
        throw failed;
      }
    }
    return client;
  }

  private ClientSettings settings(Duration timeout) {
    return ClientSettings.DEFAULT
        .withRequestTimeout(timeout)
        .withTls(security.tls())
        .withExtensions();
  }

  Duration timeout() {
    if (!(timeoutSeconds >= 0.001 && timeoutSeconds <= 3600)) {
      throw new IllegalArgumentException(
          "--timeout is " + timeoutSeconds + "; it must be from 0.001 to 3600 seconds");
    }
    return Duration.ofMillis(Math.round(timeoutSeconds * 1000));
  }

  /**
   * Says so if some endpoints belong to one cluster and some to another: clients that use all of
   * them would write to both.
   *
   * @param clusters the cluster ids by endpoint, in 16 hexadecimal digits
   */
  public static void refuseDifferentClusters(Map<String, String> clusters) {
    Map<String, List<String>> endpoints = new LinkedHashMap<>();
    clusters.forEach((endpoint, cluster) -> {
      // Without an id a member waits to be let into a cluster.
      if (!cluster.matches("0*")) {
        endpoints.computeIfAbsent(cluster, _ -> new ArrayList<>()).add(endpoint);
      }
    });
    if (endpoints.size() > 1) {
      throw new Failure(
          ExitCode.FAILED,
          "These endpoints belong to different clusters, and clients that use them all write to"
              + " each: "
              + endpoints.entrySet().stream()
                  .map(each -> String.join(", ", each.getValue()) + " to " + each.getKey())
                  .collect(Collectors.joining("; "))
              + ". Keep one cluster, and name only its members with --endpoints.");
    }
  }

  /** As one writes it. */
  public static String text(InetSocketAddress address) {
    String host = address.getHostString();
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
  }
}
