package dev.balsa.server.client;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletionException;

/**
 * A failed call of a {@link GrpcClient}, for modules that do not know gRPC.
 *
 * @param text the words of the server, or of the connection
 * @param isTransient whether no member served the call, so that a later one may succeed
 */
public record GrpcFailure(String text, boolean isTransient) {
  /** Describes the exception of a call. Throws any other exception again. */
  public static GrpcFailure of(RuntimeException thrown) {
    Throwable direct = thrown instanceof CompletionException ? thrown.getCause() : thrown;
    if (!(direct instanceof StatusRuntimeException failed)) {
      throw thrown;
    }
    Status status = failed.getStatus();
    Throwable cause = status.getCause();
    String text = cause == null ? status.getDescription() : cause.getMessage();
    boolean isTransient =
        switch (status.getCode()) {
          case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, UNAUTHENTICATED -> true;
          default -> cause instanceof IOException;
        };
    return new GrpcFailure(Objects.requireNonNullElse(text, status.getCode().name()), isTransient);
  }
}
