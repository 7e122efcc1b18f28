package dev.balsa.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Stream;
import java.nio.channels.ClosedChannelException;
import org.jspecify.annotations.Nullable;

/**
 * Writes HTTP/2 DATA frames to the streams of grpc-java, which itself accepts only whole messages
 * (decision 0071). Confined to the connection's event loop.
 */
final class DataFrames {
  private final Channel channel;
  private @Nullable ChannelHandlerContext context;

  DataFrames(Channel channel) {
    this.channel = channel;
  }

  private ChannelHandlerContext context() {
    if (context == null) {
      context = channel.pipeline().context(Http2ConnectionHandler.class);
    }
    return context;
  }

  private Http2ConnectionHandler handler() {
    return (Http2ConnectionHandler) context().handler();
  }

  /** Returns the stream of the call that is starting, which grpc-java does not reveal. */
  int newestStream() {
    return handler().connection().remote().lastStreamCreated();
  }

  /**
   * Writes and releases data, subject to flow control. The stream's headers must have been written.
   *
   * @return a future that completes once the socket has accepted the data
   */
  ChannelFuture write(int streamId, ByteBuf data) {
    ChannelPromise written = channel.newPromise();
    Http2Stream stream = handler().connection().stream(streamId);
    if (stream == null || !stream.state().localSideOpen()) {
      data.release();
      return written.setFailure(new ClosedChannelException());
    }
    handler().encoder().writeData(context(), streamId, data, 0, false, written);
    channel.flush();
    return written;
  }
}
