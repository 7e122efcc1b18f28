package dev.balsa.kv.requests;

/** A request was refused, and nothing was changed. */
public final class KvException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final KvError error;

  /** Creates one. */
  public KvException(KvError error) {
    super(error.text(), null, false, false);
    this.error = error;
  }

  /** Why. */
  public KvError error() {
    return error;
  }

  /** Throws this exception again unless it has the error that the caller can handle. */
  public void throwUnless(KvError expected) {
    if (error != expected) {
      throw this;
    }
  }
}
