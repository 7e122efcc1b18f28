package dev.balsa.internal.backend;

import dev.balsa.core.Bytes;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A cluster as the recipes see it: an embedded member, or a connection to servers. Thread-safe.
 *
 * <p>No method blocks. Futures complete on internal threads, so dependent stages must not block and
 * must not run application code. Each completes within {@link #requestTimeoutMillis}, plus the time
 * to settle an earlier write. They fail with the exceptions that {@link Failures#convert} accepts;
 * a request that the store rejects fails with a {@link dev.balsa.kv.requests.KvException}.
 */
public interface Backend extends AutoCloseable {
  /** The maximum size of what a client reads in one request, and a transaction in all. */
  int READ_BYTES_MAX = 32 << 20;

  /**
   * Sends a write, which is applied at most once. Writes to the same key are applied in call order.
   * A write whose outcome is unknown takes effect before any write that is sent after its future
   * has failed, or never.
   */
  CompletableFuture<Response> write(Request request);

  /**
   * Like {@link #write(Request)}, for a caller that may give up. A backend that makes writes wait
   * for earlier ones of their keys rejects the write if that has happened before it is sent.
   *
   * @param isWithdrawn must not block, and must stay true once it is
   */
  default CompletableFuture<Response> write(Request request, BooleanSupplier isWithdrawn) {
    return write(request);
  }

  /** Sends a write that may be applied more than once. It does not wait for other writes. */
  CompletableFuture<Response> writeIdempotent(Request request);

  /** Sends a command to a state machine like {@link #write}, and returns its encoded result. */
  CompletableFuture<Bytes> apply(String machine, Bytes command);

  /**
   * Executes a read-only transaction on one state of the store. A range with a revision reads that
   * revision.
   */
  CompletableFuture<TxnResponse> read(TxnRequest ranges, ReadMode mode);

  /**
   * Renews a lease without waiting for other writes. A positive result guarantees that the lease
   * lasts that long from the time of this call.
   *
   * @return the TTL in seconds, or 0 if the lease does not exist
   */
  CompletableFuture<Long> renew(long lease);

  /** Reads the whole seconds until a lease expires, which are negative if it has. */
  CompletableFuture<Long> timeToLive(long lease);

  /**
   * Starts delivering the changes to a key range after a revision. The listener may be called
   * before this method returns.
   */
  Watch watch(KeyRange keys, long afterRevision, WatchListener listener);

  /**
   * Returns how often this backend has noticed that its cluster was restored from a backup. Only a
   * client can outlive a restore.
   */
  default int restores() {
    return 0;
  }

  /** Returns the store of an embedded member, or null for a client, which has to copy keys. */
  default @Nullable Replica replica() {
    return null;
  }

  /**
   * Finds out whether a transaction may contain additions and sequential puts, which etcd does not
   * have.
   */
  default CompletableFuture<Boolean> hasExtendedTransactions() {
    return CompletableFuture.completedFuture(true);
  }

  /** Returns the threads and the clock of the application. */
  ApplicationThreads threads();

  /** Returns the time after which a request without a response fails. */
  int requestTimeoutMillis();

  /** Returns the maximum number of conditions, and of operations, in a transaction. */
  int txnOpsMax();

  /**
   * Returns a future that completes normally when this backend has stopped permanently, for any
   * reason.
   */
  CompletableFuture<@Nullable Void> stopped();

  /** Ends the session and all watches, and releases all resources. Idempotent. */
  @Override
  void close();
}
