package dev.balsa.net.wire;

import java.io.IOException;
import java.util.regex.Pattern;

/**
 * Thrown if received bytes violate the wire format. The message includes the expected and actual
 * values.
 */
public final class WireFormatException extends IOException {
  private static final long serialVersionUID = 1;
  private static final Pattern SYSTEM_CALL =
      Pattern.compile("^\\w+\\(\\.\\.\\) failed with error\\(-?\\d+\\): ");

  public WireFormatException(String message) {
    super(message);
  }

  /** Returns an exception's message without the system call prefix that native transports add. */
  public static String text(Throwable cause) {
    String message = cause.getMessage();
    return message == null
        ? cause.getClass().getSimpleName()
        : SYSTEM_CALL.matcher(message).replaceFirst("");
  }

  /** Omits the stack trace, which is uninformative and costly under a flood of bad frames. */
  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
