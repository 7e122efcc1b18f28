package dev.balsa.etcd.client;

import com.google.protobuf.Message;
import dev.balsa.etcd.rpc.AuthenticateRequest;
import dev.balsa.etcd.rpc.AuthenticateResponse;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RangeResponse;
import io.grpc.Metadata;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC client for a Balsa or etcd cluster. Thread-safe.
 *
 * {@snippet :
 * try (var client = new EtcdClient(endpoints, ClientSettings.DEFAULT)) {
 *   client.call(Rpc.PUT, PutRequest.newBuilder().setKey(key).setValue(value).build());
 * }
 * }
 *
 * <p>A unary call starts with the endpoint that responded last and fails over to the others. A read
 * fails over after any transient error. A write fails over only if it was never sent or the member
 * reports that it was not done, so one call applies a write at most once. A client with a single
 * endpoint and {@link ClientSettings#withoutRetryAfter} sends each request exactly as often as it
 * is called, unless its token has expired.
 *
 * <p>Streams do not fail over, but the next stream after a failure uses the next endpoint. Futures
 * complete and callbacks run on a network thread, which they must not block.
 *
 * <p>With {@link ClientSettings#withSingleConnection}, all calls and streams share one connection
 * to a random endpoint, and the caller decides what to resend. The client moves to the next
 * endpoint after a failed handshake, a broken connection, a missed ping, GOAWAY, an {@code
 * UNAVAILABLE} error or {@link #failOver}. Streams end with their connection. The client does not
 * compare cluster IDs in this mode, because a long-lived caller must survive a restored cluster.
 */
public final class EtcdClient implements AutoCloseable {
  /**
   * The limit on the headers of a response. The HTTP/2 handshake announces it, and a Balsa member
   * recognizes this client by the unusual value. The member then accepts the connection even while
   * it cannot serve, so that it can be diagnosed, and leaves failover to this client.
   */
  public static final int HEADER_BYTES_MAX = 0xBA15;

  private static final String AUTH_NOT_ENABLED = "etcdserver: authentication is not enabled";

  /** Authentication was enabled after the login, or users and roles have changed since then. */
  private static final Set<String> OUTDATED_LOGIN =
      Set.of("etcdserver: user name is empty", "etcdserver: revision of auth store is old");

  /**
   * The result of {@link #serializableRange}.
   *
   * @param response the keys
   * @param staleness null unless the member is Balsa's and {@link ClientSettings#extensions} is set
   */
  public record SerializableRead(RangeResponse response, @Nullable Staleness staleness) {}

  final Endpoints endpoints;
  final ClientSettings settings;
  final Function<Duration, Executor> delay;
  private final Map<Metadata.Key<String>, String> metadata = new ConcurrentHashMap<>();
  private volatile @Nullable Supplier<CompletableFuture<AuthenticateRequest>> credentials;

  /** The most recent renewal of the token. Guarded by {@code this}. */
  private CompletableFuture<AuthenticateResponse> renewal =
      CompletableFuture.completedFuture(AuthenticateResponse.getDefaultInstance());

  /** Creates a client for one member, with the default settings. */
  public EtcdClient(InetSocketAddress endpoint) {
    this(endpoint, ClientSettings.DEFAULT);
  }

  /** Creates a client for one member. */
  public EtcdClient(InetSocketAddress endpoint, ClientSettings settings) {
    this(List.of(endpoint), settings);
  }

  /**
   * Creates a client. It connects to an endpoint when a call needs it, and again after a failure.
   *
   * @throws IllegalArgumentException if the list is empty
   */
  public EtcdClient(List<InetSocketAddress> endpoints, ClientSettings settings) {
    this(
        endpoints,
        settings,
        // The tasks do not block, and the application may occupy the common pool.
        time ->
            CompletableFuture.delayedExecutor(
                time.toMillis(), TimeUnit.MILLISECONDS, Runnable::run));
  }

  /**
   * Like {@link #EtcdClient(List, ClientSettings)}, with the caller's timer.
   *
   * @param delay returns an executor that runs tasks, which never block, after the given time
   */
  public EtcdClient(
      List<InetSocketAddress> addresses,
      ClientSettings settings,
      Function<Duration, Executor> delay) {
    this.endpoints =
        settings.singleConnection()
            ? new SingleConnection(addresses, settings, delay.apply(settings.connectTimeout()))
            : new EndpointList(
                addresses.stream().map(each -> new Endpoint(each, settings)).toList());
    this.settings = settings;
    this.delay = delay;
    if (settings.extensions()) {
      setMetadata(Headers.EXTENSIONS, "true");
    }
  }

  /**
   * Logs in and sends the token with all later calls. When a member rejects the token, a unary call
   * logs in again and is resent once. Succeeds without a token if authentication is disabled.
   *
   * @throws ClientException if the password is wrong or no member responds
   */
  public void login(String user, String password) {
    login(user, password, settings.requestTimeout());
  }

  /**
   * Like {@link #login(String, String)}, with the given timeout.
   *
   * @param timeout for all attempts together, or null for none
   */
  public void login(String user, String password, @Nullable Duration timeout) {
    var request = AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    setCredentials(() -> CompletableFuture.completedFuture(request));
    try {
      setToken(call(Rpc.AUTHENTICATE, request, timeout));
    } catch (ClientException.Rejected rejected) {
      if (!rejected.reason().equals(AUTH_NOT_ENABLED)) {
        throw rejected;
      }
    }
  }

  /**
   * Replaces the credentials with which the client logs in when a member rejects its token.
   *
   * @param source called for each login, and must not block. If its future fails, the calls that
   *     wait for the login fail as not done
   */
  public void setCredentials(Supplier<CompletableFuture<AuthenticateRequest>> source) {
    credentials = source;
  }

  /**
   * Sets a header for all later calls, such as {@code token} or {@code hasleader}.
   *
   * @param value null removes the header
   */
  public void setMetadata(String name, @Nullable String value) {
    metadata.compute(Headers.key(name), (key, old) -> value);
  }

  /**
   * Makes a unary call with the default timeout, and waits for its response.
   *
   * @throws ClientException if the call fails or this thread is interrupted
   */
  public <Q extends Message, R extends Message> R call(Rpc<Q, R> rpc, Q request) {
    return call(rpc, request, settings.requestTimeout());
  }

  /**
   * Makes a unary call and waits for its response.
   *
   * @param timeout for all attempts together, or null for none
   * @throws ClientException if the call fails or this thread is interrupted
   */
  public <Q extends Message, R extends Message> R call(
      Rpc<Q, R> rpc, Q request, @Nullable Duration timeout) {
    return new UnaryCall<>(this, rpc, request, timeout).execute();
  }

  /** Starts a unary call with the default timeout. It may fail with a {@link ClientException}. */
  public <Q extends Message, R extends Message> CompletableFuture<R> callAsync(
      Rpc<Q, R> rpc, Q request) {
    return callAsync(rpc, request, settings.requestTimeout());
  }

  /**
   * Starts a unary call. It may fail with a {@link ClientException}. Canceling the future prevents
   * further attempts, but does not withdraw a request that was sent.
   *
   * @param timeout for all attempts together, or null for none
   */
  public <Q extends Message, R extends Message> CompletableFuture<R> callAsync(
      Rpc<Q, R> rpc, Q request, @Nullable Duration timeout) {
    return new UnaryCall<>(this, rpc, request, timeout).start();
  }

  /**
   * Reads keys from the local state of one member, which may be stale.
   *
   * @param timeout for all attempts together, or null for none
   * @throws ClientException if the call fails or this thread is interrupted
   */
  public SerializableRead serializableRange(RangeRequest request, @Nullable Duration timeout) {
    var call =
        new UnaryCall<>(
            this, Rpc.RANGE, request.toBuilder().setSerializable(true).build(), timeout);
    return new SerializableRead(call.execute(), call.staleness());
  }

  /** Opens a stream without a deadline. */
  public <Q extends Message, R extends Message> BlockingStream<Q, R> stream(Rpc<Q, R> rpc) {
    return new BlockingStream<>(this, rpc);
  }

  /** Opens a stream without a deadline, and sends its only request. */
  public <Q extends Message, R extends Message> BlockingStream<Q, R> stream(
      Rpc<Q, R> rpc, Q request) {
    BlockingStream<Q, R> stream = stream(rpc);
    stream.send(request);
    stream.halfClose();
    return stream;
  }

  /** Opens a stream without a deadline. Call {@link AsyncStream#request} to receive responses. */
  public <Q extends Message, R extends Message> AsyncStream<Q> streamAsync(
      Rpc<Q, R> rpc, Consumer<R> receiver) {
    return new AsyncStream<>(this, rpc, receiver);
  }

  /**
   * Fails the calls and streams of the current connection. The next call uses the next endpoint.
   *
   * @throws IllegalStateException unless {@link ClientSettings#singleConnection} is set
   */
  public void failOver() {
    singleConnection().failOver();
  }

  /**
   * Replaces the endpoints for later connections.
   *
   * @throws IllegalArgumentException if the list is empty
   * @throws IllegalStateException unless {@link ClientSettings#singleConnection} is set
   */
  public void setEndpoints(List<InetSocketAddress> addresses) {
    singleConnection().setAddresses(addresses);
  }

  private SingleConnection singleConnection() {
    if (endpoints instanceof SingleConnection connection) {
      return connection;
    }
    throw new IllegalStateException("this requires ClientSettings.withSingleConnection()");
  }

  /** Cancels all calls and closes the connections. */
  @Override
  public void close() {
    endpoints.close();
  }

  Metadata headers(Rpc<?, ?> rpc) {
    Metadata headers = new Metadata();
    metadata.forEach(headers::put);
    if (rpc.equals(Rpc.AUTHENTICATE)) {
      // etcd rejects a login that carries an expired token.
      headers.discardAll(Headers.TOKEN);
    }
    return headers;
  }

  /** Returns whether a request was rejected for a reason that a new token would remove. */
  boolean needsLogin(Rpc<?, ?> rpc, ClientException failure) {
    return credentials != null
        && !rpc.equals(Rpc.AUTHENTICATE)
        && failure instanceof ClientException.Rejected
        && (failure.code() == Status.Code.UNAUTHENTICATED
            || OUTDATED_LOGIN.contains(failure.reason()));
  }

  /**
   * Replaces a rejected token. Concurrent callers share one login, because a password check takes
   * the server about 100 ms of CPU time.
   *
   * @return a future that fails with a {@link ClientException}, at the latest after the timeout
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The callbacks complete their futures either way.
  CompletableFuture<?> renewToken(@Nullable String rejected, @Nullable Duration timeout) {
    var own = new CompletableFuture<AuthenticateResponse>();
    CompletableFuture<AuthenticateResponse> shared;
    boolean isOwner;
    synchronized (this) {
      if (!Objects.equals(rejected, metadata.get(Headers.TOKEN))) {
        return CompletableFuture.completedFuture(null);
      }
      isOwner = renewal.isDone();
      if (isOwner) {
        renewal = own;
      }
      shared = renewal;
    }
    if (isOwner) {
      Objects.requireNonNull(credentials)
          .get()
          .whenComplete((request, failure) -> {
            if (failure == null) {
              authenticate(request, timeout, own);
            } else {
              Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
              own.completeExceptionally(
                  ClientException.unavailable("cannot get the credentials: " + cause));
            }
          });
    } else {
      shared.whenComplete((response, failure) -> complete(own, response, failure));
      if (timeout != null) {
        delay
            .apply(timeout)
            .execute(
                () -> own.completeExceptionally(ClientException.unavailable("no login in time")));
      }
    }
    return own;
  }

  private static <T> void complete(
      CompletableFuture<T> future, T result, @Nullable Throwable failure) {
    if (failure == null) {
      future.complete(result);
    } else {
      future.completeExceptionally(failure);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The callback completes the result either way.
  private void authenticate(
      AuthenticateRequest request,
      @Nullable Duration timeout,
      CompletableFuture<AuthenticateResponse> result) {
    callAsync(Rpc.AUTHENTICATE, request, timeout)
        .whenComplete((response, failure) -> {
          if (failure == null) {
            setToken(response);
          }
          complete(result, response, failure);
        });
  }

  private void setToken(AuthenticateResponse response) {
    metadata.put(Headers.TOKEN, response.getToken());
  }
}
