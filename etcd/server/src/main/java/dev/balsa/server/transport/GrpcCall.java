package dev.balsa.server.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import dev.balsa.core.CoreStatus;
import dev.balsa.core.HardState;
import dev.balsa.kv.requests.KvException;
import dev.balsa.node.RequestLifecycle.Outcome;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.limits.ClientName;
import dev.balsa.server.limits.Connections;
import dev.balsa.server.limits.Reservation;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.RpcMethod;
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
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A call over gRPC. */
final class GrpcCall extends Call {
  private static final Metadata.Key<String> OUTCOME = key(ApiError.OUTCOME_HEADER);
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

  /** Messages up to this size are not charged, because the call limit covers them. */
  private static final int SMALL_BYTES = 2048;

  /** The write timeout is extended by one millisecond for this many response bytes. */
  private static final int BYTES_PER_MILLI = 256;

  private final GrpcServer server;
  private final GrpcConnection connection;
  private final ServerCall<ByteString, ByteString> call;

  /**
   * Only the values that services read, because the rest could take more memory than the call
   * itself.
   */
  private final List<@Nullable String> metadata = new ArrayList<>(KEPT_KEYS.size());

  private final Reservation callSlots;
  private final Reservation bodyReservation;
  private final long term;
  private final int streamId;
  private @Nullable ScheduledFuture<?> timeout;
  private volatile Map<String, String> responseMetadata = Map.of();
  private long arrivedBytes;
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
            : server.clientLimits.of(connection.clientName),
        connection.memory,
        connection.channel.eventLoop());
    this.server = server;
    this.connection = connection;
    this.call = call;
    this.streamId = connection.frames.newestStream();
    KEPT_KEYS.forEach(key -> this.metadata.add(metadata.get(key)));
    this.callSlots = new Reservation(server.calls, client().calls);
    this.bodyReservation = new Reservation(server.bodies, client().bodies);
    this.term = server.node.coreStatus().term();
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  ServerCall.Listener<ByteString> start() {
    connection.callStarted();
    ArrivalTracer.CURRENT.get().reportTo(this::arrived);
    if (method().type() != RpcMethod.Type.UNARY) {
      call.setOnReadyThreshold(UNSENT_BYTES_MAX);
    }
    ApiError rejected = server.clientLimits.checkRate(client());
    rejected =
        rejected == null
            ? server.clientLimits.rejection(client(), callSlots.resize(slotCount()), "open calls")
            : rejected;
    if (rejected != null) {
      respond(rejected);
    } else if (method().type() == RpcMethod.Type.BIDI_STREAM) {
      started = true;
      server.methods.start(this, method().prototype());
    } else {
      setTimeout(server.timeouts.responseTimeoutMillis(), this::expire);
      call.request(1);
    }
    return new Events();
  }

  /** Returns the number of call slots to charge. A call with large headers counts as several. */
  private int slotCount() {
    int bytes = Objects.requireNonNullElse(call.getAuthority(), "").length();
    for (String value : metadata) {
      bytes += value == null ? 0 : value.length();
    }
    return 1 + bytes / SMALL_BYTES;
  }

  private void arrived(long bytes) {
    if (bytes > 0) {
      arrivedBytes += bytes;
      client().spend(bytes);
      server.methods.receivedBytes().add(bytes);
      charge(arrivedBytes);
    }
  }

  /** Charges bytes to the request body quota, and fails the call if it is exhausted. */
  private void charge(long bytes) {
    if (bytes > SMALL_BYTES && isOpen()) {
      ApiError rejected =
          server.clientLimits.rejection(client(), bodyReservation.resize(bytes), "request memory");
      if (rejected != null) {
        respond(rejected);
      }
    }
  }

  private void take(Message request) {
    if (started) {
      arrivedBytes = 0;
      bodyReservation.release();
      received(request);
    } else {
      started = true;
      if (method().type() == RpcMethod.Type.SERVER_STREAM) {
        clearTimeout();
      }
      server.methods.start(this, request);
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
  public boolean isLocal() {
    return ClientName.isLocal(connection.channel);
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

  @Override
  protected void respondWhole(Message response) {
    ByteString encoded = response.toByteString();
    onLoop(() -> {
      charge(encoded.size());
      if (lifecycle.answer()) {
        write(encoded);
        close(Status.OK, trailers(responseMetadata));
        if (encoded.size() > SMALL_BYTES) {
          // A closed call cannot be canceled, so only closing the connection frees the bytes.
          setTimeout(
              server.timeouts.writeTimeoutMillis() + encoded.size() / BYTES_PER_MILLI, this::abort);
        }
      }
    });
  }

  private void setTimeout(int millis, Runnable expired) {
    clearTimeout();
    timeout = executor().schedule(expired, millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void clearTimeout() {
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
    sendHeaders();
  }

  @Override
  public Future<Void> sendPiece(ByteBuf piece) {
    sent(piece.readableBytes());
    return connection.frames.write(streamId, piece);
  }

  @Override
  public void finish() {
    if (lifecycle.answer()) {
      onLoop(() -> close(Status.OK, trailers(responseMetadata)));
    }
  }

  @Override
  public void abort() {
    Connections.abort(connection.channel);
  }

  @Override
  public boolean isReady() {
    return isOpen() && call.isReady();
  }

  @Override
  protected void requestNext() {
    call.request(1);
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
    onLoop(() ->
        close(Status.fromCodeValue(reported.code()).withDescription(reported.message()), trailers));
  }

  private ApiError unknownOutcome() {
    CoreStatus now = server.node.coreStatus();
    return now.term() == term && now.leader() != HardState.NONE ? TIMEOUT : LEADER_FAILED;
  }

  private void close(Status status, Metadata trailers) {
    if (!released) {
      code = status.getCode().value();
      if (method().type() == RpcMethod.Type.SERVER_STREAM) {
        // The status is queued behind the unread messages, and the call holds its quotas until it
        // is sent.
        setTimeout(server.timeouts.idleTimeoutMillis(), this::abort);
      }
      call.close(status, trailers);
    }
  }

  private void release(int lastCode) {
    released = true;
    clearTimeout();
    bodyReservation.release();
    callSlots.release();
    connection.callEnded();
    ended(lastCode);
  }

  private final class Events extends ServerCall.Listener<ByteString> {
    @Override
    public void onMessage(ByteString bytes) {
      Message prototype = method().prototype();
      try {
        charge(bytes.size() + server.fields.overheadBytes(bytes, prototype.getDescriptorForType()));
        if (isOpen()) {
          take(DiscardUnknownFieldsParser.wrap(prototype.getParserForType()).parseFrom(bytes));
        }
      } catch (KvException tooLarge) {
        fail(tooLarge);
      } catch (IOException e) {
        respond(
            ApiError.of(
                ApiError.INVALID_ARGUMENT, "balsa: malformed protobuf request: " + e.getMessage()));
      }
    }

    @Override
    public void onHalfClose() {
      if (started) {
        halfClosed();
      } else {
        respond(ApiError.of(ApiError.INVALID_ARGUMENT, "balsa: the call has no request"));
      }
    }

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
