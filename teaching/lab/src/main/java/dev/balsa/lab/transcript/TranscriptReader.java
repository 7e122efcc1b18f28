package dev.balsa.lab.transcript;

import dev.balsa.core.Effect;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a transcript line by line. The input is untrusted: the caller replays each turn and
 * {@linkplain #check checks} the result. Not thread-safe.
 */
public final class TranscriptReader implements AutoCloseable {
  /** The maximum line length in bytes, enough for the largest message with every byte escaped. */
  static final int LINE_BYTES_MAX = 24 << 20;

  private final String name;
  private final InputStream in;
  private final DigestChain seal = new DigestChain(DigestChain.NONE);
  private String text = "";
  private long number;

  /**
   * Creates a reader that takes ownership of the stream.
   *
   * @param name the file name for error messages
   */
  public TranscriptReader(String name, InputStream in) {
    this.name = name;
    this.in = new BufferedInputStream(in, 1 << 16);
  }

  public String name() {
    return name;
  }

  /** Returns the 1-based number of the last line read. */
  public long number() {
    return number;
  }

  /**
   * Returns the next line, or null at the end of the file. Ignores an incomplete last line, which a
   * killed process can leave.
   *
   * @throws InconsistencyException if the line is malformed
   */
  public @Nullable Line next() throws IOException, InconsistencyException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
    int each = in.read();
    if (each < 0) {
      return null;
    }
    number++;
    while (each >= 0 && each != '\n') {
      if (bytes.size() == LINE_BYTES_MAX) {
        throw inconsistency("the line is longer than " + (LINE_BYTES_MAX >> 20) + " MiB");
      }
      bytes.write(each);
      each = in.read();
    }
    if (each < 0) {
      number--;
      return null;
    }
    text = bytes.toString(StandardCharsets.UTF_8);
    try {
      return RecordJson.read(DigestChain.content(text) + "}", Line.class);
    } catch (RuntimeException wrong) {
      throw inconsistency("malformed transcript line: " + wrong.getMessage());
    }
  }

  /**
   * Verifies the digest of the last line read.
   *
   * @param effects the effects that the core produced for the line's events
   * @throws InconsistencyException if the recorded effects differ, or this line or an earlier one
   *     was modified
   */
  public void check(List<Effect> effects) throws InconsistencyException {
    String found = DigestChain.of(text);
    String expected = seal.next(DigestChain.content(text), effects);
    if (!found.equals(expected)) {
      throw inconsistency(
          "the replay differs from the recording: the digest is " + expected + ", not " + found);
    }
  }

  /** Returns an exception that refers to the last line read. */
  public InconsistencyException inconsistency(String what) {
    return new InconsistencyException(name, number, what);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
