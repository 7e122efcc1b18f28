package dev.balsa.lab.transcript;

import dev.balsa.core.Effect;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32;

/**
 * Computes the digest at the end of each line, which covers the previous digest, the line's
 * content, and the core's effects in that turn. It locates manual edits to the line. A forger would
 * have to run the core and also change the other nodes' transcripts. Not thread-safe.
 */
public final class DigestChain {
  /** The digest before the first line. */
  public static final String NONE = "";

  private static final String FIELD = ",\"is\":\"";
  private static final int DIGITS = 8;
  private static final int LENGTH = FIELD.length() + DIGITS + 2;

  private final CRC32 crc = new CRC32();
  private final StringBuilder text = new StringBuilder();
  private String latest;

  /**
   * Continues a digest chain.
   *
   * @param latest the digest of the last line, or {@link #NONE}
   */
  public DigestChain(String latest) {
    this.latest = latest;
  }

  /**
   * Returns the text of the next line, with its digest and without a line feed.
   *
   * @param effects the core's effects; empty unless the line is a turn
   */
  public String line(Line line, List<Effect> effects) {
    String json = RecordJson.write(line, Line.class);
    String content = json.substring(0, json.length() - 1);
    return content + FIELD + next(content, effects) + "\"}";
  }

  /**
   * Advances the chain and returns the digest of a line, given the text that precedes its digest.
   */
  String next(String content, List<Effect> effects) {
    text.setLength(0);
    text.append(latest).append(content);
    for (Effect effect : effects) {
      text.append(RecordJson.write(effect, Effect.class));
    }
    crc.reset();
    crc.update(text.toString().getBytes(StandardCharsets.UTF_8));
    latest = HexFormat.of().toHexDigits((int) crc.getValue());
    return latest;
  }

  /**
   * Returns the text that precedes a line's digest.
   *
   * @throws IllegalArgumentException if the line has no digest
   */
  static String content(String line) {
    int end = line.length() - LENGTH;
    if (end < 0 || !line.startsWith(FIELD, end) || !line.endsWith("\"}")) {
      throw new IllegalArgumentException(
          "the line does not end with a digest; it may be truncated");
    }
    return line.substring(0, end);
  }

  /** Returns the digest at the end of a line. */
  static String of(String line) {
    return line.substring(line.length() - DIGITS - 2, line.length() - 2);
  }
}
