package dev.balsa.internal.requests;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The destination of a data structure's requests: the cluster or a transaction. */
public interface StoreRequests {
  /** Creates a write request. */
  <R extends Response> PendingResult<?, R> write(Request request, Class<R> kind);

  /** Creates a write whose response is not needed, so that a transaction need not read for it. */
  default PendingResult<?, @Nullable Void> writeBlind(RequestOp operation) {
    return write(operation, Response.class).<@Nullable Void>as(done -> null);
  }

  /** Creates a linearizable read of a range in ascending or descending key order. */
  PendingResult<?, RangeResponse> range(RangeRequest range);

  /**
   * Creates a read from memory; see {@link dev.balsa.internal.backend.Replica#read}.
   *
   * @param structure all keys of the data structure, which a client copies
   */
  PendingResult<?, RangeResponse> cached(
      RangeRequest structure, RangeRequest range, long staleMillisMax);

  /** Creates a read that may be stale, as the first guess of a conditional write. */
  default PendingResult<?, RangeResponse> guess(RangeRequest range) {
    return range(range);
  }

  /** Waits until the caller may start a read-modify-write of a key. */
  Steps<ContentionBackoff.Permit> acquirePermit(Bytes key);

  /** Implements {@link KeyWrite#await}. */
  default <T extends @Nullable Object> T await(KeyWrite<T> write) {
    return write.steps().await();
  }

  /** Implements {@link KeyWrite#async}. */
  <T extends @Nullable Object> CompletableFuture<T> async(KeyWrite<T> write);

  /** Sends a write of several keys after the earlier asynchronous writes of each, and waits. */
  default void writeInOrder(RequestOp operation) {
    writeBlind(operation).await();
  }

  /** Returns the requests of the instance, outside any transaction. */
  Requests cluster();
}
