package dev.balsa.etcd.client;

import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The settings of an {@link EtcdClient}.
 *
 * @param connectTimeout the timeout for opening one TCP connection; 1 ms to 1 hour
 * @param requestTimeout the default timeout of a unary call, for all its attempts together; 1 ms to
 *     1 hour, or null for none. If it is shorter than the members' request timeout, a slow write
 *     has an unknown outcome even when the member could have reported one
 * @param tls supplies the trusted CAs and the client certificate, or null for plaintext. A member's
 *     certificate must match the host of its endpoint. With a single connection, it is called for
 *     each new one
 * @param retryAfter whether to wait and resend when no endpoint executed a request and one of them
 *     reported when to retry
 * @param extensions whether to request Balsa's extensions, which etcd ignores: learners serve every
 *     method, errors use Balsa's more precise messages, and serializable reads report their {@link
 *     Staleness}
 * @param singleConnection whether to use one endpoint at a time; see {@link EtcdClient}. The
 *     connect timeout then includes the TLS and HTTP/2 handshakes
 * @param channelSetup adjusts each gRPC channel before it is built, as to give it threads
 */
public record ClientSettings(
    Duration connectTimeout,
    @Nullable Duration requestTimeout,
    @Nullable Supplier<SSLContext> tls,
    boolean retryAfter,
    boolean extensions,
    boolean singleConnection,
    Consumer<NettyChannelBuilder> channelSetup) {
  /** Plaintext, 1 s to connect, 10 s per request, with retries and without extensions. */
  public static final ClientSettings DEFAULT =
      new ClientSettings(
          /* connectTimeout= */ Duration.ofSeconds(1),
          /* requestTimeout= */ Duration.ofSeconds(10),
          /* tls= */ null,
          /* retryAfter= */ true,
          /* extensions= */ false,
          /* singleConnection= */ false,
          channel -> {});

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a timeout is out of range
   */
  public ClientSettings {
    check("connectTimeout", connectTimeout);
    if (requestTimeout != null) {
      check("requestTimeout", requestTimeout);
    }
  }

  private static void check(String name, Duration timeout) {
    if (timeout.toMillis() < 1 || timeout.compareTo(Duration.ofHours(1)) > 0) {
      throw new IllegalArgumentException(
          name + " is " + timeout.toMillis() + " ms; it must be from 1 ms to 1 hour");
    }
  }

  /** Returns a copy with the given connect timeout. */
  public ClientSettings withConnectTimeout(Duration timeout) {
    return new ClientSettings(
        timeout, requestTimeout, tls, retryAfter, extensions, singleConnection, channelSetup);
  }

  /** Returns a copy with the given request timeout; null saves a timer per call on both sides. */
  public ClientSettings withRequestTimeout(@Nullable Duration timeout) {
    return new ClientSettings(
        connectTimeout, timeout, tls, retryAfter, extensions, singleConnection, channelSetup);
  }

  /** Returns a copy with the given TLS context, or for plaintext if it is null. */
  public ClientSettings withTls(@Nullable SSLContext context) {
    return withTlsSupplier(context == null ? null : () -> context);
  }

  /** Like {@link #withTls}, for a context that changes. The supplier must not throw. */
  public ClientSettings withTlsSupplier(@Nullable Supplier<SSLContext> contexts) {
    return new ClientSettings(
        connectTimeout,
        requestTimeout,
        contexts,
        retryAfter,
        extensions,
        singleConnection,
        channelSetup);
  }

  /** Returns a copy that fails instead of waiting when a member reports when to retry. */
  public ClientSettings withoutRetryAfter() {
    return new ClientSettings(
        connectTimeout, requestTimeout, tls, false, extensions, singleConnection, channelSetup);
  }

  /** Returns a copy that requests Balsa's extensions. */
  public ClientSettings withExtensions() {
    return new ClientSettings(
        connectTimeout, requestTimeout, tls, retryAfter, true, singleConnection, channelSetup);
  }

  /** Returns a copy that uses one endpoint at a time. */
  public ClientSettings withSingleConnection() {
    return new ClientSettings(
        connectTimeout, requestTimeout, tls, retryAfter, extensions, true, channelSetup);
  }

  /** Returns a copy with the given {@link #channelSetup}. */
  public ClientSettings withChannelSetup(Consumer<NettyChannelBuilder> setup) {
    return new ClientSettings(
        connectTimeout, requestTimeout, tls, retryAfter, extensions, singleConnection, setup);
  }
}
