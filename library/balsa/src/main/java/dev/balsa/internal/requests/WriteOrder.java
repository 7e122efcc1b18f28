package dev.balsa.internal.requests;

import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RejectedException.Reason;
import dev.balsa.internal.requests.ExpiryLeases.Timer;
import dev.balsa.internal.requests.KeyWrite.Kind;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends an instance's asynchronous writes of each key in call order. Thread-safe.
 *
 * <p>The backend orders the requests that it has been given, so most writes make way for the next
 * as soon as they are sent. An update runs alone: its read must see the earlier writes, and later
 * ones must not overtake its last request. A blocking write waits for the earlier ones, but takes
 * no place in the line, because its thread cannot make a later call.
 */
final class WriteOrder {
  /** The limit on the memory of waiting writes, each of which counts as its values and more. */
  static final long WAITING_BYTES_MAX = 64L << 20;

  private static final long WRITE_OVERHEAD_BYTES = 640;

  private final Requests requests;

  /** The keys that have unfinished writes. Guarded by this, like all lines and turns. */
  private final Map<Bytes, Line> lines = new HashMap<>();

  /** The writes of all keys that have not been sent, in the order of their deadlines. */
  private final SequencedSet<Turn> unsent = new LinkedHashSet<>();

  private long waitingBytes;
  private boolean hasTimer;

  /** The states of a write, which the essay of this package describes. */
  private enum State {
    WAITING,
    STARTED,
    SENT,
    FINISHED;

    State to(State next) {
      boolean isAllowed =
          switch (this) {
            case WAITING -> next == STARTED || next == FINISHED;
            case STARTED, SENT -> next == SENT || next == FINISHED;
            case FINISHED -> false;
          };
      if (!isAllowed) {
        throw new IllegalStateException("a write cannot go from " + this + " to " + next);
      }
      return next;
    }
  }

  /** The writes of one key, in call order. */
  private static final class Line {
    final SequencedSet<Turn> unfinished = new LinkedHashSet<>();

    /** The writes that later ones must wait for. Only the first can have started. */
    final SequencedSet<Turn> queue = new LinkedHashSet<>();

    @Nullable Turn lastStarted;

    /** The lease of the last write with a time to live, if that write has succeeded. */
    @Nullable Timer liveLease;

    /** The number of unfinished writes that are not plain. */
    int nonPlainCount;

    /** Whether a task is starting the writes that are due. */
    boolean isAdvancing;

    /** Returns the write that may start now, if there is one. */
    @Nullable Turn due() {
      Turn first = queue.isEmpty() ? null : queue.getFirst();
      return first == null
              || first.state != State.WAITING
              || (first.kind == Kind.UPDATE && !first.equals(unfinished.getFirst()))
          ? null
          : first;
    }

    /** Returns the writes that a blocking one could overtake, or that its read could miss. */
    Stream<CompletableFuture<?>> ahead(Kind blocking) {
      return (blocking == Kind.UPDATE || nonPlainCount > 0 ? unfinished : queue)
          .stream()
              .filter(turn ->
                  blocking == Kind.UPDATE || turn.kind != Kind.PLAIN || queue.contains(turn))
              .map(turn -> turn.finished);
    }
  }

  WriteOrder(Requests requests) {
    this.requests = requests;
  }

  /** Returns a future for each write that a blocking write of a key has to wait for. */
  synchronized List<CompletableFuture<?>> ahead(Bytes key, Kind blocking) {
    Line line = lines.get(key);
    return line == null ? List.of() : line.ahead(blocking).toList();
  }

  /** Like {@link #ahead(Bytes, Kind)}, for all keys of a single request. */
  synchronized List<CompletableFuture<?>> ahead(Request request) {
    List<KeyRange> ranges = lines.isEmpty() ? List.of() : KeyRange.accessedBy(request).toList();
    return lines.entrySet().stream()
        .filter(line -> line.getValue().ahead(Kind.PLAIN).findAny().isPresent())
        .filter(line -> ranges.stream().anyMatch(range -> range.contains(line.getKey())))
        .flatMap(line -> line.getValue().ahead(Kind.PLAIN))
        .toList();
  }

  private void advanceLater(Line line) {
    synchronized (this) {
      if (line.isAdvancing || line.due() == null) {
        return;
      }
      line.isAdvancing = true;
    }
    requests.threads().steps().execute(() -> advance(line));
  }

  private void advance(Line line) {
    while (true) {
      Turn next;
      synchronized (this) {
        next = line.due();
        if (next == null) {
          line.isAdvancing = false;
          return;
        }
        next.start();
      }
      next.started.complete(true);
    }
  }

  /** Sets the timer to the earliest deadline, unless it is set. */
  private synchronized void scheduleExpiry() {
    if (!hasTimer && !unsent.isEmpty()) {
      hasTimer = true;
      long restNanos = unsent.getFirst().deadlineNanos - requests.threads().nanos();
      requests.threads().schedule(Duration.ofNanos(Math.max(0, restNanos) + 1), this::expire);
    }
  }

  private void expire() {
    List<Turn> late = new ArrayList<>();
    synchronized (this) {
      unsent.stream().takeWhile(turn -> requests.isOver(turn.deadlineNanos)).forEach(late::add);
      late.forEach(Turn::leaveIfUnsent);
      hasTimer = false;
      scheduleExpiry();
    }
    late.forEach(Turn::reject);
  }

  private static RejectedException rejected(Reason reason, String why) {
    return new RejectedException(reason, why + "; it is safe to retry");
  }

  /** The place of one write in the line of its key. */
  final class Turn implements Steps.Sender {
    private final Bytes key;
    private final Kind kind;
    private final long sizeBytes;
    private final @Nullable Timer lease;
    private final CompletableFuture<Boolean> started = new CompletableFuture<>();

    /** Completes after the write has left its line, and fails if it has done so unsent. */
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();

    private Line line = new Line();
    private long deadlineNanos;
    private long chargedBytes;
    private State state = State.WAITING;

    /** The application's future. If it completes early, nothing more is sent. */
    private volatile CompletableFuture<?> result = finished;

    Turn(KeyWrite<?> write, @Nullable Timer lease) {
      this.lease = lease;
      this.key = write.key();
      this.kind = write.kind();
      this.sizeBytes = write.sizeBytes() + key.length() + WRITE_OVERHEAD_BYTES;
    }

    /** Joins the line, and starts steps that send through this object now or in their turn. */
    <T extends @Nullable Object> CompletableFuture<T> run(Supplier<CompletableFuture<T>> steps) {
      // The steps are attached first, so that they run on the thread that starts the write.
      CompletableFuture<T> response = started.thenCompose(_ -> steps.get());
      var _ = response.whenComplete((_, failure) -> finish(failure == null));
      if (enter()) {
        started.complete(true);
      }
      return finished.thenCompose(_ -> response);
    }

    /** Returns whether the write may start now. */
    private boolean enter() {
      synchronized (WriteOrder.this) {
        line = lines.getOrDefault(key, line);
        boolean isDue = (kind == Kind.UPDATE ? line.unfinished : line.queue).isEmpty();
        if (!isDue && waitingBytes + sizeBytes > WAITING_BYTES_MAX) {
          state = state.to(State.FINISHED);
          finished.completeExceptionally(
              rejected(Reason.OVERLOADED, "too many writes are waiting for earlier ones"));
          return false;
        }
        lines.put(key, line);
        line.unfinished.add(this);
        line.nonPlainCount += kind == Kind.PLAIN ? 0 : 1;
        if (isDue) {
          start();
        }
        if (!isDue || kind != Kind.PLAIN) {
          line.queue.add(this);
          chargedBytes = isDue ? 0 : sizeBytes;
          waitingBytes += chargedBytes;
          deadlineNanos = requests.deadlineNanos();
          unsent.add(this);
          scheduleExpiry();
        }
        return isDue;
      }
    }

    private void start() {
      Check.that(
          kind != Kind.UPDATE || equals(line.unfinished.getFirst()),
          "an update must start after the earlier writes of its key have finished");
      state = state.to(State.STARTED);
      line.lastStarted = this;
    }

    /** Withdraws the write if the application cancels or completes the given future. */
    void withdrawWith(CompletableFuture<?> future) {
      result = future;
      var _ =
          future.whenComplete((_, _) -> {
            if (!finished.isDone() && leaveIfUnsent()) {
              reject();
            }
          });
    }

    @Override
    public <A extends @Nullable Object> CompletableFuture<A> send(PendingResult.Source<A> request) {
      boolean makesWay;
      synchronized (WriteOrder.this) {
        boolean isLate = unsent.contains(this) && requests.isOver(deadlineNanos);
        boolean isResent = state == State.SENT;
        if (isLate || result.isDone() || state == State.FINISHED) {
          throw notSent();
        } else if (isResent && !equals(line.lastStarted)) {
          throw rejected(
              Reason.UNAVAILABLE,
              "the lease of the time to live has ended, and a later write of the key has started");
        } else if (isResent) {
          line.queue.addFirst(this);
        }
        state = state.to(State.SENT);
        boolean isQueued = line.queue.contains(this);
        Check.that(
            !isQueued || equals(line.queue.getFirst()), "a write must not overtake an earlier one");
        makesWay =
            isQueued
                && (kind == Kind.PLAIN || (kind == Kind.EXPIRING && !isResent && hasLiveLease()));
        stopWaiting();
      }
      CompletableFuture<A> response = request.send(() -> result.isDone());
      if (makesWay) {
        synchronized (WriteOrder.this) {
          line.queue.remove(this);
        }
        advanceLater(line);
      }
      return response;
    }

    /**
     * The store ends a lease that has no keys. Unless that is ruled out, a write keeps its place in
     * the queue, so that it can be resent.
     */
    private boolean hasLiveLease() {
      return lease != null
          && line.liveLease != null
          && (lease.equals(line.liveLease) || lease.isInGrace(requests.threads().nanos()));
    }

    private void stopWaiting() {
      waitingBytes -= unsent.remove(this) ? chargedBytes : 0;
    }

    private boolean leaveIfUnsent() {
      synchronized (WriteOrder.this) {
        return state != State.SENT && leave();
      }
    }

    /** Returns false if the write has already left its line. */
    private boolean leave() {
      if (state == State.FINISHED) {
        return false;
      }
      state = state.to(State.FINISHED);
      stopWaiting();
      line.queue.remove(this);
      line.unfinished.remove(this);
      line.nonPlainCount -= kind == Kind.PLAIN ? 0 : 1;
      if (line.unfinished.isEmpty()) {
        lines.remove(key, line);
      }
      Check.that(!lines.isEmpty() || waitingBytes == 0, "only writes in a line may be charged");
      return true;
    }

    private void finish(boolean hasSucceeded) {
      synchronized (WriteOrder.this) {
        if (leave() && kind == Kind.EXPIRING) {
          line.liveLease = hasSucceeded ? lease : null;
        }
      }
      advanceLater(line);
      finished.complete(true);
    }

    private void reject() {
      advanceLater(line);
      finished.completeExceptionally(notSent());
    }

    private RejectedException notSent() {
      return rejected(
          Reason.UNAVAILABLE,
          "the write was not sent within "
              + requests.backend().requestTimeoutMillis()
              + " ms, because the cluster is unavailable or earlier writes of its key are pending");
    }
  }
}
