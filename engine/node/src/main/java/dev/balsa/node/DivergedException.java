package dev.balsa.node;

import dev.balsa.log.directory.MemberId;

/**
 * Signals that the state of this member differs from that of a majority. The member stops, because
 * it may return incorrect results.
 */
public final class DivergedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Divergence divergence;

  /** Creates an exception for the member that diverged. */
  public DivergedException(long member, Divergence divergence) {
    super(
        "member "
            + MemberId.text(member)
            + " has diverged from the majority: "
            + divergence.describe()
            + ". Its state machine is not deterministic, or its memory is faulty. Copy "
            + "its data directory for diagnosis, then restart the member to replay its "
            + "log. If it stops again, its snapshot is also corrupt: move the directory "
            + "aside, and start the member with --rejoin (rejoin() in the library)");
    this.divergence = divergence;
  }

  /** Returns the details of the divergence. */
  public Divergence divergence() {
    return divergence;
  }
}
