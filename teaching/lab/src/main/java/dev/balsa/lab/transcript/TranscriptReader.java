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
 * Reads a transcript line by line. It believes nothing: the caller runs each turn again and
 * {@linkplain #check checks} the result. Used by one thread.
 */
public final class TranscriptReader implements AutoCloseable {
  /** The longest line, in bytes; the largest message with every byte escaped is shorter. */
  static final int LINE_BYTES_MAX = 24 << 20;

  private final String name;
  private final InputStream in;
  private final Seal seal = new Seal(Seal.NONE);
  private String text = "";
  private long number;

  /**
   * Reads from a stream, which it closes in the end.
   *
   * @param name the file's name in error messages
   */
  public TranscriptReader(String name, InputStream in) {
    this.name = name;
    this.in = new BufferedInputStream(in, 1 << 16);
  }

  public String name() {
    return name;
  }

  /** The number of the line that was read last, from 1. */
  public long number() {
    return number;
  }

  /**
   * The next line, or null at the end. Half a line there is none: a killed process leaves it.
   *
   * @throws MisfitException if it is none
   */
  public @Nullable Line next() throws IOException, MisfitException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
    int each = in.read();
    if (each < 0) {
      return null;
    }
    number++;
    while (each >= 0 && each != '\n') {
      if (bytes.size() == LINE_BYTES_MAX) {
        throw misfit("the line is longer than " + (LINE_BYTES_MAX >> 20) + " MiB");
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
      return RecordJson.read(Seal.said(text) + "}", Line.class);
    } catch (RuntimeException wrong) {
      throw misfit("malformed transcript line: " + wrong.getMessage());
    }
  }

  /**
   * Checks the digest of the line that was read last.
   *
   * @param effects the core's effects for its events
   * @throws MisfitException if the core had other effects when it was written, or the line or one
   *     before it was changed
   */
  public void check(List<Effect> effects) throws MisfitException {
    String found = Seal.of(text);
    String expected = seal.next(Seal.said(text), effects);
    if (!found.equals(expected)) {
      throw misfit(
          "the replay differs from the recording: the digest is " + expected + ", not " + found);
    }
  }

  /** Something is wrong with the line that was read last. */
  public MisfitException misfit(String what) {
    return new MisfitException(name, number, what);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
