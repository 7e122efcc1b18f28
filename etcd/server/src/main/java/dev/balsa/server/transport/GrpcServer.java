package dev.balsa.server.transport;

import dev.balsa.log.AsyncLogger;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.server.config.GrpcSettings;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.limits.ClientLimits;
import dev.balsa.server.rpc.CallGate;
import dev.balsa.server.rpc.MethodTable;
import dev.balsa.server.rpc.RequestFields;
import dev.balsa.server.rpc.RpcMethod;
import dev.balsa.server.rpc.ServedMember;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalServerChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.SocketAddress;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Passes the client port's HTTP/2 connections to grpc-java (decision 0029). Thread-safe.
 *
 * <p>grpc-java listens on an in-process channel. Each connection is injected into that channel as
 * if it had been accepted there, and keeps its event loop and TLS handler.
 */
public final class GrpcServer implements AutoCloseable {
  private static final System.Logger LOG = AsyncLogger.of(GrpcServer.class);

  private static final Attributes.Key<GrpcConnection> CONNECTION =
      Attributes.Key.create("connection");

  /**
   * The margin by which a message may exceed the command limit, as in etcd, so that a slightly
   * oversized request fails with etcd's error.
   */
  private static final int OVERHEAD_BYTES = 512 << 10;

  private static final int DRAIN_MILLIS = 2000;

  final MethodTable methods;
  final CallGate gate;
  final RaftNode node;
  final ClientLimits clientLimits;
  final RequestFields fields;
  final ServerSettings.Timeouts timeouts;
  final int messageBytesMax;
  private final ServerSettings settings;

  /** Keyed by the identity of the remote address, because those of Unix sockets are all equal. */
  private final Map<SocketAddress, GrpcConnection> connections =
      Collections.synchronizedMap(new IdentityHashMap<>());

  private final LocalServerChannel listener = new LocalServerChannel();
  private final AcceptLoop acceptLoop = new AcceptLoop();
  private @Nullable CompletableFuture<Server> server;
  private volatile boolean stopping;

  /**
   * Creates the server. grpc-java is loaded lazily, because many members never receive a gRPC
   * connection.
   */
  public GrpcServer(
      ServedMember member,
      ServerSettings settings,
      MethodTable methods,
      CallGate gate,
      ClientLimits clientLimits) {
    this.methods = methods;
    this.gate = gate;
    this.node = member.node();
    this.clientLimits = clientLimits;
    this.fields = RequestFields.within(settings.memoryBytes());
    this.timeouts = settings.timeouts();
    this.settings = settings;
    this.messageBytesMax = member.limits().commandBytesMax() + OVERHEAD_BYTES;
  }

  /**
   * Takes over a connection. Must be called on its event loop.
   *
   * @param installed runs on the event loop once the gRPC handlers have been added to the pipeline
   */
  void serve(ClientConnection client, Runnable installed) {
    Channel channel = client.channel;
    started()
        .whenCompleteAsync(
            (running, failure) -> {
              if (failure != null) {
                LOG.log(Level.ERROR, "cannot start the gRPC server", failure);
                channel.close();
              } else if (listener.isOpen() && channel.isActive()) {
                listener.pipeline().fireChannelRead(channel);
                client.execute(() -> install(client, installed));
              }
            },
            acceptLoop);
  }

  private void install(ClientConnection client, Runnable installed) {
    Channel channel = client.channel;
    Http2ConnectionHandler http2 = channel.pipeline().get(Http2ConnectionHandler.class);
    // A connection that is installed during shutdown could miss the GOAWAY.
    if (http2 == null || !channel.isActive() || stopping) {
      client.abort();
      return;
    }
    SocketAddress remote = channel.remoteAddress();
    GrpcConnection connection =
        new GrpcConnection(client, http2, settings.requests().headerBytesMax());
    connections.put(remote, connection);
    channel.closeFuture().addListener(closed -> connections.remove(remote, connection));
    connection.install();
    installed.run();
  }

  private synchronized CompletableFuture<Server> started() {
    if (server == null) {
      server =
          CompletableFuture.supplyAsync(
              this::start, Thread.ofPlatform().daemon().name("balsa-grpc-start")::start);
    }
    return server;
  }

  private Server start() {
    GrpcSettings grpc = settings.grpc();
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(LocalAddress.ANY)
            .channelFactory(() -> listener)
            .bossEventLoopGroup(acceptLoop)
            .workerEventLoopGroup(acceptLoop)
            .withChildOption(ChannelOption.ALLOCATOR, ByteBufAllocator.DEFAULT)
            // Unix sockets lack this option, and HttpPort has set it for TCP.
            .withChildOption(ChannelOption.SO_KEEPALIVE, null)
            .directExecutor()
            .flowControlWindow(GrpcConnection.STREAM_WINDOW_BYTES)
            .handshakeTimeout(timeouts.requestTimeoutMillis(), TimeUnit.MILLISECONDS)
            .maxInboundMetadataSize(settings.requests().headerBytesMax())
            .maxConcurrentCallsPerConnection(grpc.concurrentStreamsMax())
            .permitKeepAliveTime(grpc.keepAliveMinMillis(), TimeUnit.MILLISECONDS)
            .permitKeepAliveWithoutCalls(true)
            .addTransportFilter(new ConnectionFilter());
    if (grpc.keepAliveIntervalMillis() > 0 && grpc.keepAliveTimeoutMillis() > 0) {
      builder
          .keepAliveTime(grpc.keepAliveIntervalMillis(), TimeUnit.MILLISECONDS)
          .keepAliveTimeout(grpc.keepAliveTimeoutMillis(), TimeUnit.MILLISECONDS);
    } else {
      builder.keepAliveTime(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    }
    methods.methods().stream()
        .collect(Collectors.groupingBy(method -> method.descriptor().getService().getFullName()))
        .forEach((name, ofService) -> builder.addService(service(name, ofService)));
    try {
      return builder.build().start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ServerServiceDefinition service(String name, List<RpcMethod> ofService) {
    ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(name);
    BytesMarshaller bytes = new BytesMarshaller();
    for (RpcMethod method : ofService) {
      // For a unary method, grpc-java would hold back the headers, and would fail a call whose
      // message it has not seen; see GrpcConnection.write.
      MethodDescriptor.MethodType type =
          method.type() == RpcMethod.Type.BIDI_STREAM
              ? MethodDescriptor.MethodType.BIDI_STREAMING
              : MethodDescriptor.MethodType.SERVER_STREAMING;
      service.addMethod(
          MethodDescriptor.newBuilder(bytes, bytes)
              .setType(type)
              .setFullMethodName(name + "/" + method.descriptor().getName())
              .build(),
          (call, metadata) ->
              new GrpcCall(
                      this,
                      Objects.requireNonNull(call.getAttributes().get(CONNECTION)),
                      method,
                      call,
                      metadata)
                  .start());
    }
    return service.build();
  }

  /** Sends GOAWAY to all clients. Their calls continue, including those that are on the way. */
  public void shutdown() {
    stopping = true;
    running().ifPresent(Server::shutdown);
  }

  /** Waits up to two seconds until the clients have acknowledged GOAWAY and have no calls. */
  public void awaitDisconnected() throws InterruptedException {
    Optional<Server> running = running();
    if (running.isPresent()) {
      running.get().awaitTermination(DRAIN_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private synchronized Optional<Server> running() {
    return Optional.ofNullable(server).map(starting -> starting.exceptionally(_ -> null).join());
  }

  /** Cancels the remaining calls. */
  @Override
  public void close() {
    running().ifPresent(Server::shutdownNow);
    acceptLoop.shutdownGracefully(0, DRAIN_MILLIS, TimeUnit.MILLISECONDS);
  }

  private final class ConnectionFilter extends ServerTransportFilter {
    @Override
    public Attributes transportReady(Attributes transport) {
      GrpcConnection connection = connections.get(transport.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
      return transport.toBuilder().set(CONNECTION, connection).build();
    }
  }

  /** Runs the listener channel, and leaves connections on their existing event loops. */
  private static final class AcceptLoop extends DefaultEventLoop {
    AcceptLoop() {
      super(new DefaultThreadFactory("balsa-grpc-accept", true));
    }

    @Override
    public ChannelFuture register(Channel channel) {
      return channel.isRegistered() || !channel.isOpen()
          ? channel.newSucceededFuture()
          : super.register(channel);
    }
  }
}
