package dev.balsa.lab.transcript;

import dev.balsa.core.Effect;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * The append-only transcript file of a node, shared by all its incarnations. Its lines are chained
 * by their digests. Not thread-safe.
 */
final class TranscriptFile implements AutoCloseable {
  private static final int BLOCK_BYTES = 1 << 16;

  private static final int DIGEST_LINE_MIN = 20;

  private final Path path;
  private final long bytesMax;
  private final FileChannel channel;
  private final DigestChain seal;
  private final ByteArrayOutputStream lines = new ByteArrayOutputStream();
  private long bytes;

  private TranscriptFile(
      Path path, long bytesMax, FileChannel channel, long bytes, DigestChain seal) {
    this.path = path;
    this.bytesMax = bytesMax;
    this.channel = channel;
    this.bytes = bytes;
    this.seal = seal;
  }

  /**
   * Opens or creates a file, and removes any incomplete last line left by a killed process.
   *
   * @param bytesMax the size limit; the line that reaches it is the last one recorded
   */
  static TranscriptFile open(Path path, long bytesMax) throws IOException {
    FileChannel channel =
        FileChannel.open(
            path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    try {
      long end = afterLastLineFeed(channel, channel.size());
      channel.truncate(end);
      channel.position(end);
      long begin = end == 0 ? 0 : afterLastLineFeed(channel, end - 1);
      String last = read(channel, begin, end).strip();
      boolean sealed = last.endsWith("\"}") && last.length() > DIGEST_LINE_MIN;
      return new TranscriptFile(
          path,
          bytesMax,
          channel,
          end,
          new DigestChain(sealed ? DigestChain.of(last) : DigestChain.NONE));
    } catch (IOException failed) {
      channel.close();
      throw failed;
    }
  }

  /** Returns the offset of the line that contains the given position. */
  private static long afterLastLineFeed(FileChannel channel, long before) throws IOException {
    long end = before;
    while (end > 0) {
      long begin = Math.max(0, end - BLOCK_BYTES);
      int found = read(channel, begin, end).lastIndexOf('\n');
      if (found >= 0) {
        return begin + found + 1;
      }
      end = begin;
    }
    return 0;
  }

  /** Reads a range as ISO 8859-1, so that character and byte offsets match. */
  private static String read(FileChannel channel, long from, long to) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate((int) (to - from));
    int count = 0;
    while (buffer.hasRemaining() && count >= 0) {
      count = channel.read(buffer, from + buffer.position());
    }
    return new String(buffer.array(), 0, buffer.position(), StandardCharsets.ISO_8859_1);
  }

  boolean isFull() {
    return bytes >= bytesMax;
  }

  String fullMessage() {
    return "The transcript "
        + path
        + " has reached its limit of "
        + (bytesMax >> 20)
        + " MiB. Later events are not recorded and cannot be submitted. To start over: "
        + "balsa lab reset";
  }

  /**
   * Buffers a line until the next {@link #write}.
   *
   * @return whether another line may follow
   */
  boolean add(Line line, List<Effect> effects) {
    append(line, effects);
    if (isFull() && !(line instanceof Line.End)) {
      append(new Line.End(0, Line.End.FULL), List.of());
    }
    return !isFull() && !(line instanceof Line.End);
  }

  private void append(Line line, List<Effect> effects) {
    byte[] text = (seal.line(line, effects) + "\n").getBytes(StandardCharsets.UTF_8);
    bytes += text.length;
    lines.writeBytes(text);
  }

  /** Writes the buffered lines. */
  void write() throws IOException {
    ByteBuffer buffer = ByteBuffer.wrap(lines.toByteArray());
    lines.reset();
    while (buffer.hasRemaining()) {
      channel.write(buffer);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
