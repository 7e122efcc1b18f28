package dev.balsa.net.tcp;

import dev.balsa.net.NetLimits;
import dev.balsa.net.tls.Certificates;
import dev.balsa.net.tls.CurrentCertificates;
import dev.balsa.net.wire.WireFormatException;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens outbound TCP connections. Confined to the event loop. */
final class Connector {
  /** Limits unsent bytes in the kernel, which would delay heartbeats on a slow link. */
  private static final long UNSENT_BYTES = 128 << 10;

  private final NetContext net;
  private boolean peerUsesTls;

  Connector(NetContext net) {
    this.net = net;
  }

  /** Records how the peer last connected. If TLS is optional, this member dials the same way. */
  void peerUsesTls(boolean usesTls) {
    peerUsesTls = usesTls;
  }

  /**
   * Connects to an address, resolving it first if necessary.
   *
   * @param failed called with the reason if the attempt fails
   */
  void dial(InetSocketAddress address, Connection connection, Consumer<String> failed) {
    if (address.isUnresolved()) {
      resolve(address, connection, failed);
    } else {
      secure(address, connection, failed);
    }
  }

  /** Reloads the certificates, if TLS is enabled, and then connects. */
  private void secure(InetSocketAddress to, Connection connection, Consumer<String> failed) {
    Certificates certificates = net.certificates();
    if (certificates == null || (net.isTlsOptional() && !peerUsesTls)) {
      connect(to, null, connection, failed);
    } else {
      certificates.refresh(current -> net.execute(() -> connect(to, current, connection, failed)));
    }
  }

  private void connect(
      InetSocketAddress to,
      @Nullable CurrentCertificates tls,
      Connection connection,
      Consumer<String> failed) {
    if (connection.isClosing() || net.isClosed()) {
      return;
    }
    int frame = NetLimits.FRAME_BYTES_MAX;
    WriteBufferWaterMark marks = new WriteBufferWaterMark(frame / 4, frame + frame / 2);
    Bootstrap bootstrap =
        new Bootstrap()
            .group(net.loops().group())
            .channel(net.loops().channelType())
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, net.limits().timeouts().connectMillis())
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, marks)
            .handler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    if (tls != null) {
                      channel
                          .pipeline()
                          .addLast(tls.newClientHandler(to.getHostString(), to.getPort()));
                    }
                    channel.pipeline().addLast(connection);
                  }
                });
    if (net.loops().epoll()) {
      bootstrap.option(EpollChannelOption.TCP_NOTSENT_LOWAT, UNSENT_BYTES);
    }
    bootstrap
        .connect(to)
        .addListener((ChannelFuture done) -> {
          if (!done.isSuccess()) {
            // Netty wraps the error only to append the address, which the caller knows.
            Throwable cause = Objects.requireNonNullElse(done.cause().getCause(), done.cause());
            failed.accept(WireFormatException.text(cause));
          }
        });
  }

  /** Resolves the name on a separate thread, because a slow lookup must not delay heartbeats. */
  private void resolve(InetSocketAddress name, Connection connection, Consumer<String> failed) {
    Thread thread =
        new Thread(
            () -> {
              try {
                InetAddress host = net.hostResolver().address(name.getHostString());
                InetSocketAddress address = new InetSocketAddress(host, name.getPort());
                net.execute(() -> secure(address, connection, failed));
              } catch (UnknownHostException e) {
                String text = "unknown host " + name.getHostString();
                net.execute(() -> failed.accept(text));
              }
            },
            "balsa-net-resolver");
    thread.setDaemon(true);
    thread.start();
  }
}
