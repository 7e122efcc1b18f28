package dev.balsa.node.sessions;

import dev.balsa.core.Bytes;
import dev.balsa.node.NanoClock;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.NotDone.Reason;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.node.turns.Quota;
import dev.balsa.node.turns.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client session for a cluster whose state machines are wrapped in {@link Sessions}. Each command
 * is applied at most once, even if it is resent after an unknown outcome (dissertation §6.3), and
 * commands take effect in the order of the calls to {@link #propose}.
 *
 * <p>The session opens with the first command and is kept alive while this process runs. It can
 * still expire if the cluster receives none of its commands for {@link
 * SessionLimits#timeoutMillis()} or has too many sessions. Commands that may have been applied then
 * fail with {@link Unknown}, because a new session cannot determine their outcome. All other
 * commands continue in a new session.
 *
 * <p>Thread-safe. Futures complete on one of the node's threads, as with {@link RaftNode}, or on
 * the {@code balsa-<member>-session} thread, so dependent actions should be short.
 */
public final class ClientSession implements AutoCloseable {
  /*
   * A call is assigned a sequence number when it is first sent. Numbers run at most resultsMax
   * ahead of the oldest outstanding call, which bounds the results that the cluster stores; further
   * calls wait here. Every command carries the number below which all calls are complete, so that
   * the cluster can delete their results. An abandoned call also counts as complete: a late attempt
   * is rejected, not applied.
   *
   * Commands are proposed under the lock, so they enter the log in order. SessionWindow decides
   * which to resend after a loss or reordering. The node's responses are handled outside the lock,
   * because dependent actions can run arbitrary code.
   */

  private enum Phase {
    NEW,
    OPENING,
    OPEN,
    /** The session has expired. Its in-flight commands must complete before a new session opens. */
    EXPIRED,
    CLOSED
  }

  /**
   * A proposed command.
   *
   * @param call the call that receives the result, or null for the command that opens the session
   * @param attempt the number of times that the call has been sent
   */
  private record Asked(CompletableFuture<Bytes> answer, @Nullable SessionCall call, int attempt) {}

  private static final long MILLI = 1_000_000;
  private static final int CLOSE_MILLIS = 500;

  private final Function<Bytes, CompletableFuture<Bytes>> node;
  private final SessionLimits limits;
  private final NodeLimits times;
  private final NanoClock clock;
  private final SessionTicker ticker;
  private final Quota bytes;
  private final Object lock = new Object();
  private final ArrayDeque<SessionCall> waiting = new ArrayDeque<>();
  private SessionWindow window;
  private Phase phase = Phase.NEW;
  private long session;
  private long openedNanos;
  private long sentNanos;

  /**
   * Creates a session, which opens with the first command.
   *
   * @param node proposes commands; every returned future must complete
   * @param limits the limits of this session, which all members enforce
   * @param times supplies the request timeout and the limit on pending bytes
   * @param ticker calls {@link #tick}; may be {@link SessionTicker#NONE}
   */
  public ClientSession(
      Function<Bytes, CompletableFuture<Bytes>> node,
      SessionLimits limits,
      NodeLimits times,
      NanoClock clock,
      SessionTicker ticker) {
    this.node = node;
    this.limits = limits;
    this.times = times;
    this.clock = clock;
    this.ticker = ticker;
    this.bytes = new Quota(times.queues().proposalBytesMax());
    this.window = new SessionWindow(limits.resultsMax());
  }

  /**
   * Proposes a command that is applied at most once. The session retries for {@link
   * NodeLimits.Timeouts#requestTimeoutMillis()}, so the request completes within twice that time.
   * Commands are rejected as overloaded while the pending ones exceed {@link
   * NodeLimits.Queues#proposalBytesMax()}.
   *
   * @return a future that completes with the state machine's result. It fails with {@link NotDone}
   *     if the command was not and never will be applied, or with {@link Unknown} if the outcome is
   *     unknown
   */
  public CompletableFuture<Bytes> propose(Bytes command) {
    return propose(command, payload -> {});
  }

  /**
   * Like {@link #propose(Bytes)}, with a callback for each attempt.
   *
   * @param onSend receives the log entry payload of each attempt; called with the session's lock
   *     held
   */
  public CompletableFuture<Bytes> propose(Bytes command, Consumer<Bytes> onSend) {
    long cost = Request.Proposal.costBytes(command);
    if (!bytes.take(cost)) {
      return CompletableFuture.failedFuture(SessionCall.overloaded(bytes.taken()));
    }
    SessionCall call =
        new SessionCall(
            command, clock.nanos() + times.timeouts().requestTimeoutMillis() * MILLI, onSend);
    CompletableFuture<Bytes> answer = call.whenComplete((result, failure) -> bytes.give(cost));
    List<Asked> asked = new ArrayList<>();
    boolean closed;
    synchronized (lock) {
      closed = phase == Phase.CLOSED;
      if (!closed) {
        ticker.start(this::tick);
        waiting.add(call);
        send(asked, false);
      }
    }
    if (closed) {
      call.completeExceptionally(closed());
    }
    listen(asked);
    return answer;
  }

  private static NotDone closed() {
    return new NotDone(Reason.STOPPED, "the session is closed");
  }

  /**
   * Sends the calls that are due, in order.
   *
   * @param paused whether a delay has elapsed since the last failure
   */
  private void send(List<Asked> asked, boolean paused) {
    if (phase == Phase.NEW && !waiting.isEmpty()) {
      phase = Phase.OPENING;
      asked.add(new Asked(node.apply(new SessionCommand.Open(limits).encode()), null, 1));
    }
    if (phase != Phase.OPEN) {
      return;
    }
    for (SessionCall call : window.due(paused)) {
      if (isOver(call)) {
        // The cluster would reject later calls until this one has completed.
        window.again(call, false);
        return;
      }
      send(call, asked);
    }
    while (!waiting.isEmpty() && window.isOpen()) {
      SessionCall call = waiting.remove();
      window.add(call);
      send(call, asked);
    }
  }

  private void send(SessionCall call, List<Asked> asked) {
    window.sent(call);
    SessionCommand command =
        new SessionCommand.Numbered(
            session, call.number, window.answeredBelow(), elapsedMillis(), call.command);
    sentNanos = clock.nanos();
    Bytes payload = command.encode();
    call.onSend.accept(payload);
    asked.add(new Asked(node.apply(payload), call, call.attempts()));
  }

  private long elapsedMillis() {
    return (clock.nanos() - openedNanos) / MILLI;
  }

  private void listen(List<Asked> asked) {
    for (Asked one : asked) {
      CompletableFuture<Bytes> unused =
          one.answer()
              .whenComplete((result, failure) -> {
                if (one.call() == null) {
                  opened(result, failure);
                } else {
                  answered(one.call(), one.attempt(), result, failure);
                }
              });
    }
  }

  private void opened(@Nullable Bytes result, @Nullable Throwable failure) {
    List<Asked> asked = new ArrayList<>();
    List<SessionCall> over = new ArrayList<>();
    synchronized (lock) {
      if (phase != Phase.OPENING) {
        return;
      }
      if (SessionCall.decoded(result) instanceof SessionAnswer.Opened opened) {
        session = opened.session();
        openedNanos = clock.nanos();
        sentNanos = openedNanos;
        phase = Phase.OPEN;
        send(asked, false);
      } else {
        // An open command with an unknown outcome at worst leaves an unused session, which expires.
        phase = Phase.NEW;
        NotDone why = result == null ? SessionCall.notDone(failure) : SessionCall.withoutSessions();
        if (why != null) {
          waiting.forEach(call -> call.refused(why));
          waiting.stream().filter(SessionCall::isHopeless).forEach(over::add);
          waiting.removeAll(over);
        }
      }
    }
    listen(asked);
    over.forEach(SessionCall::end);
  }

  private void answered(
      SessionCall call, int attempt, @Nullable Bytes result, @Nullable Throwable failure) {
    List<Asked> asked = new ArrayList<>();
    List<SessionCall> over = new ArrayList<>();
    Bytes done = null;
    synchronized (lock) {
      call.back();
      if (call.ended) {
        return;
      }
      SessionAnswer answer = SessionCall.decoded(result);
      if (answer instanceof SessionAnswer.Done applied) {
        done = applied.result();
        call.ended = true;
        window.answered(call);
      } else {
        boolean outOfOrder = false;
        if (answer instanceof SessionAnswer.Refused refused) {
          call.refused(refused.why(), session, limits);
          outOfOrder = refused.why() == SessionAnswer.Reason.OUT_OF_ORDER;
          if (refused.why() == SessionAnswer.Reason.EXPIRED) {
            expire(session);
          }
        } else {
          call.failed(failure);
        }
        if (attempt == call.attempts()) {
          window.again(call, outOfOrder);
        }
        endIfOver(call, over);
      }
      renew(over);
      send(asked, false);
    }
    if (done != null) {
      call.complete(done);
    }
    over.forEach(SessionCall::end);
    listen(asked);
  }

  private boolean isOver(SessionCall call) {
    return call.isHopeless() || phase == Phase.CLOSED || clock.nanos() - call.deadlineNanos >= 0;
  }

  /** Abandons an expired call, unless an attempt is still in flight. */
  private void endIfOver(SessionCall call, List<SessionCall> over) {
    if (isOver(call) && !call.isUnderWay()) {
      call.ended = true;
      window.givenUp(call);
      over.add(call);
    }
  }

  private void expire(long which) {
    if (phase == Phase.OPEN && session == which) {
      phase = Phase.EXPIRED;
    }
  }

  /**
   * Starts a new session once the expired one has no commands in flight. Calls that may have been
   * applied complete as unknown; the others are requeued at the front.
   */
  private void renew(List<SessionCall> over) {
    if (phase != Phase.EXPIRED || window.calls().stream().anyMatch(SessionCall::isUnderWay)) {
      return;
    }
    for (SessionCall call : window.calls().reversed()) {
      if (call.isAmbiguous()) {
        call.ended = true;
        over.add(call);
      } else {
        call.restart();
        waiting.addFirst(call);
      }
    }
    window = new SessionWindow(limits.resultsMax());
    phase = Phase.NEW;
  }

  /**
   * Resends calls, fails expired ones, and keeps the session alive. Called by the session's ticker,
   * or by the owner if there is none.
   */
  public void tick() {
    List<Asked> asked = new ArrayList<>();
    List<SessionCall> over = new ArrayList<>();
    boolean silent;
    synchronized (lock) {
      window.calls().forEach(call -> endIfOver(call, over));
      while (!waiting.isEmpty() && isOver(waiting.peek())) {
        over.add(waiting.remove());
      }
      if (phase == Phase.CLOSED) {
        over.forEach(call -> call.refused(closed()));
      }
      renew(over);
      send(asked, true);
      silent = phase == Phase.OPEN && clock.nanos() - sentNanos >= limits.stepMillis() * MILLI;
    }
    over.forEach(SessionCall::end);
    listen(asked);
    if (silent) {
      keepAlive();
    }
  }

  private void keepAlive() {
    Bytes command;
    long which;
    synchronized (lock) {
      sentNanos = clock.nanos();
      which = session;
      command =
          new SessionCommand.KeepAlive(which, window.answeredBelow(), elapsedMillis()).encode();
    }
    CompletableFuture<Bytes> unused =
        node.apply(command)
            .whenComplete((result, failure) -> {
              if (SessionCall.decoded(result) instanceof SessionAnswer.Refused) {
                synchronized (lock) {
                  expire(which);
                }
              }
            });
  }

  /**
   * Closes the session like {@link #end}, and waits up to half a second for the cluster to confirm.
   * Idempotent.
   */
  @Override
  public void close() {
    end()
        .copy()
        .completeOnTimeout(Bytes.EMPTY, CLOSE_MILLIS, TimeUnit.MILLISECONDS)
        .handle((closed, expiresByItself) -> Bytes.EMPTY)
        .join();
  }

  /**
   * Closes the session without waiting: rejects new commands, fails queued ones, and notifies the
   * cluster. In-flight commands are not resent. Idempotent.
   *
   * @return a future that completes when the cluster responds; without a response, the session
   *     expires eventually
   */
  public CompletableFuture<Bytes> end() {
    boolean wasOpen;
    synchronized (lock) {
      wasOpen = phase == Phase.OPEN;
      phase = Phase.CLOSED;
      ticker.stop();
    }
    tick();
    return wasOpen
        ? node.apply(new SessionCommand.Close(session).encode())
        : CompletableFuture.completedFuture(Bytes.EMPTY);
  }
}
