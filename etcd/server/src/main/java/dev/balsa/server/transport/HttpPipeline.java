package dev.balsa.server.transport;

import dev.balsa.log.AsyncLogger;
import dev.balsa.log.LogRateLimiter;
import dev.balsa.net.tls.Certificates;
import dev.balsa.net.tls.CurrentCertificates;
import dev.balsa.net.tls.TlsFailure;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.limits.ClientLimits;
import dev.balsa.server.limits.Connections;
import dev.balsa.server.limits.FairQuota;
import dev.balsa.server.memory.MemoryBudget;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sets up a connection: its admission, TLS, and then HTTP/1.1 or gRPC. */
public final class HttpPipeline extends ChannelInitializer<Channel> {
  private static final System.Logger LOG = AsyncLogger.of(HttpPipeline.class);
  private static final int CHUNK_BYTES_MAX = 64 << 10;

  /** One read returns at most 64 KiB, and a request is at least 18 bytes. */
  private static final int REQUESTS_AHEAD_MAX = 4096;

  private final ServerSettings settings;
  private final Connections connections;
  private final Routes routes;
  private final ClientLimits clientLimits;
  private final AllowedHosts hosts;
  private final @Nullable Certificates certificates;
  private final MemoryBudget budget;
  private final FairQuota bodies;
  private final @Nullable GrpcServer grpc;
  private final LogRateLimiter rejections = new LogRateLimiter();

  /**
   * Creates an initializer. TLS is enabled if {@code certificates} is not null, and gRPC if {@code
   * grpc} is not null.
   */
  public HttpPipeline(
      ServerSettings settings,
      Connections connections,
      Routes routes,
      ClientLimits clientLimits,
      AllowedHosts hosts,
      @Nullable Certificates certificates,
      MemoryBudget budget,
      FairQuota bodies,
      @Nullable GrpcServer grpc) {
    this.settings = settings;
    this.connections = connections;
    this.routes = routes;
    this.clientLimits = clientLimits;
    this.hosts = hosts;
    this.certificates = certificates;
    this.budget = budget;
    this.bodies = bodies;
    this.grpc = grpc;
  }

  @Override
  protected void initChannel(Channel channel) {
    Connections.Admitted admitted = connections.admit(channel);
    if (admitted == null) {
      channel.close();
    } else if (certificates == null) {
      install(channel.pipeline(), admitted);
    } else {
      // Auto-read is off, so no data arrives before the handlers are installed.
      certificates.refresh(
          current -> channel.eventLoop().execute(() -> secure(channel, admitted, current)));
    }
  }

  private void secure(Channel channel, Connections.Admitted admitted, CurrentCertificates current) {
    if (channel.isActive()) {
      SslHandler tls = current.newServerHandler();
      SocketAddress remote = channel.remoteAddress();
      tls.handshakeFuture()
          .addListener(done -> {
            if (!done.isSuccess()) {
              logRejection(remote, TlsFailure.text(done.cause(), current.own()));
            }
          });
      tls.engine()
          .setHandshakeApplicationProtocolSelector(
              (engine, offered) -> ProtocolSwitch.applicationProtocol(offered));
      channel.pipeline().addLast(tls);
      install(channel.pipeline(), admitted);
      channel.pipeline().fireChannelActive();
    }
  }

  /**
   * Logs a failed handshake. The reason is null if the client merely disconnected, as TCP health
   * checks do.
   */
  private void logRejection(SocketAddress remote, @Nullable String reason) {
    if (reason != null) {
      // The reason can quote names that the client chose.
      String text =
          "rejected a TLS connection from " + remote + ": " + reason.replaceAll("\\p{Cntrl}", "?");
      String line = rejections.pass(text, System.nanoTime());
      if (line != null) {
        LOG.log(System.Logger.Level.WARNING, line);
      }
    }
  }

  private void install(ChannelPipeline pipeline, Connections.Admitted admitted) {
    if (grpc == null) {
      installHttp(pipeline, admitted);
    } else {
      pipeline.addLast(
          new ProtocolSwitch(
              grpc,
              admitted,
              settings.timeouts().idleTimeoutMillis(),
              () -> installHttp(pipeline, admitted)));
    }
  }

  private void installHttp(ChannelPipeline pipeline, Connections.Admitted admitted) {
    HttpDecoderConfig http =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(settings.requests().headerBytesMax())
            .setMaxHeaderSize(settings.requests().headerBytesMax())
            .setMaxChunkSize(CHUNK_BYTES_MAX);
    pipeline
        .addLast(new HttpServerCodec(http, REQUESTS_AHEAD_MAX))
        .addLast(
            new IdleStateHandler(
                true, 0, settings.timeouts().writeTimeoutMillis(), 0, TimeUnit.MILLISECONDS))
        .addLast(new RequestReader(settings, budget, bodies, routes, clientLimits, hosts, admitted));
  }
}
