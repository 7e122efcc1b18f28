package dev.balsa.lab.transcript;

import dev.balsa.core.Effect;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32;

/**
 * The digest at the end of each line: of the digest before it, of the line's content, and of the
 * core's effects in that turn. It finds a change by hand, at its line. A forger would have to run
 * the core, and to change the other nodes' transcripts as well. For use by one thread.
 */
public final class Seal {
  /** The digest before the first line. */
  public static final String NONE = "";

  private static final String FIELD = ",\"is\":\"";
  private static final int DIGITS = 8;
  private static final int LENGTH = FIELD.length() + DIGITS + 2;

  private final CRC32 crc = new CRC32();
  private final StringBuilder text = new StringBuilder();
  private String latest;

  /**
   * Goes on after a digest.
   *
   * @param latest that of the last line, or {@link #NONE}
   */
  public Seal(String latest) {
    this.latest = latest;
  }

  /**
   * The next line as text, without a line feed.
   *
   * @param effects the core's effects; none for lines that are no turns
   */
  public String line(Line line, List<Effect> effects) {
    String json = RecordJson.write(line, Line.class);
    String said = json.substring(0, json.length() - 1);
    return said + FIELD + next(said, effects) + "\"}";
  }

  /** The digest of a line, given the text before its digest; the next digest depends on it. */
  String next(String said, List<Effect> effects) {
    text.setLength(0);
    text.append(latest).append(said);
    for (Effect effect : effects) {
      text.append(RecordJson.write(effect, Effect.class));
    }
    crc.reset();
    crc.update(text.toString().getBytes(StandardCharsets.UTF_8));
    latest = HexFormat.of().toHexDigits((int) crc.getValue());
    return latest;
  }

  /**
   * The text before the digest of a line.
   *
   * @throws IllegalArgumentException if the line has none
   */
  static String said(String line) {
    int end = line.length() - LENGTH;
    if (end < 0 || !line.startsWith(FIELD, end) || !line.endsWith("\"}")) {
      throw new IllegalArgumentException("the line does not end with its digest; is it cut off?");
    }
    return line.substring(0, end);
  }

  /** The digest of a line that has one. */
  static String of(String line) {
    return line.substring(line.length() - DIGITS - 2, line.length() - 2);
  }
}
