package dev.balsa.internal.grpc;

import dev.balsa.etcd.client.ClientException;
import dev.balsa.internal.remote.TransportException;
import dev.balsa.internal.remote.TransportException.Kind;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import io.grpc.Status;
import java.util.concurrent.CompletionException;

/** Converts the failures of gRPC calls to those that a transport reports. */
final class CallFailures {
  private CallFailures() {}

  /** Returns a {@link KvException} or a {@link TransportException}. */
  static RuntimeException convert(Throwable thrown) {
    return switch (thrown) {
      case CompletionException e when e.getCause() != null -> convert(e.getCause());
      case TransportException e -> e;
      case ClientException e -> convertCall(e);
      case LinkageError e ->
          new TransportException(Kind.UNKNOWN, "a library is missing or incompatible: " + e, e);
      default -> new TransportException(Kind.UNKNOWN, "malformed response: " + thrown, thrown);
    };
  }

  private static RuntimeException convertCall(ClientException failure) {
    String message = String.valueOf(failure.getMessage()).replaceFirst("^balsa: ", "");
    if (exceedsMessageSize(failure)) {
      return new KvException(failure.responded() ? KvError.TOO_LARGE : KvError.RESPONSE_TOO_LARGE);
    }
    if (mayHaveEffect(failure)) {
      // The call may only have prepared a write, such as by opening a session, which is then
      // rejected with this message. So only the code that knows the purpose states the outcome.
      String cause = message.replaceFirst(" after the request was sent.*", "");
      return new TransportException(Kind.UNKNOWN, cause, failure);
    }
    for (KvError error : KvError.values()) {
      if (error.text().equals(failure.reason())) {
        return new KvException(error);
      }
    }
    Kind kind =
        switch (failure.code()) {
          case UNIMPLEMENTED -> Kind.UNIMPLEMENTED;
          // Not every member has the state machine, or can decode the command.
          case FAILED_PRECONDITION ->
              failure.reason().startsWith("balsa: ") ? Kind.UNIMPLEMENTED : Kind.NOT_SENT;
          case RESOURCE_EXHAUSTED -> Kind.OVERLOADED;
          default -> Kind.NOT_SENT;
        };
    return new TransportException(kind, message, failure);
  }

  /** Returns whether a failure comes from etcd's proxy, which replaces the status of an error. */
  static boolean isFromProxy(Throwable thrown) {
    Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    return failure instanceof ClientException e
        && e.code() == Status.Code.UNKNOWN
        && e.reason().equals(KvError.LEASE_NOT_FOUND.text());
  }

  /** The gRPC layer of the server rejected the request, or that of the client the response. */
  private static boolean exceedsMessageSize(ClientException failure) {
    return failure.code() == Status.Code.RESOURCE_EXHAUSTED
        && (failure.reason().startsWith("grpc: received message larger than max")
            || failure.reason().startsWith("gRPC message exceeds maximum size"));
  }

  /**
   * etcd reports no outcome, but returns two errors only before it proposes a write. "Database
   * space exceeded" is not among them: etcd applies the write that exceeds its quota.
   */
  private static boolean mayHaveEffect(ClientException failure) {
    return switch (failure) {
      case ClientException.NotDone _ -> false;
      case ClientException.Rejected _ -> false;
      case ClientException.ResponseLost _ -> true;
      case ClientException.Unknown e ->
          !e.reason().equals("etcdserver: no leader")
              && !e.reason().equals("etcdserver: too many requests");
    };
  }
}
