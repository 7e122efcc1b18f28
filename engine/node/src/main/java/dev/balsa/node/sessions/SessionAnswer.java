package dev.balsa.node.sessions;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;

/** The result of a session command; for a plain command it is the state machine's own result. */
public sealed interface SessionAnswer {
  /**
   * The session is open.
   *
   * @param session its number
   */
  record Opened(long session) implements SessionAnswer {}

  /**
   * The command was applied.
   *
   * @param result the state machine's result; empty for commands that it does not see
   * @param repeated whether an earlier entry with the same number applied it
   */
  record Done(Bytes result, boolean repeated) implements SessionAnswer {}

  /**
   * The command was not applied.
   *
   * @param why the reason
   */
  record Refused(Reason why) implements SessionAnswer {}

  /** Why a command was refused. The number is part of the format and never changes. */
  enum Reason {
    /**
     * There is no such session: it was idle too long, was closed, or was removed because there were
     * too many.
     */
    EXPIRED(1),
    /** The client said that it has the answer, or no longer waits for it. */
    ANSWERED(2),
    /** The session has too many results that the client has not acknowledged. */
    TOO_MANY_RESULTS(3),
    /** The results of this session, or of all sessions, take too many bytes. */
    TOO_MANY_BYTES(4),
    /** An earlier command of the session has not been applied yet. */
    OUT_OF_ORDER(5);

    private final int number;

    Reason(int number) {
      this.number = number;
    }
  }

  /** Encodes the answer as the result of an entry. */
  default Bytes encode() {
    return switch (this) {
      case Opened opened -> new ByteWriter(16).octet(1).varint(opened.session()).written();
      case Done done ->
          new ByteWriter(16 + done.result().length())
              .octet(done.repeated() ? 4 : 2)
              .raw(done.result())
              .written();
      case Refused refused -> new ByteWriter(16).octet(3).varint(refused.why().number).written();
    };
  }

  /**
   * Decodes the result of a session command. Shares the given bytes.
   *
   * @throws IllegalArgumentException if they are no answer of this version
   */
  static SessionAnswer decode(Bytes encoded) {
    ByteReader in = new ByteReader("a session answer", encoded);
    int kind = in.octet("its kind");
    return switch (kind) {
      case 1 -> new Opened(in.varint("its session"));
      case 2 -> new Done(in.rest(), false);
      case 3 -> new Refused(reason(in));
      case 4 -> new Done(in.rest(), true);
      default -> throw in.malformed("is of kind " + kind);
    };
  }

  private static Reason reason(ByteReader in) {
    long number = in.varint("its reason");
    for (Reason reason : Reason.values()) {
      if (reason.number == number) {
        return reason;
      }
    }
    throw in.malformed("gives the reason " + number);
  }
}
