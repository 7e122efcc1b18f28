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
import dev.balsa.member.ProgramThreads;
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

/** Takes the requests of all structures of one member to its node. Safe for use by many threads. */
public final class Requests implements StoreRequests {
  /*
   * Writes belong to a session of this member, so each is applied once although it is sent again
   * when its outcome is unknown, and they take effect in the order of the calls.
   */

  /** How long closing waits until the cluster knows that the session is over. */
  private static final long SESSION_END_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final RaftNode node;
  private final Store store;
  private final ProgramThreads threads;
  private final StoreLimits limits;
  private final long timeoutNanos;
  private final BlockingCall blockingCall;
  private final ClientSession session;
  private final Turns turns;
  private final RequestObservers observers;
  private final KeyWatches watches;
  private final ExpiryLeases expiryLeases = new ExpiryLeases(this);

  /** The store has every write that was answered before this time; saves asking the applier. */
  private final AtomicLong freshNanos = new AtomicLong(Long.MIN_VALUE);

  public Requests(RunningMember member, MemberSettings memberSettings, RequestObservers observers) {
    int timeoutMillis = memberSettings.node().timeouts().requestTimeoutMillis();
    this.node = member.node();
    this.store = member.store();
    this.threads = member.threads();
    this.limits =
        memberSettings.store().withCommandBytes(room(memberSettings.store().commandBytesMax()));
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
    this.turns = new Turns(threads);
    this.observers = observers;
    this.watches = new KeyWatches(store);
  }

  /** The longest command that leaves room for the bytes of a session. */
  private static int room(int commandBytesMax) {
    return Math.max(
        StoreLimits.COMMAND_BYTES_LEAST, commandBytesMax - SessionCommand.OVERHEAD_BYTES);
  }

  /** A request that goes through the log. */
  @Override
  public <R extends Response> PendingResult<Bytes, R> write(Request request, Class<R> kind) {
    return new PendingResult<>(
        () -> observers.write(session, request, Commands.encode(request, limits)),
        result -> Commands.decodeResponse(result).as(kind),
        blockingCall);
  }

  /** A request that may be applied twice. It bypasses the session, so it waits behind no write. */
  public <R extends Response> PendingResult<Bytes, R> writeIdempotent(
      Request request, Class<R> kind) {
    return new PendingResult<>(
        () -> node.propose(Commands.encode(request, limits)),
        result -> Commands.decodeResponse(result).as(kind),
        blockingCall);
  }

  /** A command for a state machine of the program. */
  public <R> PendingResult<Bytes, R> command(MachineCommand command, Codec<R> answers) {
    return new PendingResult<>(
        () -> observers.command(session, command.encode()), answers::decode, blockingCall);
  }

  /** A linearizable read of a state machine of the program, by the thread that applies commands. */
  public <T extends @Nullable Object> PendingResult<T, T> ask(Supplier<T> question) {
    return new PendingResult<>(
        () -> observers.read(() -> node.read(question)), answer -> answer, blockingCall);
  }

  /** A write without an answer, which a witness can begin, too. Applied once or more often. */
  public void writeUnanswered(Request request) {
    blockingCall.join(node.proposeUnanswered(Commands.encode(request, limits)));
  }

  /** Ends the session, so that the others need not wait until it expires. */
  public void close() {
    try {
      threads.await(session.end(), SESSION_END_NANOS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** A linearizable read. */
  @Override
  public <T extends @Nullable Object> PendingResult<StoreView, T> read(
      Function<Reader, T> question) {
    return state().as(view -> question.apply(view::range));
  }

  /** A request that is done on the calling thread. */
  public <T extends @Nullable Object> PendingResult<T, T> result(
      Supplier<CompletableFuture<T>> work) {
    return new PendingResult<>(work, value -> value, blockingCall);
  }

  /** The whole state, linearizably. */
  public PendingResult<StoreView, StoreView> state() {
    return new PendingResult<>(
        () -> observers.read(() -> node.read(store::view)), view -> view, blockingCall);
  }

  /** The state as it was at most so long ago; without a message, if this member is as fresh. */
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

  /** A witness has an empty store, which would look like an empty cluster. Its node refuses. */
  public void refuseIfWitness() {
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

  /** A read of this member's own memory. */
  @Override
  public <T extends @Nullable Object> LocalRead<T> local(Function<Reader, T> question) {
    NodeStatus status = node.status();
    refuseIfWitness();
    T value = question.apply(store.view()::range);
    return new LocalRead<>(
        value,
        status.appliedIndex(),
        Math.max(0, status.commitIndex() - status.appliedIndex()),
        status.lastContactMillis());
  }

  @Override
  public Turns.Turn turn(Bytes key) {
    return turns.take(key);
  }

  @Override
  public ProgramThreads threads() {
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
