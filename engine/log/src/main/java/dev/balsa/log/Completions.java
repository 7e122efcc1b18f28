package dev.balsa.log;

import java.util.concurrent.CompletionException;

/** Interprets the failures that the stages of a future receive. */
public final class Completions {
  private Completions() {}

  /** Returns the original exception, which a dependent stage receives in a wrapper. */
  public static Throwable cause(Throwable thrown) {
    Throwable cause = thrown.getCause();
    return thrown instanceof CompletionException && cause != null ? cause(cause) : thrown;
  }
}
