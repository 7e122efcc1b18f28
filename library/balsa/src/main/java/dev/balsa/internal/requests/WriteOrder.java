package dev.balsa.internal.requests;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RejectedException.Reason;
import dev.balsa.internal.backend.ErrorContext;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.Request;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Starts an instance's asynchronous writes of each key in call order. Thread-safe.
 *
 * <p>The backend orders single requests, so those are sent without waiting for each other. A write
 * of several steps runs alone: its read must see the earlier writes, and later ones must not
 * overtake its last request. A blocking write waits for its turn but does not keep it, because its
 * thread cannot make a later call.
 */
final class WriteOrder {
  /** The limit on the memory of waiting writes, each of which counts as its values and more. */
  static final long WAITING_BYTES_MAX = 64L << 20;

  private static final long WRITE_OVERHEAD_BYTES = 640;

  private final Requests requests;

  /** The keys that have unfinished writes. Guarded by this, like the state of each line. */
  private final Map<Bytes, Line> lines = new LinkedHashMap<>();

  private long waitingBytes;

  /** A waiting write, which starts when its turn completes, and fails if that does. */
  private record Waiter(
      boolean runsAlone, long sizeBytes, long deadlineNanos, CompletableFuture<Boolean> turn) {}

  private static final class Line {
    final Queue<Waiter> waiters = new ArrayDeque<>();
    int running;
    boolean runsAlone;
    boolean hasFailed;

    /** Whether a task is starting waiters, which a new write must not overtake. */
    boolean isAdvancing;

    boolean admits(boolean alone) {
      return running == 0 || !(alone || runsAlone);
    }

    boolean isOpenTo(boolean alone) {
      return waiters.isEmpty() && !isAdvancing && admits(alone);
    }

    void admit(boolean alone) {
      running++;
      runsAlone = alone;
    }
  }

  WriteOrder(Requests requests) {
    this.requests = requests;
  }

  /** Starts a write now if it is its turn, and otherwise later on a completion thread. */
  <T extends @Nullable Object> CompletableFuture<T> run(
      Bytes key, boolean alone, long sizeBytes, Supplier<CompletableFuture<T>> write) {
    CompletableFuture<Boolean> turn = new CompletableFuture<>();
    // The write is attached first, so that it has been sent when the next waiter gets its turn.
    CompletableFuture<T> response = turn.thenCompose(now -> write.get());
    Line line;
    boolean isOpen;
    synchronized (this) {
      line = lines.computeIfAbsent(key, absent -> new Line());
      isOpen = line.isOpenTo(alone);
      long bytes = sizeBytes + key.length() + WRITE_OVERHEAD_BYTES;
      if (isOpen) {
        line.admit(alone);
      } else if (waitingBytes + bytes > WAITING_BYTES_MAX) {
        throw rejected(Reason.OVERLOADED, "too many writes are waiting for earlier ones", key);
      } else {
        waitingBytes += bytes;
        line.waiters.add(new Waiter(alone, bytes, requests.deadlineNanos(), turn));
      }
    }
    if (isOpen) {
      turn.complete(true);
    }
    return response.whenComplete((result, failure) -> finished(key, line, failure != null));
  }

  /** Returns a future for the turn of a blocking write, or null if it need not wait. */
  @Nullable CompletableFuture<Boolean> turn(Bytes key, boolean alone) {
    synchronized (this) {
      Line line = lines.get(key);
      if (line == null || line.isOpenTo(alone)) {
        return null;
      }
    }
    return run(key, alone, 0, () -> CompletableFuture.completedFuture(true));
  }

  /** Returns the keys of a request that have writes which it could overtake. */
  List<Bytes> delayedKeys(Request request) {
    List<Bytes> delayed;
    synchronized (this) {
      delayed =
          lines.entrySet().stream()
              .filter(line -> !line.getValue().isOpenTo(false))
              .map(Map.Entry::getKey)
              .toList();
    }
    List<KeyRange> ranges = delayed.isEmpty() ? List.of() : KeyRange.accessedBy(request).toList();
    return delayed.stream()
        .filter(key -> ranges.stream().anyMatch(range -> range.contains(key)))
        .toList();
  }

  private void finished(Bytes key, Line line, boolean hasFailed) {
    synchronized (this) {
      line.running--;
      line.hasFailed = hasFailed;
      if (line.isAdvancing || !canAdvance(key, line)) {
        return;
      }
    }
    requests.threads().completions().execute(() -> advance(key, line));
  }

  /** Decides whether the first waiter can start, and removes a line that has become idle. */
  private boolean canAdvance(Bytes key, Line line) {
    Waiter first = line.waiters.peek();
    line.isAdvancing = first != null && line.admits(first.runsAlone());
    if (first == null && line.running == 0) {
      lines.remove(key);
    }
    return line.isAdvancing;
  }

  private void advance(Bytes key, Line line) {
    while (true) {
      Waiter next;
      boolean givesUp;
      synchronized (this) {
        if (!canAdvance(key, line)) {
          return;
        }
        next = line.waiters.remove();
        waitingBytes -= next.sizeBytes();
        line.admit(next.runsAlone());
        // A line that moves may take longer, but an outage must not cost each waiter a timeout.
        givesUp = line.hasFailed && requests.isOver(next.deadlineNanos());
      }
      if (givesUp) {
        next.turn()
            .completeExceptionally(
                rejected(
                    Reason.UNAVAILABLE, "the write waited for an earlier one that failed", key));
      } else {
        next.turn().complete(true);
      }
    }
  }

  private static RejectedException rejected(Reason reason, String why, Bytes key) {
    return new RejectedException(reason, why + "; it is safe to retry" + ErrorContext.of(key));
  }
}
