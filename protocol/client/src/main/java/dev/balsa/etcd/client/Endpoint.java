package dev.balsa.etcd.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.internal.PickFirstLoadBalancerProvider;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The connection to one member, which is opened on demand. Thread-safe. */
final class Endpoint implements AutoCloseable {
  /** etcd allows one ping every 5 seconds. */
  private static final int KEEP_ALIVE_SECONDS = 10;

  /** How long a single connection waits for the response to a ping. */
  private static final int PING_TIMEOUT_SECONDS = 5;

  /** Spreads clients over the addresses of a host name, and lets them escape a frozen one. */
  private static final Map<String, ?> RANDOM_ADDRESS =
      Map.of(
          "loadBalancingConfig", List.of(Map.of("pick_first", Map.of("shuffleAddressList", true))));

  private static final int WINDOW_BYTES = 1 << 20;

  static {
    // Two of gRPC's jars have a service file for load balancers. A fat jar may keep the wrong one.
    LoadBalancerRegistry balancers = LoadBalancerRegistry.getDefaultRegistry();
    if (balancers.getProvider("pick_first") == null) {
      balancers.register(new PickFirstLoadBalancerProvider());
    }
  }

  private final String name;
  private final ManagedChannel channel;
  private final Set<AsyncStream<?>> streams = ConcurrentHashMap.newKeySet();

  /** The number of threads that are in {@link #start}. */
  private final AtomicInteger starting = new AtomicInteger();

  private volatile boolean connected;
  private volatile boolean draining;
  private volatile @Nullable String abortReason;

  @SuppressWarnings("deprecation") // The alternative is to register the resolver for the whole JVM.
  Endpoint(InetSocketAddress address, ClientSettings settings) {
    name = UncachedResolver.authority(address.getHostString(), address.getPort());
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget("endpoint:///member")
            .nameResolverFactory(UncachedResolver.of(address))
            .directExecutor()
            .disableRetry()
            .disableServiceConfigLookUp()
            .withOption(
                ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) settings.connectTimeout().toMillis())
            .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .flowControlWindow(WINDOW_BYTES)
            .maxInboundMetadataSize(EtcdClient.HEADER_BYTES_MAX)
            .maxInboundMessageSize(Integer.MAX_VALUE);
    if (settings.singleConnection()) {
      builder
          .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .defaultServiceConfig(RANDOM_ADDRESS);
    }
    settings.channelSetup().accept(builder);
    Supplier<SSLContext> tls = settings.tls();
    channel = (tls == null ? builder.usePlaintext() : builder.sslContext(http2(tls.get()))).build();
  }

  private static JdkSslContext http2(SSLContext tls) {
    ApplicationProtocolConfig alpn =
        new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            "h2");
    return new JdkSslContext(
        tls,
        true,
        null,
        IdentityCipherSuiteFilter.INSTANCE_DEFAULTING_TO_SUPPORTED_CIPHERS,
        alpn,
        ClientAuth.NONE,
        null,
        false);
  }

  /**
   * Ends gRPC's backoff, during which every call fails with the previous error for up to two
   * minutes. An idle channel resolves the host again and makes a call wait for a new connection.
   *
   * @param then runs afterward, on another thread if that thread is working on the channel
   */
  void endBackoff(Runnable then) {
    if (isBackingOff() && !draining) {
      channel.notifyWhenStateChanged(ConnectivityState.TRANSIENT_FAILURE, then);
      channel.enterIdle();
      // In gRPC 1.85, a call that another thread is just starting may not wake the idle channel.
      // The channel is not shut down, so this callback runs right after enterIdle() takes effect.
      channel.notifyWhenStateChanged(ConnectivityState.SHUTDOWN, () -> channel.getState(true));
    } else {
      then.run();
    }
  }

  /**
   * Starts a call. Connecting begins first and may fail before the call has started, so {@link
   * #drain} leaves the shutdown to this method. The call then reports why connecting failed.
   */
  <Q, R> ClientCall<Q, R> start(
      MethodDescriptor<Q, R> method,
      CallOptions options,
      Metadata headers,
      ClientCall.Listener<R> listener) {
    starting.incrementAndGet();
    try {
      while (true) {
        ClientCall<Q, R> call = channel.newCall(method, options);
        try {
          call.start(listener, headers);
          return call;
        } catch (IllegalStateException e) {
          // gRPC 1.85 creates an unusable call if the channel becomes idle during newCall(), as it
          // does in endBackoff(). That call has sent nothing and has not notified the listener.
          if (!"Resolution is pending".equals(e.getMessage())) {
            throw e;
          }
        }
      }
    } finally {
      if (starting.decrementAndGet() == 0 && draining) {
        channel.shutdown();
      }
    }
  }

  boolean isBackingOff() {
    return channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE;
  }

  /** Runs an action once, when connecting fails, the connection breaks or it receives GOAWAY. */
  void onDisconnect(Runnable action) {
    onDisconnect(action, false);
  }

  private void onDisconnect(Runnable action, boolean wasReady) {
    ConnectivityState state = channel.getState(false);
    boolean isReady = state == ConnectivityState.READY;
    if (isReady) {
      markConnected();
    } else if (wasReady
        || state == ConnectivityState.TRANSIENT_FAILURE
        || state == ConnectivityState.SHUTDOWN) {
      action.run();
      return;
    }
    channel.notifyWhenStateChanged(state, () -> onDisconnect(action, isReady));
  }

  /** Records a completed handshake. gRPC sends the waiting calls before it reports that state. */
  void markConnected() {
    connected = true;
  }

  boolean hasConnected() {
    return connected;
  }

  /** Registers a started stream, so that {@link #drain} ends it. */
  @SuppressWarnings("FutureReturnValueIgnored") // The stream's owner handles its failure.
  void add(AsyncStream<?> stream) {
    streams.add(stream);
    stream.completion().whenComplete((done, failure) -> streams.remove(stream));
    if (draining) {
      drain();
    }
  }

  /** Rejects new calls and ends the streams, but lets unary calls finish. */
  void drain() {
    draining = true;
    if (starting.get() == 0) {
      channel.shutdown();
    }
    // A stream of a connection that was never established fails with the more useful reason.
    if (connected) {
      streams.forEach(stream -> stream.cancel("the connection is being replaced"));
    }
  }

  /** Fails all calls with the given reason. */
  void abort(String reason) {
    abortReason = reason;
    channel.shutdownNow();
  }

  @Nullable String abortReason() {
    return abortReason;
  }

  boolean isTerminated() {
    return channel.isTerminated();
  }

  @Override
  public void close() {
    abort("the client is closed");
  }

  @Override
  public String toString() {
    return name;
  }
}
