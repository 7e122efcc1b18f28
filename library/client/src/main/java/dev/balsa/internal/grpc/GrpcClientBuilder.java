package dev.balsa.internal.grpc;

import static java.util.Objects.requireNonNull;

import dev.balsa.Balsa;
import dev.balsa.ClientBuilder;
import dev.balsa.Credentials;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.ClientSettings;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.AuthenticateRequest;
import dev.balsa.etcd.rpc.MemberListRequest;
import dev.balsa.etcd.rpc.MemberListResponse;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.BalsaStartException.Kind;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.remote.RemoteBalsa;
import dev.balsa.internal.threads.RealThreads;
import dev.balsa.net.tls.CertificateFilesException;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The {@link ClientBuilder} that {@link Balsa#client} finds through the service loader. */
public final class GrpcClientBuilder implements ClientBuilder {
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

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
  public Balsa connect() {
    try {
      return open();
    } catch (RuntimeException | LinkageError failure) {
      rejectIfUnlinked(failure);
      throw failure;
    }
  }

  /** Throws if a missing class or method caused a failure, which gRPC reports as a failed call. */
  private static void rejectIfUnlinked(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof LinkageError) {
        throw new BalsaStartException(
            Kind.INCOMPATIBLE_DEPENDENCY,
            "Cannot connect: a library is missing or incompatible ("
                + (each.getMessage() == null ? each.getCause() : each)
                + "). The client requires grpc-java 1.69 or later, protobuf 3.25 or later, and"
                + " Netty 4.1 or 4.2, with one version for all jars of each.",
            each);
      }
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
    Balsa client = new RemoteBalsa(openTransport(), RealThreads.INSTANCE, settings);
    try {
      awaitReady(client);
      return client;
    } catch (RuntimeException e) {
      client.close();
      throw e;
    }
  }

  /** Identifies the holder of a lock. A DNS lookup of the local host could block for seconds. */
  private static String processName() {
    String host = System.getenv().getOrDefault("HOSTNAME", "client");
    return ProcessHandle.current().pid() + "@" + host;
  }

  private void awaitReady(Balsa client) {
    try {
      if (!client.waitUntilReady(requestTimeout)) {
        throw new BalsaStartException(
            Kind.UNREACHABLE,
            "The cluster has no quorum, is overloaded, or has reached its limit of client"
                + " sessions. Check it with 'balsa status'.",
            null);
      }
    } catch (RejectedException e) {
      Kind kind =
          switch (e.reason()) {
            case UNSUPPORTED -> Kind.EXACTLY_ONCE_UNSUPPORTED;
            case PERMISSION_DENIED -> Kind.LOGIN_FAILED;
            default -> Kind.UNREACHABLE;
          };
      throw new BalsaStartException(kind, "Cannot connect: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /** Returns a transport that has reached a member with a leader, and has logged in. */
  GrpcTransport openTransport() {
    Supplier<SSLContext> contexts = loadTls();
    List<InetSocketAddress> addresses = endpoints.stream().map(EndpointUrl::address).toList();
    // A frozen endpoint must leave time for others, both within a request and within the TTL.
    Duration share = Collections.min(List.of(requestTimeout, leaseTtl)).dividedBy(5);
    var client =
        new EtcdClient(
            addresses,
            ClientSettings.DEFAULT
                .withSingleConnection()
                .withoutRetryAfter()
                .withTlsSupplier(contexts)
                .withRequestTimeout(requestTimeout)
                .withConnectTimeout(Collections.max(List.of(share, Duration.ofSeconds(1)))));
    // A member without a leader then rejects calls and ends streams, instead of letting them wait.
    client.setMetadata("hasleader", "true");
    try {
      MemberListResponse members = awaitMember(client);
      return new GrpcTransport(
          client,
          discoverEndpoints
              ? EndpointDiscovery.start(client, addresses, contexts != null, members)
              : null);
    } catch (RuntimeException e) {
      client.close();
      throw e;
    }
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

  /** Tries the endpoints in turn until the request timeout, because a cluster may be starting. */
  private MemberListResponse awaitMember(EtcdClient client) {
    long deadline = System.nanoTime() + requestTimeout.toNanos();
    Set<String> errors = new LinkedHashSet<>();
    while (true) {
      try {
        if (credentials != null) {
          logIn(client, credentials, requestTimeout, deadline);
        }
        return client.call(
            Rpc.MEMBER_LIST, MemberListRequest.getDefaultInstance(), until(deadline));
      } catch (ClientException e) {
        rejectIfUnlinked(e);
        if (e instanceof ClientException.Rejected && e.code() != Status.Code.UNIMPLEMENTED) {
          throw new BalsaStartException(
              Kind.LOGIN_FAILED,
              "The cluster rejected the client: %s. Check its credentials or its certificate."
                  .formatted(e.reason().replaceFirst("^etcdserver: ", "")),
              e);
        }
        errors.add(String.valueOf(e.getMessage()).replace("etcdserver: ", ""));
        pause();
        if (!until(deadline).isPositive()) {
          throw new BalsaStartException(
              Kind.UNREACHABLE,
              "Cannot connect within %d ms: %s. Check the endpoints and the TLS settings."
                  .formatted(requestTimeout.toMillis(), String.join("; ", errors)),
              e);
        }
      }
    }
  }

  private static void logIn(
      EtcdClient client, Supplier<Credentials> supplier, Duration timeout, long deadlineNanos) {
    Credentials first = requireNonNull(supplier.get(), "the supplier of credentials returned null");
    client.login(first.user(), first.password(), until(deadlineNanos));
    // The supplier may block, so it must not run on the connection's event loop.
    client.setCredentials(() ->
        CompletableFuture.supplyAsync(supplier, RealThreads.INSTANCE.callbacks())
            .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
            .thenApply(current ->
                AuthenticateRequest.newBuilder()
                    .setName(current.user())
                    .setPassword(current.password())
                    .build()));
  }

  private static Duration until(long deadlineNanos) {
    return Duration.ofNanos(deadlineNanos - System.nanoTime());
  }

  private static void pause() {
    try {
      Thread.sleep(RETRY_INTERVAL);
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static BalsaStartException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new BalsaStartException(Kind.INTERRUPTED, "Interrupted while connecting.", cause);
  }
}
