package dev.balsa.etcd.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/** The connection to one member, which is opened on demand. Thread-safe. */
final class Endpoint implements AutoCloseable {
  /** etcd allows one ping every 5 seconds. */
  private static final int KEEP_ALIVE_SECONDS = 10;

  private static final int WINDOW_BYTES = 1 << 20;

  private final String name;
  private final ManagedChannel channel;

  Endpoint(InetSocketAddress address, ClientSettings settings) {
    String host = address.getHostString();
    name = (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    // grpc-java rejects underscores, which container names often have.
    if (host.contains("_") && !address.isUnresolved()) {
      host = address.getAddress().getHostAddress();
    }
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(host, address.getPort())
            .directExecutor()
            .disableRetry()
            .disableServiceConfigLookUp()
            .proxyDetector(target -> null)
            .withOption(
                ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) settings.connectTimeout().toMillis())
            .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .flowControlWindow(WINDOW_BYTES)
            .maxInboundMessageSize(Integer.MAX_VALUE);
    SSLContext tls = settings.tls();
    channel = (tls == null ? builder.usePlaintext() : builder.sslContext(http2(tls))).build();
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

  <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    // gRPC would fail every call with the previous error during a backoff of up to two minutes.
    // An idle channel resolves the host again and makes the call wait for a new connection.
    if (isBackingOff()) {
      channel.enterIdle();
    }
    return channel.newCall(method, options);
  }

  boolean isBackingOff() {
    return channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE;
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  @Override
  public String toString() {
    return name;
  }
}
