package dev.balsa.internal.grpc;

import static java.util.Objects.requireNonNull;

import dev.balsa.Balsa;
import dev.balsa.ClientBuilder;
import dev.balsa.Credentials;
import dev.balsa.etcd.client.ClientSettings;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.BalsaStartException.Kind;
import dev.balsa.internal.remote.RemoteBalsa;
import dev.balsa.net.tls.CertificateFilesException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The {@link ClientBuilder} that {@link Balsa#client} finds through the service loader. */
public final class GrpcClientBuilder implements ClientBuilder {
  @FunctionalInterface
  private interface Tls {
    Supplier<SSLContext> load() throws CertificateFilesException;
  }

  private List<EndpointUrl> endpoints = List.of();
  private @Nullable Tls tls;
  private @Nullable Supplier<Credentials> credentials;
  private @Nullable String namespace;
  private Duration requestTimeout = Duration.ofSeconds(10);
  private Duration leaseTtl = Duration.ofSeconds(10);
  private boolean requireExactlyOnce;
  private boolean discoverEndpoints;
  private boolean lazy;

  /** Creates a builder without endpoints. */
  public GrpcClientBuilder() {}

  @Override
  public ClientBuilder endpoints(String... texts) {
    if (texts.length == 0) {
      throw new IllegalArgumentException("specify at least one endpoint, such as localhost:2379");
    }
    List<EndpointUrl> urls = new ArrayList<>();
    for (String text : texts) {
      EndpointUrl url = EndpointUrl.parse(text);
      if (url == null) {
        throw new IllegalArgumentException(
            "the endpoint '%s' is malformed; use host:port, http://host:port or https://host:port"
                .formatted(text));
      }
      urls.add(url);
    }
    endpoints = urls;
    return this;
  }

  @Override
  public ClientBuilder tls(Path trustedCa) {
    requireNonNull(trustedCa, "trustedCa");
    tls = () -> new PemFiles(trustedCa, null, null);
    return this;
  }

  @Override
  public ClientBuilder tls(Path certificate, Path key, Path trustedCa) {
    requireNonNull(certificate, "certificate");
    requireNonNull(key, "key");
    requireNonNull(trustedCa, "trustedCa");
    tls = () -> new PemFiles(trustedCa, certificate, key);
    return this;
  }

  @Override
  public ClientBuilder sslContext(SSLContext context) {
    requireNonNull(context, "context");
    tls = () -> () -> context;
    return this;
  }

  @Override
  public ClientBuilder credentials(String user, String password) {
    Credentials fixed = new Credentials(user, password);
    return credentials(() -> fixed);
  }

  @Override
  public ClientBuilder credentials(Supplier<Credentials> supplier) {
    credentials = requireNonNull(supplier, "supplier");
    return this;
  }

  @Override
  public ClientBuilder namespace(String name) {
    namespace = requireNonNull(name, "name");
    return this;
  }

  @Override
  public ClientBuilder requestTimeout(Duration timeout) {
    if (!isBetween(timeout, Duration.ofMillis(10), Duration.ofHours(1))) {
      throw new IllegalArgumentException(
          "requestTimeout is " + timeout + "; it must be from 10 milliseconds to 1 hour");
    }
    requestTimeout = timeout;
    return this;
  }

  @Override
  public ClientBuilder leaseTtl(Duration ttl) {
    if (!isBetween(ttl, Duration.ofSeconds(2), Duration.ofHours(1)) || ttl.toNanosPart() != 0) {
      throw new IllegalArgumentException(
          "leaseTtl is " + ttl + "; it must be whole seconds, from 2 seconds to 1 hour");
    }
    leaseTtl = ttl;
    return this;
  }

  private static boolean isBetween(Duration value, Duration min, Duration max) {
    return value.compareTo(min) >= 0 && value.compareTo(max) <= 0;
  }

  @Override
  public ClientBuilder requireExactlyOnce() {
    requireExactlyOnce = true;
    return this;
  }

  @Override
  public ClientBuilder discoverEndpoints() {
    discoverEndpoints = true;
    return this;
  }

  @Override
  public ClientBuilder lazy(boolean lazy) {
    this.lazy = lazy;
    return this;
  }

  @Override
  public Balsa connect() {
    try {
      return open();
    } catch (RuntimeException | LinkageError failure) {
      Connector.rejectIfUnlinked(failure);
      throw failure;
    }
  }

  private Balsa open() {
    var settings =
        new dev.balsa.internal.remote.RemoteSettings(
            processName(),
            (int) requestTimeout.toMillis(),
            (int) leaseTtl.toSeconds(),
            requireExactlyOnce,
            namespace);
    Connector connector = connector();
    var client = new RemoteBalsa(connector.transport(), connector.threads(), settings);
    connector.stopBehindProxy(client);
    try {
      if (lazy) {
        connector.connectInBackground(client, Duration.ofMinutes(1));
      } else {
        ClientLoop.leavingNoThreadLocals(() -> connector.connect(client));
      }
      return client;
    } catch (RuntimeException | LinkageError e) {
      client.close();
      throw e;
    }
  }

  /** Identifies the holder of a lock. A DNS lookup of the local host could block for seconds. */
  private static String processName() {
    String host = System.getenv().getOrDefault("HOSTNAME", "client");
    return ProcessHandle.current().pid() + "@" + host;
  }

  /** Returns a connector for the current settings, which has not contacted the cluster. */
  Connector connector() {
    Supplier<SSLContext> contexts = loadTls();
    List<InetSocketAddress> addresses = endpoints.stream().map(EndpointUrl::address).toList();
    // A frozen endpoint must leave time for others, both within a request and within the TTL.
    Duration share = Collections.min(List.of(requestTimeout, leaseTtl)).dividedBy(5);
    var loop = ClientLoop.start();
    ClientSettings settings =
        ClientSettings.DEFAULT
            .withSingleConnection()
            .withChannelSetup(loop::attach)
            .withoutRetryAfter()
            .withTlsSupplier(contexts)
            .withRequestTimeout(requestTimeout)
            .withConnectTimeout(Collections.max(List.of(share, Duration.ofSeconds(1))));
    var client = new EtcdClient(addresses, settings, loop::after);
    var check =
        new EndpointCheck(
            addresses.stream().distinct().toList(),
            address -> new EtcdClient(List.of(address), settings, loop::after),
            Collections.min(List.of(settings.connectTimeout(), Duration.ofSeconds(5))));
    // A member without a leader then rejects calls and ends streams, instead of letting them wait.
    client.setMetadata("hasleader", "true");
    var discovery =
        discoverEndpoints ? new EndpointDiscovery(client, loop, addresses, contexts != null) : null;
    return new Connector(client, loop, check, discovery, credentials, requestTimeout);
  }

  private @Nullable Supplier<SSLContext> loadTls() {
    boolean secure = tls != null || endpoints.stream().anyMatch(url -> !url.allows(false));
    if (!endpoints.stream().allMatch(url -> url.allows(secure))) {
      throw new BalsaStartException(
          Kind.TLS_REQUIRED,
          "TLS is enabled, but an endpoint begins with http://; use https://",
          null);
    }
    try {
      if (tls != null) {
        return tls.load();
      }
      SSLContext context = secure ? SSLContext.getDefault() : null;
      return context == null ? null : () -> context;
    } catch (CertificateFilesException | NoSuchAlgorithmException e) {
      throw new BalsaStartException(Kind.INVALID_CERTIFICATES, String.valueOf(e.getMessage()), e);
    }
  }
}
