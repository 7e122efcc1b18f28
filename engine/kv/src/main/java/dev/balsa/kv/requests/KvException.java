package dev.balsa.kv.requests;

/** Thrown when a request is rejected. The request has no effect. */
public final class KvException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final KvError error;

  /** Creates an exception for the given error. */
  public KvException(KvError error) {
    super(error.text(), null, false, false);
    this.error = error;
  }

  /** Returns the reason for the rejection. */
  public KvError error() {
    return error;
  }
}
