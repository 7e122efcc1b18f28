package dev.balsa.net.wire;

import dev.balsa.node.admission.RefusalReason;

/** Thrown to reject a handshake. The message includes the expected and actual values. */
public final class RefusedException extends Exception {
  private static final long serialVersionUID = 1;

  private final RefusalReason reason;

  public RefusedException(RefusalReason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  public RefusalFrame refusal() {
    return new RefusalFrame(reason, String.valueOf(getMessage()));
  }
}
