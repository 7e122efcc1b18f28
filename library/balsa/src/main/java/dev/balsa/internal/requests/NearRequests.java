package dev.balsa.internal.requests;

import dev.balsa.core.Bytes;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.Response;
import dev.balsa.recipes.LocalRead;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves reads locally while the state is fresh enough, and sends all other requests to the
 * cluster.
 *
 * @param staleMillisMax the maximum staleness of a read
 */
public record NearRequests(Requests cluster, long staleMillisMax) implements StoreRequests {
  @Override
  public <R extends Response> PendingResult<?, R> write(Request request, Class<R> kind) {
    return cluster.write(request, kind);
  }

  @Override
  public <T extends @Nullable Object> PendingResult<?, T> read(Function<Reader, T> question) {
    return cluster.state(staleMillisMax).as(view -> question.apply(view::range));
  }

  @Override
  public <T extends @Nullable Object> LocalRead<T> local(Function<Reader, T> question) {
    return cluster.local(question);
  }

  @Override
  public ContentionBackoff.Permit turn(Bytes key) {
    return cluster.turn(key);
  }

  @Override
  public ApplicationThreads threads() {
    return cluster.threads();
  }

  @Override
  public long deadlineNanos() {
    return cluster.deadlineNanos();
  }

  @Override
  public boolean isOver(long deadlineNanos) {
    return cluster.isOver(deadlineNanos);
  }

  @Override
  public long expiryLease(Duration timeToLive) {
    return cluster.expiryLease(timeToLive);
  }
}
