package dev.balsa.internal.requests;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.internal.backend.Backend;
import dev.balsa.internal.backend.ReadMode;
import dev.balsa.internal.member.LocalBackend;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.node.Consistency;
import dev.balsa.node.NodeStatus;
import dev.balsa.recipes.LocalRead;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends the requests of the recipes to a backend, and waits for the responses. Thread-safe. */
public final class Requests implements StoreRequests {
  private final Backend backend;
  private final ApplicationThreads threads;
  private final long timeoutNanos;
  private final BlockingCall blockingCall;
  private final ContentionBackoff turns;
  private final ExpiryLeases expiryLeases = new ExpiryLeases(this);

  /**
   * The local store contains every write acknowledged before this time, so near reads can skip the
   * applier.
   */
  private final AtomicLong freshNanos = new AtomicLong(Long.MIN_VALUE);

  public Requests(Backend backend) {
    this.backend = backend;
    this.threads = backend.threads();
    this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(backend.requestTimeoutMillis());
    this.blockingCall = new BlockingCall(threads, 2L * backend.requestTimeoutMillis() + 1000);
    this.turns = new ContentionBackoff(threads);
  }

  public Backend backend() {
    return backend;
  }

  private LocalBackend embedded() {
    return (LocalBackend) backend;
  }

  @Override
  public <R extends Response> PendingResult<Response, R> write(Request request, Class<R> kind) {
    return new PendingResult<>(() -> backend.write(request), kind::cast, blockingCall);
  }

  /** Creates a write that may be applied twice; see {@link Backend#writeIdempotent}. */
  public <R extends Response> PendingResult<Response, R> writeIdempotent(
      Request request, Class<R> kind) {
    return new PendingResult<>(() -> backend.writeIdempotent(request), kind::cast, blockingCall);
  }

  /** Creates a read of several ranges from one state. The response has one element per range. */
  public PendingResult<TxnResponse, TxnResponse> read(ReadMode mode, RangeRequest... ranges) {
    return result(() -> backend.read(new TxnRequest(List.of(), List.of(ranges), List.of()), mode));
  }

  /** Creates a command for an application state machine. */
  public <R> PendingResult<Bytes, R> command(String machine, Bytes command, Codec<R> responses) {
    return new PendingResult<>(
        () -> backend.apply(machine, command),
        result -> responses.decode(result.toArray()),
        blockingCall);
  }

  /**
   * Creates a linearizable read of an application state machine, which runs on the applier thread.
   */
  public <T extends @Nullable Object> PendingResult<T, T> query(Supplier<T> question) {
    return result(() -> embedded().query(question));
  }

  /**
   * Proposes a write that returns no result, which also works on a witness. It is applied at least
   * once.
   */
  public void writeWithoutResult(Request request) {
    blockingCall.join(embedded().writeWithoutResult(request));
  }

  @Override
  public <T extends @Nullable Object> PendingResult<StoreView, T> read(
      Function<Reader, T> question) {
    return state().as(view -> question.apply(view::range));
  }

  /** Wraps work that is started on the calling thread. */
  public <T extends @Nullable Object> PendingResult<T, T> result(
      Supplier<CompletableFuture<T>> work) {
    return new PendingResult<>(work, value -> value, blockingCall);
  }

  /** Creates a linearizable read of the whole state. */
  public PendingResult<StoreView, StoreView> state() {
    return query(watches()::view);
  }

  /**
   * Creates a read with bounded staleness, which is served locally if this member is fresh enough.
   */
  public PendingResult<?, StoreView> state(long staleMillisMax) {
    Consistency bounded = Consistency.bounded(staleMillisMax);
    return result(() -> {
      long nowNanos = threads.nanos();
      if (freshNanos.get() >= nowNanos - TimeUnit.MILLISECONDS.toNanos(staleMillisMax)) {
        watches().requireOpen();
        return CompletableFuture.completedFuture(watches().view());
      }
      return embedded()
          .node()
          .read(bounded, watches()::view)
          .thenApply(read -> {
            long asOfNanos = nowNanos - TimeUnit.MILLISECONDS.toNanos(read.staleMillis());
            freshNanos.accumulateAndGet(asOfNanos, Math::max);
            return read.value();
          });
    });
  }

  /**
   * Fails on a witness, whose empty store would look like an empty cluster. Its node rejects the
   * read.
   */
  public void rejectIfWitness() {
    if (embedded().node().status().witness()) {
      blockingCall.join(embedded().node().read(Consistency.LOCAL, watches()::view));
    }
  }

  public KeyWatches watches() {
    return embedded().watches();
  }

  @Override
  public long expiryLease(Duration timeToLive) {
    return expiryLeases.outliving(timeToLive);
  }

  @Override
  public <T extends @Nullable Object> LocalRead<T> local(Function<Reader, T> question) {
    NodeStatus status = embedded().node().status();
    rejectIfWitness();
    T value = question.apply(watches().view()::range);
    return new LocalRead<>(
        value,
        status.appliedIndex(),
        Math.max(0, status.commitIndex() - status.appliedIndex()),
        status.lastContactMillis());
  }

  @Override
  public ContentionBackoff.Permit turn(Bytes key) {
    return turns.acquire(key);
  }

  @Override
  public ApplicationThreads threads() {
    return threads;
  }

  @Override
  public long deadlineNanos() {
    return threads.nanos() + timeoutNanos;
  }

  @Override
  public boolean isOver(long deadlineNanos) {
    return threads.nanos() - deadlineNanos > 0;
  }
}
