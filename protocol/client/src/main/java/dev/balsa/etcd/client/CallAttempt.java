package dev.balsa.etcd.client;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** Tracks how far one call to one endpoint got, and derives the outcome of a failure from that. */
final class CallAttempt extends ClientStreamTracer {
  private final Endpoint endpoint;
  private final Rpc<?, ?> rpc;
  private final boolean isWrite;
  private volatile boolean sent;
  private volatile boolean responded;

  CallAttempt(Endpoint endpoint, Rpc<?, ?> rpc, boolean isWrite) {
    this.rpc = rpc;
    this.endpoint = endpoint;
    this.isWrite = isWrite;
  }

  CallOptions options() {
    CallOptions limited = CallOptions.DEFAULT.withMaxInboundMessageSize(rpc.responseBytesMax());
    return limited.withStreamTracerFactory(
        new Factory() {
          @Override
          public ClientStreamTracer newClientStreamTracer(StreamInfo info, Metadata headers) {
            return CallAttempt.this;
          }
        });
  }

  /** gRPC calls this when it assigns the call to a connection, before it writes anything. */
  @Override
  public void streamCreated(Attributes transport, Metadata headers) {
    sent = true;
    endpoint.markConnected();
  }

  @Override
  public void inboundTrailers(Metadata trailers) {
    responded = true;
  }

  /**
   * Classifies a failure. A write is not done only if it was never sent or the member reports so,
   * which etcd never does. After a lost connection, a timeout or a proxy's error, it is unknown.
   */
  ClientException failure(Status status, Metadata trailers) {
    String abortReason = endpoint.abortReason();
    if (abortReason != null && !responded) {
      // gRPC's code and description depend on how far the call got.
      status = Status.UNAVAILABLE.withDescription(abortReason);
    } else if (status.getCode() == Status.Code.DEADLINE_EXCEEDED && !responded) {
      // gRPC's own description is a dump of its internal state.
      status = status.withDescription(sent ? "no response in time" : "timed out while connecting");
    } else if (status.getCode() == Status.Code.UNIMPLEMENTED
        && rpc.toString().startsWith("balsa.")) {
      status = status.withDescription("not a Balsa member, or an older version without " + rpc);
    }
    StatusRuntimeException cause = status.asRuntimeException(trailers);
    String reason = ClientException.reason(status);
    String outcome = trailers.get(Headers.OUTCOME);
    if ("done".equals(outcome)) {
      return new ClientException.ResponseLost(reason, cause);
    }
    if (responded && isRejection(status.getCode()) && !"unknown".equals(outcome)) {
      return new ClientException.Rejected(reason, cause);
    }
    if (!isWrite || !sent || "not-done".equals(outcome)) {
      return new ClientException.NotDone(endpoint + ": " + reason, cause, responded);
    }
    return new ClientException.Unknown(
        responded
            ? reason
            : endpoint + ": " + reason + " after the request was sent; it may have been applied",
        cause,
        responded);
  }

  private static boolean isRejection(Status.Code code) {
    return switch (code) {
      case INVALID_ARGUMENT,
          NOT_FOUND,
          ALREADY_EXISTS,
          PERMISSION_DENIED,
          FAILED_PRECONDITION,
          OUT_OF_RANGE,
          UNIMPLEMENTED,
          UNAUTHENTICATED ->
          true;
      default -> false;
    };
  }
}
