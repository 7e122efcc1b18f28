package dev.balsa.requests;

import dev.balsa.Codec;
import dev.balsa.LocalRead;
import dev.balsa.MemberSettings;
import dev.balsa.core.Bytes;
import dev.balsa.kv.Commands;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.Response;
import dev.balsa.machine.MachineCommand;
import dev.balsa.member.ApplicationThreads;
import dev.balsa.member.RunningMember;
import dev.balsa.node.Consistency;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.node.sessions.ClientSession;
import dev.balsa.node.sessions.SessionCommand;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Sends the requests of a member's data structures to its node. Thread-safe. */
public final class Requests implements StoreRequests {
  /*
   * Writes go through this member's session, so they are applied in call order and exactly once,
   * even if they are retried after an unknown outcome.
   */

  /** The maximum time that closing waits for the cluster to close the session. */
  private static final long SESSION_END_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final RaftNode node;
  private final Store store;
  private final ApplicationThreads threads;
  private final StoreLimits limits;
  private final long timeoutNanos;
  private final BlockingCall blockingCall;
  private final ClientSession session;
  private final ContentionBackoff turns;
  private final RequestObservers observers;
  private final KeyWatches watches;
  private final ExpiryLeases expiryLeases = new ExpiryLeases(this);

  /**
   * The local store contains every write acknowledged before this time, so near reads can skip the
   * applier.
   */
  private final AtomicLong freshNanos = new AtomicLong(Long.MIN_VALUE);

  public Requests(RunningMember member, MemberSettings memberSettings, RequestObservers observers) {
    int timeoutMillis = memberSettings.node().timeouts().requestTimeoutMillis();
    this.node = member.node();
    this.store = member.store();
    this.threads = member.threads();
    this.limits =
        memberSettings
            .store()
            .withCommandBytes(payloadBytesMax(memberSettings.store().commandBytesMax()));
    NodeSettings settings = node.settings();
    this.session =
        new ClientSession(
            node::propose,
            memberSettings.sessions(),
            settings.limits(),
            threads,
            threads.ticker(
                "balsa-" + settings.member() + "-session",
                settings.limits().timeouts().retryMillis()));
    this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    this.blockingCall = new BlockingCall(threads, 2L * timeoutMillis + 1000);
    this.turns = new ContentionBackoff(threads);
    this.observers = observers;
    this.watches = new KeyWatches(store);
  }

  /** Returns the maximum command size after subtracting the session overhead. */
  private static int payloadBytesMax(int commandBytesMax) {
    return Math.max(StoreLimits.COMMAND_BYTES_MIN, commandBytesMax - SessionCommand.OVERHEAD_BYTES);
  }

  @Override
  public <R extends Response> PendingResult<Bytes, R> write(Request request, Class<R> kind) {
    return new PendingResult<>(
        () -> observers.write(session, request, Commands.encode(request, limits)),
        result -> Commands.decodeResponse(result).as(kind),
        blockingCall);
  }

  /**
   * Creates a write that may be applied twice. It bypasses the session, so it does not wait for
   * other writes.
   */
  public <R extends Response> PendingResult<Bytes, R> writeIdempotent(
      Request request, Class<R> kind) {
    return new PendingResult<>(
        () -> node.propose(Commands.encode(request, limits)),
        result -> Commands.decodeResponse(result).as(kind),
        blockingCall);
  }

  /** Creates a command for an application state machine. */
  public <R> PendingResult<Bytes, R> command(MachineCommand command, Codec<R> responses) {
    return new PendingResult<>(
        () -> observers.command(session, command.encode()), responses::decode, blockingCall);
  }

  /**
   * Creates a linearizable read of an application state machine, which runs on the applier thread.
   */
  public <T extends @Nullable Object> PendingResult<T, T> query(Supplier<T> question) {
    return new PendingResult<>(
        () -> observers.read(() -> node.read(question)), response -> response, blockingCall);
  }

  /**
   * Proposes a write that returns no result, which also works on a witness. It is applied at least
   * once.
   */
  public void writeWithoutResult(Request request) {
    blockingCall.join(node.proposeWithoutResult(Commands.encode(request, limits)));
  }

  /** Closes the session, so that the cluster does not have to wait for it to expire. */
  public void close() {
    try {
      threads.await(session.closeAsync(), SESSION_END_NANOS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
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
    return new PendingResult<>(
        () -> observers.read(() -> node.read(store::view)), view -> view, blockingCall);
  }

  /**
   * Creates a read with bounded staleness, which is served locally if this member is fresh enough.
   */
  public PendingResult<?, StoreView> state(long staleMillisMax) {
    Consistency bounded = Consistency.bounded(staleMillisMax);
    return result(() -> {
      long nowNanos = threads.nanos();
      if (freshNanos.get() >= nowNanos - TimeUnit.MILLISECONDS.toNanos(staleMillisMax)) {
        watches.requireOpen();
        return CompletableFuture.completedFuture(store.view());
      }
      return node.read(bounded, store::view)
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
    if (node.status().witness()) {
      blockingCall.join(node.read(Consistency.LOCAL, store::view));
    }
  }

  public KeyWatches watches() {
    return watches;
  }

  @Override
  public long expiryLease(Duration timeToLive) {
    return expiryLeases.outliving(timeToLive);
  }

  @Override
  public <T extends @Nullable Object> LocalRead<T> local(Function<Reader, T> question) {
    NodeStatus status = node.status();
    rejectIfWitness();
    T value = question.apply(store.view()::range);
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
