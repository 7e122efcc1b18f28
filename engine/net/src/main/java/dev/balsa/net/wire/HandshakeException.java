package dev.balsa.net.wire;

import dev.balsa.node.admission.RejectionReason;

/** Thrown to reject a handshake. The message includes the expected and actual values. */
public final class HandshakeException extends Exception {
  private static final long serialVersionUID = 1;

  private final transient RejectionFrame rejection;

  public HandshakeException(RejectionReason reason, String message) {
    this(new RejectionFrame(reason, message));
  }

  public HandshakeException(RejectionFrame rejection) {
    super(rejection.text(), null, false, false);
    this.rejection = rejection;
  }

  public RejectionFrame rejection() {
    return rejection;
  }
}
