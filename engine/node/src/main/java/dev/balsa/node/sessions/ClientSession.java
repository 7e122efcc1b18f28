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
 * is applied once, even if it is sent again because its outcome was unknown (dissertation §6.3),
 * and the commands take effect in the order of the calls of {@link #propose}.
 *
 * <p>The session opens with the first command and stays alive while this process runs. It can still
 * expire, if the cluster gets no command of it for {@link SessionLimits#timeoutMillis()} or has too
 * many sessions. Commands that may have been applied then end with {@link Unknown}, because no
 * other session can tell their outcome. All others continue in a new session.
 *
 * <p>Safe for use by many threads. Futures complete on a thread of the node, as those of {@link
 * RaftNode}, or on the thread {@code balsa-<member>-session}; functions chained to them should be
 * short.
 */
public final class ClientSession implements AutoCloseable {
  /*
   * A call gets its number when it is first sent, and keeps it. Numbers are at most resultsMax
   * ahead of the oldest unanswered call, so the cluster never keeps more results; further calls
   * wait here. Every command tells the cluster below which number all calls are complete, so that
   * it can delete their results. A call that was given up is complete too: if one of its attempts
   * arrives later, it is refused and not applied.
   *
   * Commands are proposed under the lock, so they enter the log in order. SessionWindow decides
   * which to send again if one is lost or out of order. The node's answers are handled without the
   * lock, because chained functions may do anything.
   */

  private enum Phase {
    NEW,
    OPENING,
    OPEN,
    /** The session has expired; its last commands must end before another session begins. */
    EXPIRED,
    CLOSED
  }

  /**
   * A command that was proposed.
   *
   * @param call receives the answer; null for the opening of the session
   * @param attempt number of times that the call was sent until then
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
   * A session that is opened with the first command.
   *
   * @param node takes commands; every future must end
   * @param limits hold for this session, on all members
   * @param times of its request timeout and bytes
   * @param ticker calls {@link #tick}, or {@link SessionTicker#NONE}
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
   * Has a command applied once.
   *
   * @return completes with the answer of the state machine. The session repeats a command for
   *     {@link NodeLimits.Timeouts#requestTimeoutMillis()}, so it ends within twice that time: with
   *     {@link NotDone} if it was not applied and never will be, with {@link Unknown} if the
   *     outcome is not known. All waiting commands together may have {@link
   *     NodeLimits.Queues#proposalBytesMax()}; further ones are refused as overloaded
   */
  public CompletableFuture<Bytes> propose(Bytes command) {
    return propose(command, payload -> {});
  }

  /**
   * As {@link #propose(Bytes)}.
   *
   * @param onSend gets the payload of the log entry of each attempt, under the lock of the session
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
   * @param paused whether there was a pause since the last failure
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
        // The cluster would refuse the later calls until this one has ended.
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
        // An opening with unknown outcome leaves at worst an unused session, which expires.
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

  /** Gives up a call whose deadline has passed, unless the node may still answer. */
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
   * Begins another session when the last command of the expired one has ended. Calls that may have
   * been applied end as unknown; the others go to the front of the queue for the next session.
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
   * Sends calls again, ends expired ones, and keeps the session alive. The session's thread calls
   * this; without one, the user does.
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
   * Closes the session as {@link #end}, and waits half a second at most until the cluster knows.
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
   * Closes the session: takes no more commands, answers those that wait for their turn, and tells
   * the cluster. Commands that are under way are not sent again. Idempotent.
   *
   * @return ends once the cluster has answered; if it does not, the session expires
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
