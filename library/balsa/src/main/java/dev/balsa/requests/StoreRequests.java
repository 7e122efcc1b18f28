package dev.balsa.requests;

import dev.balsa.LocalRead;
import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.member.ProgramThreads;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Where a structure sends its requests: to the cluster, or into a transaction. */
public interface StoreRequests {
  /** Reads keys of one state of the store. */
  @FunctionalInterface
  interface Reader {
    RangeResponse range(RangeRequest request);
  }

  /** A request that writes. */
  <R extends Response> PendingResult<?, R> write(Request request, Class<R> kind);

  /** A read of the present state. */
  <T extends @Nullable Object> PendingResult<?, T> read(Function<Reader, T> question);

  /** A read of this member's own memory. */
  <T extends @Nullable Object> LocalRead<T> local(Function<Reader, T> question);

  /** The id of a lease that lives at least so long from now, and is not renewed. */
  long expiryLease(Duration timeToLive);

  /** Waits until a call may read a key and then change it. */
  Turns.Turn turn(Bytes key);

  /** The threads of the program around this member. */
  ProgramThreads threads();

  /** When something that is begun now must be over, for {@link #isOver}. */
  long deadlineNanos();

  /** Whether a deadline has passed. */
  boolean isOver(long deadlineNanos);
}
