package dev.balsa.server.client;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.KnownLength;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A blocking gRPC client of one member of Balsa or etcd, for Balsa's own commands. It repeats no
 * request and asks no other member. Safe for use by many threads.
 */
public final class GrpcClient implements AutoCloseable {
  /** etcd allows a ping every 5 seconds. */
  private static final int KEEP_ALIVE_SECONDS = 10;

  private final ManagedChannel channel;
  private final Map<String, String> metadata = new ConcurrentHashMap<>();

  /**
   * Connects at the first call, and again after a lost connection.
   *
   * @param tls null for plain text
   */
  public GrpcClient(InetSocketAddress address, @Nullable ClientTls tls) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(address.getHostString(), address.getPort())
            .directExecutor()
            .disableRetry()
            .proxyDetector(target -> null)
            .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
            .maxInboundMessageSize(Integer.MAX_VALUE);
    channel = (tls == null ? builder.usePlaintext() : builder.sslContext(http2(tls))).build();
  }

  private static JdkSslContext http2(ClientTls tls) {
    ApplicationProtocolConfig alpn =
        new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            "h2");
    return new JdkSslContext(
        tls.context(),
        true,
        null,
        IdentityCipherSuiteFilter.INSTANCE_DEFAULTING_TO_SUPPORTED_CIPHERS,
        alpn,
        ClientAuth.NONE,
        null,
        false);
  }

  /**
   * Sends a header, such as {@code token} or {@code hasleader}, with all later calls; null ends
   * that.
   */
  public void header(String name, @Nullable String value) {
    metadata.compute(name, (same, old) -> value);
  }

  /**
   * Makes a unary call.
   *
   * @param method such as {@code etcdserverpb.KV/Put}
   * @param answer the default instance of the answer's type
   * @throws StatusRuntimeException if the call fails or its time is over
   */
  public <A extends Message> A call(String method, Message request, A answer, Duration timeout) {
    try (GrpcStream<A> stream =
        open(method, answer, CallOptions.DEFAULT.withDeadlineAfter(timeout))) {
      stream.send(request);
      stream.halfClose();
      A first = stream.next(timeout);
      // Closing the call before its status has come would reset the stream.
      if (first == null || stream.next(timeout) != null) {
        throw (stream.hasEnded() || first != null ? Status.INTERNAL : Status.DEADLINE_EXCEEDED)
            .withDescription(method + " did not give one answer")
            .asRuntimeException();
      }
      return first;
    }
  }

  /** Opens a stream without a deadline. The arguments are those of {@link #call}. */
  public <A extends Message> GrpcStream<A> open(String method, A answer) {
    return open(method, answer, CallOptions.DEFAULT);
  }

  private <A extends Message> GrpcStream<A> open(String method, A answer, CallOptions options) {
    // Callers pace their own attempts; gRPC would wait up to two minutes between them.
    channel.resetConnectBackoff();
    Metadata headers = new Metadata();
    metadata.forEach((name, value) ->
        headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
    return new GrpcStream<>(channel.newCall(describe(method, answer), options), headers);
  }

  /** Describes a method to grpc-java. The arguments are those of {@link #call}. */
  static <A extends Message> MethodDescriptor<Message, A> describe(String method, A answer) {
    return MethodDescriptor.newBuilder(new Protobuf<Message>(answer), new Protobuf<>(answer))
        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
        .setFullMethodName(method)
        .build();
  }

  /** Cancels all calls and closes the connection. */
  @Override
  public void close() {
    channel.shutdownNow();
  }

  /** Writes any message, and reads those of one type. */
  private record Protobuf<M extends Message>(M prototype)
      implements MethodDescriptor.Marshaller<M> {
    @Override
    public InputStream stream(M message) {
      return new ByteArrayInputStream(message.toByteArray());
    }

    @Override
    @SuppressWarnings("unchecked") // A message's parser makes messages of its class.
    public M parse(InputStream in) {
      try {
        return (M)
            prototype
                .getParserForType()
                .parseFrom(
                    in instanceof KnownLength ? in.readNBytes(in.available()) : in.readAllBytes());
      } catch (IOException e) {
        throw Status.INTERNAL
            .withDescription("an unreadable answer")
            .withCause(e)
            .asRuntimeException();
      }
    }
  }
}
