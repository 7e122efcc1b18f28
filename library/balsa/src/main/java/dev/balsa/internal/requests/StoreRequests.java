package dev.balsa.internal.requests;

import dev.balsa.core.Bytes;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.recipes.LocalRead;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The destination of a data structure's requests: the cluster or a transaction. */
public interface StoreRequests {
  /** Reads keys from one consistent state of the store. */
  @FunctionalInterface
  interface Reader {
    RangeResponse range(RangeRequest request);
  }

  /** Creates a write request. */
  <R extends Response> PendingResult<?, R> write(Request request, Class<R> kind);

  /** Creates a read of the current state. */
  <T extends @Nullable Object> PendingResult<?, T> read(Function<Reader, T> question);

  /** Reads the local state, which may be stale. */
  <T extends @Nullable Object> LocalRead<T> local(Function<Reader, T> question);

  /** Returns the ID of a lease that lasts at least the given time and is not renewed. */
  long expiryLease(Duration timeToLive);

  /** Waits until the caller may start a read-modify-write of a key. */
  ContentionBackoff.Permit turn(Bytes key);

  ApplicationThreads threads();

  /** Returns the deadline for a request that starts now; see {@link #isOver}. */
  long deadlineNanos();

  /** Returns whether a deadline has passed. */
  boolean isOver(long deadlineNanos);
}
