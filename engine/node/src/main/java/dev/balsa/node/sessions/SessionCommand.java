package dev.balsa.node.sessions;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;

/**
 * A log entry of a cluster with {@link Sessions} (dissertation §6.3).
 *
 * <p>The time in a command is that of its session: milliseconds on a monotonic clock since the
 * client learned that the session is open.
 */
public sealed interface SessionCommand {
  /*
   * A session command begins with four bytes; the first of them occurs in no UTF-8 text and in no
   * command of the key-value store. All other payloads are plain commands, so a log that was
   * written without sessions stays readable. A plain command that happens to begin with these
   * bytes is wrapped; see Plain.
   */

  /** The first bytes of a session command. */
  Bytes MARK = Bytes.wrap(new byte[] {(byte) 0xf5, 's', 'e', 's'});

  /** Bytes that a session command adds to the program's command, at most. */
  int OVERHEAD_BYTES = 5 + 4 * ByteWriter.VARINT_BYTES_MAX;

  /**
   * Opens a session; its number is the index of this entry.
   *
   * @param limits the limits of this session
   */
  record Open(SessionLimits limits) implements SessionCommand {}

  /** Closes a session and deletes its results. */
  record Close(long session) implements SessionCommand {}

  /**
   * Keeps an idle session alive.
   *
   * @param answeredBelow the client has the answers of all commands below this number
   * @param elapsedMillis age of the session
   */
  record KeepAlive(long session, long answeredBelow, long elapsedMillis)
      implements SessionCommand {}

  /**
   * A command of a session. It is applied once, even if it is in the log several times, and after
   * the commands with lower numbers.
   *
   * @param number its number in the session, from 1; the same for each attempt
   * @param answeredBelow the client has the answers of all commands below this number
   * @param elapsedMillis age of the session
   * @param command for the state machine
   */
  record Numbered(long session, long number, long answeredBelow, long elapsedMillis, Bytes command)
      implements SessionCommand {}

  /**
   * A command without a session. It is applied each time it is in the log.
   *
   * @param command for the state machine
   */
  record Plain(Bytes command) implements SessionCommand {}

  /** Encodes the command as a proposal. */
  default Bytes encode() {
    return switch (this) {
      case Open open -> {
        SessionLimits limits = open.limits();
        yield start(1, OVERHEAD_BYTES)
            .varint(limits.sessionsMax())
            .varint(limits.resultsMax())
            .varint(limits.resultBytesMax())
            .varint(limits.bytesMax())
            .varint(limits.timeoutMillis())
            .written();
      }
      case Close close -> start(2, OVERHEAD_BYTES).varint(close.session()).written();
      case KeepAlive alive ->
          start(3, OVERHEAD_BYTES)
              .varint(alive.session())
              .varint(alive.answeredBelow())
              .varint(alive.elapsedMillis())
              .written();
      case Numbered numbered ->
          start(6, OVERHEAD_BYTES + numbered.command().length())
              .varint(numbered.session())
              .varint(numbered.number())
              .varint(numbered.answeredBelow())
              .varint(numbered.elapsedMillis())
              .raw(numbered.command())
              .written();
      case Plain plain ->
          isMarked(plain.command())
              ? start(5, OVERHEAD_BYTES + plain.command().length()).raw(plain.command()).written()
              : plain.command();
    };
  }

  /**
   * Decodes a proposal. The result shares the given bytes.
   *
   * @throws IllegalArgumentException if it begins like a session command but has no known version
   */
  static SessionCommand decode(Bytes encoded) {
    if (!isMarked(encoded)) {
      return new Plain(encoded);
    }
    ByteReader in = new ByteReader("a session command", encoded);
    in.bytes("its mark", MARK.length());
    int kind = in.octet("its kind");
    return switch (kind) {
      case 1 -> {
        SessionLimits limits =
            new SessionLimits(
                intValue(in, "sessionsMax"),
                intValue(in, "resultsMax"),
                intValue(in, "resultBytesMax"),
                in.varint("bytesMax"),
                intValue(in, "timeoutMillis"));
        in.end();
        yield new Open(limits);
      }
      case 2 -> {
        Close close = new Close(in.varint("its session"));
        in.end();
        yield close;
      }
      case 3 -> {
        KeepAlive alive =
            new KeepAlive(
                in.varint("its session"), in.varint("answeredBelow"), in.varint("elapsedMillis"));
        in.end();
        yield alive;
      }
      case 4 ->
          throw in.malformed(
              "is of an older version, which applied the commands of a session in any order;"
                  + " this version cannot read its log: begin with an empty data directory");
      case 5 -> new Plain(in.rest());
      case 6 ->
          new Numbered(
              in.varint("its session"),
              in.varint("its number"),
              in.varint("answeredBelow"),
              in.varint("elapsedMillis"),
              in.rest());
      default -> throw in.malformed("is of kind " + kind);
    };
  }

  private static int intValue(ByteReader in, String name) {
    long value = in.varint(name);
    if (value < 0 || value > Integer.MAX_VALUE) {
      throw in.malformed("has " + value + " for " + name + ", where a smaller number belongs");
    }
    return (int) value;
  }

  private static boolean isMarked(Bytes bytes) {
    return bytes.length() >= MARK.length() && bytes.slice(0, MARK.length()).equals(MARK);
  }

  private static ByteWriter start(int kind, int sizeHint) {
    return new ByteWriter(sizeHint).raw(MARK).octet(kind);
  }
}
