package dev.balsa.server.transport;

import dev.balsa.core.Bytes;
import dev.balsa.node.RequestLifecycle.Outcome;
import dev.balsa.server.config.ServiceSettings;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.error.Reply;
import dev.balsa.server.limits.ClientAccount;
import dev.balsa.server.limits.ClientName;
import dev.balsa.server.rpc.Exchange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** One request of HTTP/1.1 and its answer, whole or in chunks. */
public final class HttpExchange extends Exchange {
  /**
   * The request.
   *
   * @param method of HTTP
   * @param path without the query
   * @param query the parameters of the path; commas join the values of a repeated one
   * @param body the whole of it
   */
  public record Asked(String method, String path, Map<String, String> query, Bytes body) {}

  private final ChannelHandlerContext context;
  private final Asked asked;

  private final boolean keepAlive;
  private final HttpVersion version;
  private final Runnable afterwards;

  private final ChannelFutureListener gone = closed -> abandon();
  private HttpHeaders headers = EmptyHttpHeaders.INSTANCE;
  private @Nullable ScheduledFuture<?> timeout;
  private IntConsumer endListener = code -> {};
  private volatile boolean chunked;
  private @Nullable String allowedOrigin;

  /**
   * Creates one.
   *
   * @param client its account; the answer's length is counted there
   * @param keepAlive what the answer says of the connection's future
   * @param afterwards run on the connection's thread once the answer has left
   */
  public HttpExchange(
      ChannelHandlerContext context,
      Asked asked,
      ClientAccount client,
      HttpVersion version,
      boolean keepAlive,
      Runnable afterwards) {
    super(client, context.executor());
    this.context = context;
    this.asked = asked;

    this.version = version;
    this.keepAlive = keepAlive;
    this.afterwards = afterwards;
  }

  public Asked asked() {
    return asked;
  }

  /**
   * Ends the work for the request when its connection ends. This is noticed only by reading, so one
   * read is requested; its data waits for its turn.
   */
  @Override
  public void endWithConnection() {
    ChannelFuture closed = context.channel().closeFuture();
    closed.removeListener(gone);
    closed.addListener(gone);
    if (isOpen()) {
      context.channel().read();
    } else {
      closed.removeListener(gone);
    }
  }

  private void abandon() {
    lifecycle.giveUp();
    endListener.accept(ApiError.CANCELLED);
  }

  void dispatched(HttpHeaders newHeaders, @Nullable ScheduledFuture<?> newTimeout) {
    headers = newHeaders;
    timeout = newTimeout;
  }

  /** Whether a web page may ask. If it belongs to another site, the answer tells the browser so. */
  boolean admitOrigin(String origin, ServiceSettings settings) {
    allowedOrigin = settings.allows(origin) ? origin : null;
    return allowedOrigin != null || AllowedHosts.isOwn(origin, headers.get(HttpHeaderNames.HOST));
  }

  /** Whether a browser only asks if its page may send a request, and the page may. */
  public boolean isPreflight() {
    return allowedOrigin != null && asked.method().equals("OPTIONS");
  }

  private void addCors(HttpHeaders answer) {
    if (allowedOrigin != null) {
      answer
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, allowedOrigin)
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "GET, POST")
          .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "accept, content-type, authorization")
          .set(HttpHeaderNames.VARY, "Origin");
    }
  }

  /** A header of the request, or null. */
  public @Nullable String header(String name) {
    return headers.get(name);
  }

  /** Lets the answer take as long as the client stays. */
  public void clearTimeout() {
    if (timeout != null) {
      timeout.cancel(false);
    }
    endWithConnection();
  }

  /**
   * Sets the listener that gets the code of gRPC, on the event loop, when the answer has left or
   * the client is gone.
   */
  public void onEnd(IntConsumer listener) {
    endListener = listener;
  }

  @Override
  public void sendError(ApiError error, Outcome outcome) {
    if (chunked) {
      send(new DefaultLastHttpContent(buffer(error.streamLine())), error.code());
    } else {
      send(response(error.reply(outcome)), error.code());
    }
  }

  public void answer(Reply reply) {
    if (lifecycle.answer()) {
      send(response(reply), 0);
    }
  }

  /** Sends a part of a JSON answer of unknown length; on the event loop. */
  public ChannelFuture sendChunk(String contentType, Bytes json) {
    if (!chunked) {
      chunked = true;
      HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
      head.headers()
          .set(HttpHeaderNames.CONTENT_TYPE, contentType)
          .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE);
      HttpUtil.setTransferEncodingChunked(head, true);
      HttpUtil.setKeepAlive(head, keepAlive);
      addCors(head.headers());
      context.write(head);
    }
    return context.writeAndFlush(new DefaultHttpContent(buffer(json)));
  }

  /** Ends an answer of any number of chunks; on the event loop. */
  public void finishChunks() {
    if (lifecycle.answer()) {
      send(chunked ? LastHttpContent.EMPTY_LAST_CONTENT : response(Reply.ok("")), 0);
    }
  }

  private void send(LastHttpContent last, int code) {
    context.channel().closeFuture().removeListener(gone);
    context
        .writeAndFlush(last)
        .addListener(done -> {
          endListener.accept(code);
          if (done.isSuccess()) {
            afterwards.run();
          } else {
            context.close();
          }
        });
  }

  private ByteBuf buffer(Bytes body) {
    client().spend(body.length());
    return Unpooled.wrappedBuffer(body.sharedArray(), body.sharedOffset(), body.length());
  }

  boolean isLocal() {
    return ClientName.isLocal(context.channel());
  }

  private FullHttpResponse response(Reply reply) {
    Bytes body = reply.body();
    FullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, reply.status(), buffer(body));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, reply.contentType())
        .set(HttpHeaderNames.CONTENT_LENGTH, body.length())
        .set("X-Content-Type-Options", "nosniff");
    addCors(response.headers());
    reply.headers().forEach(response.headers()::set);
    if (!keepAlive) {
      response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    } else if (version.equals(HttpVersion.HTTP_1_0)) {
      response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
    }
    return response;
  }

  /** Drops the bytes that the client has not read. */
  public void closeConnection() {
    context.channel().close();
  }
}
