package dev.balsa.net.tls;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.util.List;

/** A TLS connection in memory. */
record Link(EmbeddedChannel client, EmbeddedChannel server) implements AutoCloseable {
  static final String ACCEPTED = "accepted";

  Link(SslHandler client, SslHandler server) {
    this(channel(client), channel(server));
  }

  private static EmbeddedChannel channel(SslHandler handler) {
    handler.setHandshakeTimeoutMillis(0);
    return new EmbeddedChannel(handler);
  }

  /** Delivers all pending records; returns the first failure as the log would show it. */
  String exchange() {
    try {
      while (!client.outboundMessages().isEmpty() || !server.outboundMessages().isEmpty()) {
        deliver(client, server);
        deliver(server, client);
      }
      return ACCEPTED;
    } catch (DecoderException e) {
      return String.valueOf(TlsFailure.text(e, null));
    }
  }

  private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
    for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
      to.writeInbound(bytes);
    }
  }

  @Override
  public void close() {
    for (EmbeddedChannel each : List.of(client, server)) {
      each.pipeline().close();
      each.releaseOutbound();
    }
  }
}
