package dev.balsa.internal.grpc;

import static java.util.Objects.requireNonNull;

import dev.balsa.Balsa;
import dev.balsa.Credentials;
import dev.balsa.etcd.client.ClientException;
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
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.Daemons;
import io.grpc.Status;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Makes a client's first contact with its cluster, and checks that the cluster accepts it. */
final class Connector {
  private static final System.Logger LOG = AsyncLogger.of("dev.balsa.client");
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

  /** The server has rejected the client's certificate, or does not use TLS. */
  private static final Pattern TLS_MISMATCH =
      Pattern.compile("fatal alert: (\\w*certificate|unknown_ca)|not an SSL/TLS record");

  private final EtcdClient client;
  private final ClientLoop loop;
  private final EndpointCheck endpoints;
  private final @Nullable EndpointDiscovery discovery;
  private final @Nullable Supplier<Credentials> credentials;
  private final Duration requestTimeout;
  private final GrpcTransport transport;
  private final RealThreads threads = RealThreads.forCaller();

  /** Why the client has not connected yet. */
  private volatile String problem = "The first attempt has not finished.";

  Connector(
      EtcdClient client,
      ClientLoop loop,
      EndpointCheck endpoints,
      @Nullable EndpointDiscovery discovery,
      @Nullable Supplier<Credentials> credentials,
      Duration requestTimeout) {
    this.client = client;
    this.loop = loop;
    this.endpoints = endpoints;
    this.discovery = discovery;
    this.credentials = credentials;
    this.requestTimeout = requestTimeout;
    this.transport = new GrpcTransport(client, loop);
  }

  RealThreads threads() {
    return threads;
  }

  /** Returns the transport, which sends nothing until {@link #openTransport} has succeeded. */
  GrpcTransport transport() {
    return transport;
  }

  /**
   * Waits until the cluster serves the instance that owns the transport.
   *
   * @throws BalsaStartException if it does not, within the request timeout for each step
   */
  void connect(Balsa balsa) {
    if (!transport.isOpen()) {
      openTransport();
    }
    awaitReady(balsa);
  }

  /**
   * Repeats {@link #connect} on a new thread while the cluster is unreachable, and warns once per
   * interval.
   */
  void connectInBackground(RemoteBalsa balsa, Duration interval) {
    CompletableFuture<?> stopped = balsa.backend().stopped();
    Thread thread =
        threads.start(
            "balsa-client-connect",
            () -> {
              try {
                connectUnless(stopped, balsa);
              } catch (BalsaStartException failure) {
                stop(balsa, failure);
              }
            });
    var _ = stopped.thenRun(thread::interrupt);
    warnWhileAlive(thread, Collections.min(List.of(requestTimeout, interval)), interval);
  }

  /** Stops the instance that owns the transport if its endpoint turns out to be etcd's proxy. */
  void stopBehindProxy(RemoteBalsa balsa) {
    var _ =
        transport
            .proxySign()
            .thenAccept(sign -> {
              String message =
                  ("The endpoint is 'etcd grpc-proxy', which the client cannot use: %s. Connect to"
                          + " the members, or through 'etcd gateway' or another TCP proxy.")
                      .formatted(sign);
              var failure = new BalsaStartException(Kind.UNSUPPORTED_PROXY, message, null);
              threads.start("balsa-client-stop", () -> stop(balsa, failure));
            });
  }

  private static void stop(RemoteBalsa balsa, BalsaStartException failure) {
    if (!balsa.backend().stopped().isDone()) {
      LOG.log(System.Logger.Level.ERROR, "The client has stopped. " + failure.getMessage());
      balsa.stop(failure);
    }
  }

  /** Uses a timer, because an attempt can take longer than the interval, or block in a supplier. */
  private void warnWhileAlive(Thread connecting, Duration delay, Duration interval) {
    loop.after(delay)
        .execute(() -> {
          if (connecting.isAlive()) {
            LOG.log(System.Logger.Level.WARNING, "The client keeps trying to connect. " + problem);
            warnWhileAlive(connecting, interval, interval);
          }
        });
  }

  private void connectUnless(CompletableFuture<?> stopped, Balsa balsa) {
    while (!stopped.isDone()) {
      try {
        connect(balsa);
        return;
      } catch (RuntimeException | LinkageError failure) {
        rejectIfUnlinked(failure);
        // Any other exception comes from the supplier of credentials, whose source may be down too.
        if (failure instanceof BalsaStartException start && start.kind() != Kind.UNREACHABLE) {
          throw start;
        }
        problem = String.valueOf(failure.getMessage());
        pause();
      }
    }
  }

  /** Throws if a missing class or method caused a failure, which gRPC reports as a failed call. */
  static void rejectIfUnlinked(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof LinkageError) {
        throw new BalsaStartException(
            Kind.INCOMPATIBLE_DEPENDENCY,
            "Cannot connect: a library is missing or incompatible ("
                + (each.getMessage() == null ? each.getCause() : each)
                + "). The client requires protobuf 4.34.2 or later, and one version for all jars of"
                + " Netty and of grpc-java. grpc-java 1.86 requires Netty 4.2.16 or later. Import"
                + " io.netty:netty-bom with such a version in your build or, to keep an older"
                + " Netty, io.grpc:grpc-bom 1.85.1.",
            each);
      }
    }
  }

  private void awaitReady(Balsa balsa) {
    problem =
        "The cluster has no quorum, is overloaded, or has reached its limit of client sessions."
            + " Check it with 'balsa status'.";
    try {
      if (!balsa.waitUntilReady(requestTimeout)) {
        throw new BalsaStartException(Kind.UNREACHABLE, problem, null);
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

  /**
   * Reaches a member with a leader, logs in, and returns the open transport. Tries the endpoints in
   * turn until the request timeout, because a cluster may be starting.
   */
  GrpcTransport openTransport() {
    long deadline = System.nanoTime() + requestTimeout.toNanos();
    Set<String> errors = new LinkedHashSet<>();
    int mismatches = 0;
    for (int attempts = 1; ; attempts++) {
      try {
        if (credentials != null) {
          logIn(credentials, deadline);
        }
        MemberListResponse members =
            client.call(Rpc.MEMBER_LIST, MemberListRequest.getDefaultInstance(), until(deadline));
        endpoints.run();
        if (discovery != null) {
          discovery.start(members);
        }
        transport.open();
        return transport;
      } catch (ClientException e) {
        rejectIfUnlinked(e);
        rejectIfDenied(e);
        errors.add(String.valueOf(e.getMessage()).replace("etcdserver: ", ""));
        problem = String.join("; ", errors);
        transport.explainDelay(problem);
        mismatches += isTlsMismatch(e) ? 1 : 0;
        pause();
        if (!until(deadline).isPositive()) {
          // One member with a bad certificate must not turn an outage into a permanent failure.
          throw new BalsaStartException(
              mismatches > attempts / 2 ? Kind.INVALID_CERTIFICATES : Kind.UNREACHABLE,
              "Cannot connect within %d ms: %s. Check the endpoints and the TLS settings."
                  .formatted(requestTimeout.toMillis(), problem),
              e);
        }
      }
    }
  }

  /** An etcd member that is starting, or is a learner, reports a failed precondition. */
  private static void rejectIfDenied(ClientException failure) {
    if (failure instanceof ClientException.Rejected
        && failure.code() != Status.Code.UNIMPLEMENTED
        && failure.code() != Status.Code.FAILED_PRECONDITION) {
      throw new BalsaStartException(
          Kind.LOGIN_FAILED,
          "The cluster rejected the client: %s. Check its credentials or its certificate."
              .formatted(failure.reason().replaceFirst("^etcdserver: ", "")),
          failure);
    }
  }

  private static boolean isTlsMismatch(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof CertificateException
          || (each instanceof SSLException && TLS_MISMATCH.matcher(each.toString()).find())) {
        return true;
      }
    }
    return false;
  }

  private void logIn(Supplier<Credentials> supplier, long deadlineNanos) {
    Credentials first = requireNonNull(supplier.get(), "the supplier of credentials returned null");
    client.login(first.user(), first.password(), until(deadlineNanos));
    // The supplier may block, so it must not run on the connection's event loop.
    client.setCredentials(() ->
        Daemons.orTimeout(
                CompletableFuture.supplyAsync(supplier, task -> threads.start("balsa-login", task)),
                requestTimeout.toMillis())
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
