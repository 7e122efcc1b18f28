package dev.balsa.net.wire;

import dev.balsa.node.admission.RejectionReason;

/** Thrown to reject a handshake. The message includes the expected and actual values. */
public final class RejectedException extends Exception {
  private static final long serialVersionUID = 1;

  private final RejectionReason reason;

  public RejectedException(RejectionReason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  public RejectionFrame rejection() {
    return new RejectionFrame(reason, String.valueOf(getMessage()));
  }
}
