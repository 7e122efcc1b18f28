package dev.balsa.lab.nodefiles;

import dev.balsa.core.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * The lines of the {@code .log} mirror: one JSON object per client command, each rendered once.
 * Guarded by the owner's lock.
 */
final class LogLines {
  /** A log entry. The text is empty unless the entry is a client command. */
  private record Line(long index, long term, Bytes text) {
    boolean isHidden() {
      return text.isEmpty();
    }
  }

  private final int linesMax;
  private final int bytesMax;
  private final ArrayDeque<Line> lines = new ArrayDeque<>();
  private int commands;
  private int bytes;

  /**
   * Creates an empty list.
   *
   * @param linesMax the maximum number of lines; the oldest are dropped first
   * @param bytesMax the maximum total size; the latest line is always kept
   */
  LogLines(int linesMax, int bytesMax) {
    this.linesMax = linesMax;
    this.bytesMax = bytesMax;
  }

  /** Removes the entries at and after the given index. */
  void truncateFrom(long index) {
    while (!lines.isEmpty() && lines.getLast().index() >= index) {
      forget(lines.removeLast());
    }
  }

  /**
   * Removes the entries that a snapshot covers. Later entries are kept only if the log contained
   * the snapshot's last entry.
   */
  void compactThrough(long index, long term) {
    boolean held = lines.isEmpty() || lines.getFirst().index() > index;
    while (!lines.isEmpty() && lines.getFirst().index() <= index) {
      Line line = lines.removeFirst();
      forget(line);
      held = line.index() == index && line.term() == term;
    }
    if (!held) {
      truncateFrom(0);
    }
  }

  /** Adds a command, given as JSON. */
  void add(long index, long term, String command) {
    add(
        new Line(
            index, term, Bytes.utf8("{\"term\": " + term + ", \"command\": " + command + "}\n")));
    while (commands > linesMax || (bytes > bytesMax && commands > 1)) {
      forget(lines.removeFirst());
    }
  }

  /** Adds an entry that is not a client command and therefore has no line. */
  void addHidden(long index, long term) {
    add(new Line(index, term, Bytes.EMPTY));
  }

  private void add(Line line) {
    lines.addLast(line);
    commands += line.isHidden() ? 0 : 1;
    bytes += line.text().length();
  }

  private void forget(Line line) {
    commands -= line.isHidden() ? 0 : 1;
    bytes -= line.text().length();
  }

  ByteBuffer content() {
    ByteBuffer content = ByteBuffer.allocate(bytes);
    for (Line line : lines) {
      Bytes text = line.text();
      content.put(text.sharedArray(), text.sharedOffset(), text.length());
    }
    return content.flip();
  }
}
