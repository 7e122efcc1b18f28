package dev.balsa.log.disk;

/**
 * A non-empty range of bytes.
 *
 * @param from the start position, inclusive; not negative
 * @param to the end position, exclusive; greater than {@code from}
 */
public record ByteRange(long from, long to) {
  /**
   * Validates the range.
   *
   * @throws IllegalArgumentException if the range is empty or {@code from} is negative
   */
  public ByteRange {
    if (from < 0 || to <= from) {
      throw new IllegalArgumentException("invalid byte range from " + from + " to " + to);
    }
  }
}
