package dev.balsa.server.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import dev.balsa.core.CoreStatus;
import dev.balsa.core.HardState;
import dev.balsa.kv.codec.Origin;
import dev.balsa.kv.requests.KvException;
import dev.balsa.node.RequestLifecycle.Outcome;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.limits.ClientName;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.RequestFields;
import dev.balsa.server.rpc.RpcMethod;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A call over gRPC. */
final class GrpcCall extends Call {
  private static final Metadata.Key<String> OUTCOME = key(ApiError.OUTCOME_HEADER);
  private static final Metadata.Key<String> ACCEPT_ENCODING = key("grpc-accept-encoding");
  private static final List<String> KEPT_NAMES =
      List.of("token", "authorization", "hasleader", EXTENSIONS);
  private static final List<Metadata.Key<String>> KEPT_KEYS =
      KEPT_NAMES.stream().map(GrpcCall::key).toList();
  private static final ApiError TIMEOUT =
      ApiError.of(ApiError.UNAVAILABLE, "etcdserver: request timed out");
  private static final ApiError LEADER_FAILED =
      ApiError.of(
          ApiError.UNAVAILABLE,
          "etcdserver: request timed out, possibly due to previous leader failure");
  private static final ApiError RESPONSE_LOST =
      ApiError.of(
          ApiError.FAILED_PRECONDITION,
          "balsa: the write was applied, but this member has no memory for the "
              + "response; do not retry");

  private final GrpcServer server;
  private final GrpcConnection connection;
  private final ServerCall<ByteString, ByteString> call;

  /**
   * Only the values that services read, because the rest could take more memory than the call
   * itself.
   */
  private final List<@Nullable String> metadata = new ArrayList<>(KEPT_KEYS.size());

  private final GrpcStream stream;
  private final long term;
  private final int headerBytes;
  private final @Nullable Deadline deadline = Context.current().getDeadline();
  private @Nullable ScheduledFuture<?> timeout;
  private volatile Map<String, String> responseMetadata = Map.of();
  private boolean started;
  private boolean headersSent;
  private boolean released;
  private int code;

  GrpcCall(
      GrpcServer server,
      GrpcConnection connection,
      RpcMethod method,
      ServerCall<ByteString, ByteString> call,
      Metadata metadata) {
    // Operators must be able to examine and repair a member whose clients overload it.
    super(
        method,
        method.isAdmin()
            ? server.clientLimits.exempt()
            : server.clientLimits.of(connection.client.clientName()),
        connection.client.memory(),
        connection.client.channel.eventLoop());
    this.server = server;
    this.connection = connection;
    this.call = call;
    KEPT_KEYS.forEach(key -> this.metadata.add(metadata.get(key)));
    this.stream = connection.startingStream();
    this.headerBytes = length(call.getAuthority()) + length(metadata.get(ACCEPT_ENCODING));
    this.term = server.node.coreStatus().term();
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  ServerCall.Listener<ByteString> start() {
    stream.deliverTo(this);
    if (method().type() != RpcMethod.Type.UNARY) {
      call.setOnReadyThreshold(UNSENT_BYTES_MAX);
    }
    ApiError rejected = server.clientLimits.checkRate(client());
    if (!stream.charge(retainedBytes()) && rejected == null) {
      rejected = RequestMemory.EXHAUSTED;
    }
    if (rejected != null) {
      respond(rejected);
    } else if (method().type() == RpcMethod.Type.BIDI_STREAM) {
      started = true;
      server.methods.start(this, method().prototype());
    } else {
      int millis = server.timeouts.responseTimeoutMillis();
      timeout = executor().schedule(this::expire, millis, TimeUnit.MILLISECONDS);
      stream.request();
    }
    return new Events();
  }

  /** Returns the size of the headers that this call and grpc-java retain. */
  private int retainedBytes() {
    int bytes = headerBytes;
    for (String value : metadata) {
      bytes += length(value);
    }
    return bytes;
  }

  private static int length(@Nullable String value) {
    return value == null ? 0 : value.length();
  }

  int messageBytesMax() {
    return server.messageBytesMax;
  }

  void arrived(int bytes) {
    client().spend(bytes);
  }

  /** Returns the memory that parsing adds to a message. Fails the call if it cannot be parsed. */
  long overheadBytes(ByteString message) {
    try {
      return server.fields.overheadBytes(message, method().prototype().getDescriptorForType());
    } catch (KvException tooLarge) {
      fail(tooLarge);
    } catch (IOException e) {
      malformed(e);
    }
    return 0;
  }

  void onMessage(ByteString message) {
    server.methods.receivedBytes().add(message.size());
    Parser<? extends Message> parser = method().prototype().getParserForType();
    try {
      if (isOpen()) {
        CodedInputStream in = message.newCodedInput();
        in.setRecursionLimit(RequestFields.DEPTH_MAX);
        Message request = DiscardUnknownFieldsParser.wrap(parser).parseFrom(in);
        in.checkLastTagWas(0);
        take(request);
      }
    } catch (IOException e) {
      malformed(e);
    }
  }

  private void malformed(IOException e) {
    respond(ApiError.of(ApiError.INTERNAL, "balsa: malformed protobuf request: " + e.getMessage()));
  }

  private void take(Message request) {
    if (started) {
      received(request);
    } else {
      started = true;
      stream.discardRequests();
      if (method().type() == RpcMethod.Type.SERVER_STREAM) {
        clearTimeout();
      }
      server.methods.start(this, request);
    }
  }

  void requestsEnded() {
    if (started) {
      halfClosed();
    } else {
      respond(ApiError.of(ApiError.INVALID_ARGUMENT, "balsa: the call has no request"));
    }
  }

  @Override
  public @Nullable String metadata(String name) {
    return metadata.get(KEPT_NAMES.indexOf(name));
  }

  @Override
  public @Nullable String commonName() {
    return connection.commonName;
  }

  @Override
  public boolean isJson() {
    return false;
  }

  @Override
  public Origin origin() {
    return ClientName.origin(connection.client.channel);
  }

  @Override
  public void markAuthenticated() {
    connection.client.markAuthenticated();
  }

  @Override
  public boolean isLocal() {
    return ClientName.isLocal(connection.client.channel);
  }

  @Override
  public void responseMetadata(Map<String, String> entries) {
    responseMetadata = entries;
  }

  private static Metadata trailers(Map<String, String> entries) {
    Metadata trailers = new Metadata();
    entries.forEach((name, value) -> trailers.put(key(name), value));
    return trailers;
  }

  /** grpc-java flushes in a later task, and a batch of reads must not exceed the budget first. */
  @Override
  protected boolean tryReserveWhole(long bytes) {
    return bytes <= GrpcStream.CALL_BYTES || connection.client.tryReserveOutput(bytes);
  }

  @Override
  protected void respondWhole(Message response) {
    ByteString encoded = response.toByteString();
    onLoop(() -> {
      if (lifecycle.complete()) {
        write(encoded);
        close(Status.OK, trailers(responseMetadata));
      }
    });
  }

  @Override
  public void clearTimeout() {
    cancelTimeout();
    if (!stream.keepRequest()) {
      respond(RequestMemory.EXHAUSTED);
    }
  }

  private void cancelTimeout() {
    if (timeout != null) {
      timeout.cancel(false);
      timeout = null;
    }
  }

  /** Does nothing, because gRPC cancels all calls when their connection closes. */
  @Override
  public void cancelOnDisconnect() {}

  @Override
  public void send(Message response) {
    sendEncoded(response.toByteString());
  }

  @Override
  public void sendEncoded(ByteString response) {
    if (isOpen()) {
      write(response);
    }
  }

  private void write(ByteString response) {
    sendHeaders();
    sent(response.size());
    call.sendMessage(response);
  }

  private void sendHeaders() {
    if (!headersSent) {
      headersSent = true;
      call.sendHeaders(new Metadata());
    }
  }

  private void sent(int bytes) {
    client().spend(bytes);
    server.methods.sentBytes().add(bytes);
  }

  /** grpc-java writes the headers in the next task of the event loop. */
  @Override
  protected void startPieces() {
    cancelTimeout();
    stream.responding();
    sendHeaders();
  }

  @Override
  public Future<Void> sendPiece(ByteBuf piece) {
    sent(piece.readableBytes());
    return stream.write(piece);
  }

  @Override
  public void finish() {
    if (lifecycle.complete()) {
      onLoop(() -> close(Status.OK, trailers(responseMetadata)));
    }
  }

  @Override
  public void abort() {
    connection.client.abort();
  }

  @Override
  protected boolean canRedirect() {
    return !isBalsaClient();
  }

  @Override
  protected boolean isBalsaClient() {
    return connection.isBalsaClient();
  }

  @Override
  protected void goAway() {
    connection.goAway();
  }

  @Override
  protected void redirect() {
    if (lifecycle.complete()) {
      connection.goAway();
      connection.client.execute(stream::redirect);
    }
  }

  @Override
  protected long deadlineNanos() {
    return deadline == null ? 0 : System.nanoTime() + deadline.timeRemaining(TimeUnit.NANOSECONDS);
  }

  @Override
  public boolean isReady() {
    return isOpen() && call.isReady();
  }

  @Override
  protected void requestNext() {
    stream.request();
  }

  /**
   * Maps "no leader" to a timeout, as etcd does, because the node reports it only after waiting for
   * a leader.
   */
  @Override
  protected ApiError errorOf(Throwable failure) {
    ApiError error = ApiError.of(failure);
    return error.equals(ApiError.NO_LEADER) && !usesExtensions() ? TIMEOUT : error;
  }

  @Override
  protected void sendError(ApiError error, Outcome outcome) {
    ApiError reported =
        switch (outcome) {
          case NOT_DONE -> error.code() == ApiError.DEADLINE_EXCEEDED ? TIMEOUT : error;
          case UNKNOWN -> error.code() == ApiError.INTERNAL ? error : unknownOutcome();
          case DONE -> RESPONSE_LOST;
        };
    Metadata trailers = trailers(reported.headers());
    trailers.put(OUTCOME, outcome.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    boolean retryable = outcome == Outcome.NOT_DONE && reported.code() == ApiError.UNAVAILABLE;
    onLoop(() -> {
      if (retryable && headersSent && method().type() == RpcMethod.Type.UNARY && canRedirect()) {
        // After part of a message, grpc-go reports any status as INTERNAL, which is not retried.
        connection.client.execute(stream::redirect);
      } else {
        close(Status.fromCodeValue(reported.code()).withDescription(reported.message()), trailers);
      }
    });
  }

  private ApiError unknownOutcome() {
    CoreStatus now = server.node.coreStatus();
    return now.term() == term && now.leader() != HardState.NONE ? TIMEOUT : LEADER_FAILED;
  }

  private void close(Status status, Metadata trailers) {
    if (!released) {
      code = status.getCode().value();
      stream.finish();
      call.close(status, trailers);
    }
  }

  private void release(int lastCode) {
    released = true;
    cancelTimeout();
    stream.finish();
    ended(lastCode);
  }

  private final class Events extends ServerCall.Listener<ByteString> {
    @Override
    public void onReady() {
      becameReady();
    }

    @Override
    public void onComplete() {
      release(code);
    }

    @Override
    public void onCancel() {
      release(ApiError.CANCELLED);
    }
  }
}
