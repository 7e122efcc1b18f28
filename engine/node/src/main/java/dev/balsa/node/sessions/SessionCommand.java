package dev.balsa.node.sessions;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import org.jspecify.annotations.Nullable;

/**
 * A log entry of a cluster that uses {@link Sessions} (dissertation §6.3).
 *
 * <p>Times in commands are relative to the session: milliseconds on a monotonic clock since the
 * client learned that the session was open. The commands of a {@linkplain #isRemote remote} session
 * are built by the member that receives them, and carry its estimate of the log time instead.
 */
public sealed interface SessionCommand {
  /*
   * A session command starts with a four-byte marker whose first byte occurs neither in UTF-8 text
   * nor in key-value commands. All other payloads are plain commands, so a log written without
   * sessions remains readable. A plain command that happens to start with the marker is wrapped;
   * see Plain. The marker is followed by a cluster level and the kind, one byte each. The level is
   * the one that last changed the format or the behavior of sessions, and none has so far.
   */

  /** The first bytes of a session command. */
  Bytes MARK = Bytes.wrap(new byte[] {(byte) 0xf5, 's', 'e', 's'});

  /** The maximum number of bytes that a session command adds to the application's command. */
  int OVERHEAD_BYTES = 6 + 4 * ByteWriter.VARINT_BYTES_MAX;

  /** The lowest ID of a remote session. No log index reaches it. */
  long REMOTE_MIN = 1L << 62;

  /**
   * Opens a session.
   *
   * @param limits the limits of the session
   * @param session the ID of a remote session, or 0 for a session whose ID is this entry's index
   * @param timeMillis the log time claimed for a remote session, or 0
   * @param owner identifies the user or client of a remote session, or 0. A full table is shared
   *     equally among owners
   */
  record Open(SessionLimits limits, long session, long timeMillis, long owner)
      implements SessionCommand {
    /** Creates a command that opens a session whose ID is the index of its entry. */
    public Open(SessionLimits limits) {
      this(limits, 0, 0, 0);
    }
  }

  /** Closes a session and deletes its results. */
  record Close(long session) implements SessionCommand {}

  /**
   * Keeps an idle session alive.
   *
   * @param acknowledgedBelow the number below which the client has received all results
   * @param elapsedMillis the age of the session
   */
  record KeepAlive(long session, long acknowledgedBelow, long elapsedMillis)
      implements SessionCommand {}

  /**
   * A command within a session. It is applied once, even if it appears in the log several times,
   * and only after the commands with lower numbers.
   *
   * @param number the sequence number, starting at 1; the same for every attempt
   * @param acknowledgedBelow the number below which the client has received all results
   * @param elapsedMillis the age of the session
   * @param command the command for the state machine
   */
  record Numbered(
      long session, long number, long acknowledgedBelow, long elapsedMillis, Bytes command)
      implements SessionCommand {}

  /**
   * A command outside a session. It is applied every time it appears in the log.
   *
   * @param command the command for the state machine
   */
  record Plain(Bytes command) implements SessionCommand {}

  /**
   * Returns whether a session belongs to a client outside the cluster. Such sessions have their own
   * table, limits and log time, so they cannot affect those of the members.
   */
  static boolean isRemote(long session) {
    return session >= REMOTE_MIN;
  }

  /** Encodes the command as a proposal. */
  default Bytes encode() {
    return switch (this) {
      case Open open -> {
        SessionLimits limits = open.limits();
        ByteWriter out =
            open.session() == 0
                ? start(1, OVERHEAD_BYTES)
                : start(8, OVERHEAD_BYTES)
                    .varint(open.session())
                    .varint(open.timeMillis())
                    .varint(open.owner());
        yield out.varint(limits.sessionsMax())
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
              .varint(alive.acknowledgedBelow())
              .varint(alive.elapsedMillis())
              .written();
      case Numbered numbered ->
          start(6, OVERHEAD_BYTES + numbered.command().length())
              .varint(numbered.session())
              .varint(numbered.number())
              .varint(numbered.acknowledgedBelow())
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
   * Returns the level of a session command, even if this release does not support it, or the first
   * level for other bytes. Does not consider the command within it.
   */
  static int level(Bytes encoded) {
    return isMarked(encoded) && encoded.length() > MARK.length()
        ? Math.max(ClusterLevel.FIRST, encoded.at(MARK.length()) & 0xff)
        : ClusterLevel.FIRST;
  }

  /**
   * Returns the state machine's command within a proposal, or null if it has none that this release
   * can find. Unlike {@link #decode}, skips the other fields without validating them.
   */
  static @Nullable Bytes innerCommand(Bytes encoded) {
    if (!isMarked(encoded)) {
      return encoded;
    }
    int position = MARK.length() + 2;
    if (encoded.length() < position || encoded.at(MARK.length()) != ClusterLevel.FIRST) {
      return null;
    }
    int kind = encoded.at(position - 1);
    if (kind != 5 && kind != 6) {
      return null;
    }
    int varints = kind == 6 ? 4 : 0;
    while (varints > 0 && position < encoded.length()) {
      // The last byte of a varint has no sign bit.
      varints -= encoded.at(position) >= 0 ? 1 : 0;
      position++;
    }
    return varints == 0 ? encoded.slice(position, encoded.length()) : null;
  }

  /**
   * Decodes a proposal, without copying the bytes.
   *
   * @throws IllegalArgumentException if it has the session marker but an unknown format
   */
  static SessionCommand decode(Bytes encoded) {
    if (!isMarked(encoded)) {
      return new Plain(encoded);
    }
    ByteReader in = new ByteReader("a session command", encoded);
    in.bytes("its mark", MARK.length());
    int level = in.octet("its level");
    if (level != ClusterLevel.FIRST) {
      throw in.malformed("has level " + level + ", which this version does not support");
    }
    int kind = in.octet("its kind");
    return switch (kind) {
      case 1 -> new Open(limits(in));
      case 2 -> {
        Close close = new Close(in.varint("its session"));
        in.end();
        yield close;
      }
      case 3 -> {
        KeepAlive alive =
            new KeepAlive(
                in.varint("its session"),
                in.varint("acknowledgedBelow"),
                in.varint("elapsedMillis"));
        in.end();
        yield alive;
      }
      case 5 -> new Plain(in.rest());
      case 6 ->
          new Numbered(
              in.varint("its session"),
              in.varint("its number"),
              in.varint("acknowledgedBelow"),
              in.varint("elapsedMillis"),
              in.rest());
      case 8 -> {
        long session = in.varint("its session");
        long timeMillis = in.varint("timeMillis");
        long owner = in.varint("its owner");
        if (!isRemote(session)) {
          throw in.malformed("opens a remote session with the ID " + session);
        }
        yield new Open(limits(in), session, timeMillis, owner);
      }
      default -> throw in.malformed("has unknown kind " + kind);
    };
  }

  private static SessionLimits limits(ByteReader in) {
    SessionLimits limits =
        new SessionLimits(
            intValue(in, "sessionsMax"),
            intValue(in, "resultsMax"),
            intValue(in, "resultBytesMax"),
            in.varint("bytesMax"),
            intValue(in, "timeoutMillis"));
    in.end();
    return limits;
  }

  private static int intValue(ByteReader in, String name) {
    long value = in.varint(name);
    if (value < 0 || value > Integer.MAX_VALUE) {
      throw in.malformed("has " + value + " for " + name + ", which is out of range");
    }
    return (int) value;
  }

  private static boolean isMarked(Bytes bytes) {
    for (int i = 0; i < MARK.length(); i++) {
      if (i == bytes.length() || bytes.at(i) != MARK.at(i)) {
        return false;
      }
    }
    return true;
  }

  private static ByteWriter start(int kind, int sizeHint) {
    return new ByteWriter(sizeHint).raw(MARK).octet(ClusterLevel.FIRST).octet(kind);
  }
}
