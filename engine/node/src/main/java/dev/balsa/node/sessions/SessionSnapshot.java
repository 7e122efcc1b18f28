package dev.balsa.node.sessions;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.node.sessions.Session.Retention;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * The sessions in a snapshot, which precede the state of the wrapped state machine.
 *
 * @param nowMillis the log time
 * @param sessions the sessions, least recently used first
 */
record SessionSnapshot(long nowMillis, List<Session> sessions) {
  /*
   * Format: "sessions", followed by 8-byte numbers: cluster level, log time, session count. For
   * each session: ID, owner, five limits, log times of the opening and the last use, index of the
   * last use, first unacknowledged number, result count. For each result: number, 4-byte retention,
   * 4-byte length, bytes. Finally, the hash of the table, which the reader recomputes to
   * detect omitted fields, and the CRC32C of everything before it. Once a remote session has been
   * opened, all this is preceded by "rclients" and the table of remote sessions in the same format.
   */

  static final Bytes MARK = Bytes.utf8("sessions");
  static final Bytes REMOTE_MARK = Bytes.utf8("rclients");
  private static final int RESULT_BYTES_MAX = 1 << 30;

  void write(OutputStream to, int level, long hash) throws IOException {
    CheckedOutputStream checked = new CheckedOutputStream(to, new CRC32C());
    DataOutputStream out = new DataOutputStream(checked);
    out.write(MARK.toArray());
    out.writeLong(level);
    out.writeLong(nowMillis);
    out.writeLong(sessions.size());
    for (Session session : sessions) {
      write(session, out);
    }
    out.writeLong(hash);
    out.writeLong(checked.getChecksum().getValue());
    out.flush();
  }

  @SuppressWarnings("EnumOrdinal") // The order is part of the format.
  private static void write(Session session, DataOutputStream out) throws IOException {
    SessionLimits limits = session.limits();
    out.writeLong(session.id());
    out.writeLong(session.owner());
    out.writeLong(limits.sessionsMax());
    out.writeLong(limits.resultsMax());
    out.writeLong(limits.resultBytesMax());
    out.writeLong(limits.bytesMax());
    out.writeLong(limits.timeoutMillis());
    out.writeLong(session.openedMillis());
    out.writeLong(session.usedMillis());
    out.writeLong(session.usedIndex());
    out.writeLong(session.acknowledgedBelow());
    out.writeLong(session.results().size());
    for (Map.Entry<Long, Bytes> result : session.results().entrySet()) {
      Bytes value = Session.unwrapped(result.getValue());
      out.writeLong(result.getKey());
      out.writeInt(session.retention(result.getKey()).ordinal());
      out.writeInt(value.length());
      out.write(value.sharedArray(), value.sharedOffset(), value.length());
    }
  }

  /** Reads the data after {@link #REMOTE_MARK}, and the {@link #MARK} of the next table. */
  static SessionTable readRemote(InputStream from) throws IOException {
    skipMark(from);
    SessionTable table = read(from);
    skipMark(from);
    return table;
  }

  private static void skipMark(InputStream from) throws IOException {
    if (!Bytes.wrap(from.readNBytes(MARK.length())).equals(MARK)) {
      throw malformed("lacks a table");
    }
  }

  /**
   * Reads the data after {@link #MARK}, up to and including the checksum.
   *
   * @throws IOException if the stream cannot be read or is corrupt
   */
  static SessionTable read(InputStream from) throws IOException {
    CheckedInputStream checked = new CheckedInputStream(from, new CRC32C());
    checked.getChecksum().update(MARK.toArray());
    DataInputStream in = new DataInputStream(checked);
    try {
      long level = in.readLong();
      if (level != (int) level || !ClusterLevel.isKnown((int) level)) {
        throw new UnsupportedFormatException("the session snapshot", level, ClusterLevel.LATEST);
      }
      long nowMillis = in.readLong();
      List<Session> sessions = new ArrayList<>();
      for (long left = in.readLong(); left > 0; left--) {
        sessions.add(readSession(in));
      }
      SessionTable table = new SessionTable(nowMillis, sessions);
      long hash = in.readLong();
      long computed = checked.getChecksum().getValue();
      if (in.readLong() != computed) {
        throw malformed("does not match its checksum");
      }
      if (hash != table.hash()) {
        throw malformed("does not match its hash");
      }
      return table;
    } catch (EOFException e) {
      throw malformed("is truncated");
    } catch (IllegalArgumentException e) {
      throw malformed("has a limit out of range (" + e.getMessage() + ")");
    }
  }

  @SuppressWarnings("EnumOrdinal") // The order is part of the format.
  private static Session readSession(DataInputStream in) throws IOException {
    long id = in.readLong();
    long owner = in.readLong();
    SessionLimits limits =
        new SessionLimits(small(in), small(in), small(in), in.readLong(), small(in));
    Session session = new Session(id, owner, limits, in.readLong(), 0);
    long usedMillis = in.readLong();
    session.used(in.readLong(), usedMillis);
    session.forget(in.readLong());
    for (long left = in.readLong(); left > 0; left--) {
      long number = in.readLong();
      int retention = inRange(in.readInt(), Retention.values().length - 1);
      int length = inRange(in.readInt(), RESULT_BYTES_MAX);
      byte[] result = in.readNBytes(length);
      if (result.length < length) {
        throw malformed("is truncated within a result");
      }
      session.keep(number, Bytes.wrap(result), Retention.values()[retention]);
    }
    return session;
  }

  private static int small(DataInputStream in) throws IOException {
    return inRange(in.readLong(), RESULT_BYTES_MAX);
  }

  private static int inRange(long value, int max) throws IOException {
    if (value < 0 || value > max) {
      throw malformed("contains the value " + value + ", which is out of range");
    }
    return (int) value;
  }

  private static IOException malformed(String what) {
    return new IOException(
        "the session snapshot "
            + what
            + "; it is corrupt or incomplete and was not restored, so use another copy");
  }
}
