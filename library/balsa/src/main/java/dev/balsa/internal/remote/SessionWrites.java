package dev.balsa.internal.remote;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.machine.MachineCommand;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.kv.Commands;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.Response;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.sessions.ClientSession;
import dev.balsa.node.sessions.SessionCommand;
import dev.balsa.node.sessions.SessionLimits;
import dev.balsa.node.sessions.SessionResult;
import dev.balsa.node.sessions.SessionTicker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Sends writes to Balsa through a {@link ClientSession}, which resends them until each is applied
 * exactly once and in call order.
 *
 * <p>The session's log commands are translated to calls of {@code balsa.Session}, because the
 * server builds the log entries itself. It also chooses the limits and measures the time.
 */
final class SessionWrites implements Writes {
  private final FailoverConnection connection;
  private final ClientSession session;

  /** The newest session. {@link ClientSession} has no numbered command in flight for older ones. */
  private ClientTransport.Session current;

  private long sessionCount;

  /**
   * Creates the protocol.
   *
   * @param first the session that was opened to find out whether the server is Balsa
   */
  SessionWrites(
      FailoverConnection connection,
      EventLoop loop,
      ApplicationThreads threads,
      ClientTransport.Session first) {
    this.connection = connection;
    this.current = first;
    NodeLimits.Timeouts timeouts = NodeLimits.DEFAULT.timeouts();
    SessionTicker ticker = threads.ticker("balsa-client-session", timeouts.retryMillis());
    this.session =
        new ClientSession(
            this::send,
            SessionLimits.DEFAULT
                .withResultsMax(first.resultsMax())
                .withTimeoutMillis(first.timeoutMillis()),
            NodeLimits.DEFAULT.withTimeouts(
                connection.timeoutMillis(), timeouts.closeTimeoutMillis()),
            threads,
            new SessionTicker() {
              @Override
              public void start(Runnable tick) {
                ticker.start(() -> loop.execute(tick));
              }

              @Override
              public void stop() {
                ticker.stop();
              }
            });
  }

  @Override
  public CompletableFuture<Response> write(Request request, Bytes encoded, Caller caller) {
    return propose(encoded).thenApply(result -> Commands.decodeResponse(result).as(Response.class));
  }

  @Override
  public CompletableFuture<Bytes> apply(String machine, Bytes command) {
    return propose(new MachineCommand(machine, command).encode());
  }

  private CompletableFuture<Bytes> propose(Bytes command) {
    return session
        .propose(command)
        .exceptionally(thrown -> {
          RuntimeException failure = EventLoop.cause(thrown);
          throw failure instanceof NotDone rejected && rejected.reason() == NotDone.Reason.REJECTED
              ? new KvException(KvError.valueOf(String.valueOf(rejected.getMessage())))
              : failure;
        });
  }

  private CompletableFuture<Bytes> send(Bytes encoded, Duration timeout) {
    CompletableFuture<SessionResult> result =
        switch (SessionCommand.decode(encoded)) {
          case SessionCommand.Numbered numbered -> execute(numbered, timeout);
          case SessionCommand.KeepAlive alive ->
              attempt((transport, millis) ->
                  transport.keepSessionAlive(current, alive.acknowledgedBelow(), millis));
          case SessionCommand.Open _ -> open();
          case SessionCommand.Close _ -> closeCurrent();
          default -> throw new IllegalArgumentException("not a command of a client session");
        };
    return result.handle((response, failure) -> {
      if (failure != null) {
        throw forSession(EventLoop.cause(failure));
      }
      return response.encode();
    });
  }

  private CompletableFuture<SessionResult> open() {
    CompletableFuture<ClientTransport.Session> opened =
        sessionCount == 0
            ? CompletableFuture.completedFuture(current)
            : attempt(ClientTransport::openSession);
    return opened.thenApply(next -> {
      current = next;
      return new SessionResult.Opened(++sessionCount);
    });
  }

  private CompletableFuture<SessionResult> execute(
      SessionCommand.Numbered numbered, Duration timeout) {
    MachineCommand command = MachineCommand.decode(numbered.command());
    ClientTransport.Operation operation =
        command == null
            ? new ClientTransport.Operation.Write(Commands.decodeRequest(numbered.command()))
            : new ClientTransport.Operation.Apply(command.machine(), command.command());
    return connection.attempt(
        (transport, millis) ->
            transport.execute(
                current, numbered.number(), numbered.acknowledgedBelow(), operation, millis),
        Math.clamp(timeout.toMillis(), 1, connection.attemptMillis()));
  }

  private CompletableFuture<SessionResult> closeCurrent() {
    return attempt((transport, millis) -> transport.closeSession(current, millis));
  }

  private <T> CompletableFuture<T> attempt(FailoverConnection.Call<T> call) {
    return connection.attempt(call, connection.attemptMillis());
  }

  /** Converts a failure to the exception from which the session decides whether to resend. */
  private static RuntimeException forSession(RuntimeException failure) {
    String message = String.valueOf(failure.getMessage());
    return switch (failure) {
      // The session reports this only if no earlier attempt is ambiguous; see propose.
      case KvException rejected -> new NotDone(NotDone.Reason.REJECTED, rejected.error().name());
      case RejectedException _ -> new NotDone(NotDone.Reason.STOPPED, message);
      case TransportException failed ->
          switch (failed.kind()) {
            case NOT_SENT -> new NotDone(NotDone.Reason.NO_LEADER, message);
            case OVERLOADED -> new NotDone(NotDone.Reason.OVERLOADED, message);
            case UNIMPLEMENTED -> new NotDone(NotDone.Reason.OLDER_MEMBER, message);
            case UNKNOWN, CLUSTER_CHANGED -> failure;
          };
      default -> failure;
    };
  }

  @Override
  public CompletableFuture<?> close() {
    CompletableFuture<Bytes> closed = session.closeAsync();
    return sessionCount == 0 ? closeCurrent() : closed;
  }
}
