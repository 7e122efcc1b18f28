package dev.balsa.internal.remote;

import dev.balsa.core.Bytes;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.Response;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The protocol that applies a client's writes at most once. Confined to the event loop. */
sealed interface Writes permits SessionWrites, EtcdWrites {
  /** How long the caller of a write waits, and whether it has given up earlier. */
  record Caller(Deadline deadline, BooleanSupplier isWithdrawn) {}

  /**
   * Sends a write; see {@link dev.balsa.internal.backend.Backend#write}.
   *
   * @param encoded the result of {@link dev.balsa.kv.Commands#encodeRequest} for the request
   */
  CompletableFuture<Response> write(Request request, Bytes encoded, Caller caller);

  /** Sends a command to a state machine; see {@link dev.balsa.internal.backend.Backend#apply}. */
  CompletableFuture<Bytes> apply(String machine, Bytes command);

  /** Asks the cluster to release the client's state, which would otherwise expire. */
  CompletableFuture<?> close();
}
