package dev.balsa.node.sessions;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.node.FrozenState;
import dev.balsa.node.StateMachine;
import dev.balsa.node.sessions.SessionResult.Done;
import dev.balsa.node.sessions.SessionResult.Opened;
import dev.balsa.node.sessions.SessionResult.Reason;
import dev.balsa.node.sessions.SessionResult.Rejected;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a state machine so that each command of a client session is applied once and in sequence,
 * no matter how often the client sends it (dissertation §6.3). Results remain part of the state
 * until the client acknowledges them, and a duplicate command returns the stored result. An
 * out-of-order command is rejected and must be resent. {@link ClientSession} implements the client
 * side.
 *
 * <p>Commands outside a session pass through unchanged. Wrap the state machines of either all
 * members of a cluster or none. Logs and snapshots written before wrapping remain readable.
 *
 * <p>Confined to the applier's thread, like any {@link StateMachine}.
 */
public final class Sessions implements StateMachine {
  private final StateMachine machine;
  private SessionTable table = new SessionTable();

  /** Wraps a state machine. No sessions are open initially. */
  public Sessions(StateMachine machine) {
    this.machine = machine;
  }

  /**
   * Applies a plain command, or a session command that has not been applied before.
   *
   * @return a result for {@link SessionResult#decode}, or the state machine's own result for a
   *     plain command
   * @throws IllegalArgumentException if the payload has the session marker but an unknown format
   */
  @Override
  public Bytes apply(Entry entry) {
    return switch (SessionCommand.decode(entry.payload())) {
      case SessionCommand.Plain plain -> applied(entry, plain.command());
      case SessionCommand.Open open -> {
        table.open(entry.index(), open.limits());
        yield new Opened(entry.index()).encode();
      }
      case SessionCommand.Close close ->
          (table.close(close.session())
                  ? new Done(Bytes.EMPTY, false)
                  : new Rejected(Reason.EXPIRED))
              .encode();
      case SessionCommand.KeepAlive alive -> {
        Session session =
            table.use(
                entry.index(), alive.session(), alive.acknowledgedBelow(), alive.elapsedMillis());
        yield (session == null ? new Rejected(Reason.EXPIRED) : new Done(Bytes.EMPTY, false))
            .encode();
      }
      case SessionCommand.Numbered numbered -> once(entry, numbered).encode();
    };
  }

  @Override
  public @Nullable String rejection(Bytes command) {
    try {
      return switch (SessionCommand.decode(command)) {
        case SessionCommand.Plain plain -> machine.rejection(plain.command());
        case SessionCommand.Numbered numbered -> machine.rejection(numbered.command());
        default -> null;
      };
    } catch (IllegalArgumentException malformed) {
      return malformed.getMessage();
    }
  }

  private SessionResult once(Entry entry, SessionCommand.Numbered command) {
    Session session =
        table.use(
            entry.index(), command.session(), command.acknowledgedBelow(), command.elapsedMillis());
    if (session == null) {
      return new Rejected(Reason.EXPIRED);
    }
    if (command.number() < session.acknowledgedBelow()) {
      return new Rejected(Reason.ANSWERED);
    }
    Bytes before = session.result(command.number());
    if (before != null) {
      return new Done(before, true);
    }
    if (command.number() > session.next()) {
      return new Rejected(Reason.OUT_OF_ORDER);
    }
    Reason full = table.full(session);
    if (full != null) {
      return new Rejected(full);
    }
    Bytes result = applied(entry, command.command());
    table.keep(session, command.number(), result);
    return new Done(result, false);
  }

  private Bytes applied(Entry entry, Bytes command) {
    Bytes result = machine.apply(new Entry(entry.index(), entry.term(), entry.kind(), command));
    return Objects.requireNonNullElse(result, Bytes.EMPTY);
  }

  /** Returns a hash of all sessions and the log time, which depends only on their content. */
  public long stateHash() {
    return table.hash();
  }

  /** Returns the log time in milliseconds. */
  public long logTimeMillis() {
    return table.nowMillis();
  }

  /** Returns the number of open sessions. */
  public int openSessions() {
    return table.size();
  }

  /**
   * Captures the sessions and the state of the wrapped state machine. Copies one reference per open
   * session.
   */
  @Override
  public @Nullable FrozenState freeze() {
    FrozenState state = machine.freeze();
    if (state == null) {
      return null;
    }
    long hash = table.hash();
    long nowMillis = table.nowMillis();
    List<Session> sessions = table.freeze();
    return out -> {
      new SessionSnapshot(nowMillis, sessions).write(out, hash);
      state.writeTo(out);
    };
  }

  @Override
  public void termStarted(Entry entry) {
    machine.termStarted(entry);
  }

  /**
   * Restores the sessions and the wrapped state machine. A snapshot taken before wrapping has no
   * sessions.
   */
  @Override
  public void restore(InputStream snapshot) throws IOException {
    byte[] head = snapshot.readNBytes(SessionSnapshot.MARK.length());
    if (!Bytes.wrap(head).equals(SessionSnapshot.MARK)) {
      machine.restore(new SequenceInputStream(new ByteArrayInputStream(head), snapshot));
      table = new SessionTable();
      return;
    }
    SessionTable restored = SessionSnapshot.read(snapshot);
    machine.restore(snapshot);
    table = restored;
  }
}
