package dev.balsa.log.disk;

/**
 * A range of bytes.
 *
 * @param from position of the first byte, from 0
 * @param to position after the last byte, greater than {@code from}
 */
public record ByteRange(long from, long to) {
  /**
   * Checks that the range is not empty.
   *
   * @throws IllegalArgumentException if it is, or {@code from} is negative
   */
  public ByteRange {
    if (from < 0 || to <= from) {
      throw new IllegalArgumentException("no bytes lie from " + from + " to " + to);
    }
  }
}
