package dev.balsa.net.wire;

import java.io.IOException;
import java.util.regex.Pattern;

/**
 * Bytes from the network violate the format. The text names the expected value and the received
 * one.
 */
public final class WireFormatException extends IOException {
  private static final long serialVersionUID = 1;
  private static final Pattern SYSTEM_CALL =
      Pattern.compile("^\\w+\\(\\.\\.\\) failed with error\\(-?\\d+\\): ");

  public WireFormatException(String message) {
    super(message);
  }

  /** The text of an error, without the names of system calls that native transports put first. */
  public static String text(Throwable cause) {
    String message = cause.getMessage();
    return message == null
        ? cause.getClass().getSimpleName()
        : SYSTEM_CALL.matcher(message).replaceFirst("");
  }

  /**
   * A flood of bad frames must not cost a stack walk each, and the place in this code would not
   * help.
   */
  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
