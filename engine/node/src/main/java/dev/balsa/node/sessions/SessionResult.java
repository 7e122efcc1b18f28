package dev.balsa.node.sessions;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;

/** The result of a session command. A plain command returns the state machine's result directly. */
public sealed interface SessionResult {
  /**
   * The session was opened.
   *
   * @param session the session ID
   */
  record Opened(long session) implements SessionResult {}

  /**
   * The command was applied.
   *
   * @param result the state machine's result; empty for commands that do not reach the state
   *     machine
   * @param repeated whether an earlier entry with the same number had already applied it
   */
  record Done(Bytes result, boolean repeated) implements SessionResult {}

  /**
   * This entry did not apply the command.
   *
   * @param reason the reason
   */
  record Rejected(Reason reason) implements SessionResult {}

  /**
   * The reasons for rejecting a command. The numbers are part of the format and must not change.
   */
  enum Reason {
    /** The session does not exist: it timed out, was closed, or was evicted. */
    EXPIRED(1),
    /** The client has already acknowledged the result or abandoned the command. */
    ACKNOWLEDGED(2),
    /** The session has too many results that the client has not acknowledged. */
    TOO_MANY_RESULTS(3),
    /** The results of this session, or of all sessions, exceed the size limit. */
    TOO_MANY_BYTES(4),
    /** An earlier command of the session has not been applied yet. */
    OUT_OF_ORDER(5),
    /** A remote session was not opened, because its table is full. */
    TOO_MANY_SESSIONS(6),
    /** An earlier entry has applied the command, and there was no room to store its result. */
    RESULT_DISCARDED(7);

    private final int number;

    Reason(int number) {
      this.number = number;
    }
  }

  /** Encodes this object as the result of an entry. */
  default Bytes encode() {
    return switch (this) {
      case Opened opened -> new ByteWriter(16).octet(1).varint(opened.session()).written();
      case Done done ->
          new ByteWriter(16 + done.result().length())
              .octet(done.repeated() ? 4 : 2)
              .raw(done.result())
              .written();
      case Rejected rejected ->
          new ByteWriter(16).octet(3).varint(rejected.reason().number).written();
    };
  }

  /**
   * Decodes the result of a session command, without copying the bytes.
   *
   * @throws IllegalArgumentException if the bytes are not a valid result for this version
   */
  static SessionResult decode(Bytes encoded) {
    ByteReader in = new ByteReader("a session result", encoded);
    int kind = in.octet("its kind");
    return switch (kind) {
      case 1 -> new Opened(in.varint("its session"));
      case 2 -> new Done(in.rest(), false);
      case 3 -> new Rejected(reason(in));
      case 4 -> new Done(in.rest(), true);
      default -> throw in.malformed("has unknown kind " + kind);
    };
  }

  private static Reason reason(ByteReader in) {
    long number = in.varint("its reason");
    for (Reason reason : Reason.values()) {
      if (reason.number == number) {
        return reason;
      }
    }
    throw in.malformed("has unknown reason " + number);
  }
}
