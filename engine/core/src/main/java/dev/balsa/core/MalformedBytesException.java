package dev.balsa.core;

/**
 * Bytes do not have the format that they should have. The text names the expected value and the one
 * that was read.
 */
public final class MalformedBytesException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  public MalformedBytesException(String message) {
    super(message);
  }
}
