package dev.balsa.core;

/**
 * Thrown when bytes do not have the expected format. The message states the expected and actual
 * values.
 */
public final class MalformedBytesException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  public MalformedBytesException(String message) {
    super(message);
  }
}
