package dev.balsa.node;

import dev.balsa.log.directory.MemberId;

/**
 * The state of this member differs from that of a majority. The member stops, because its answers
 * may be wrong.
 */
public final class DivergedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient Divergence divergence;

  /** Reports that the state of a member differs. */
  public DivergedException(long member, Divergence divergence) {
    super(
        "member "
            + MemberId.text(member)
            + " has another state than a majority: "
            + divergence.where()
            + ". Its state machine did something else there, or its memory failed. Keep a copy of"
            + " its data directory to find the cause later, and start the member again, so that it"
            + " applies its log anew; if it stops again, its snapshot is wrong as well: set the"
            + " directory aside and add the member as a new one");
    this.divergence = divergence;
  }

  /** Where the states differ. */
  public Divergence divergence() {
    return divergence;
  }
}
