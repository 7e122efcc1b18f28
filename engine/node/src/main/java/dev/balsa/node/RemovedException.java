package dev.balsa.node;

import dev.balsa.log.directory.MemberId;

/** The member stopped because the cluster has removed it. */
public final class RemovedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final long index;

  /**
   * Reports the removal.
   *
   * @param member the removed member
   * @param index index of the committed configuration without it
   */
  public RemovedException(long member, long index) {
    super(
        "member "
            + MemberId.text(member)
            + " was removed from the cluster by entry "
            + index
            + "; its data directory may be deleted, and its number can return with a new one",
        null,
        false,
        false);
    this.index = index;
  }

  /** Index of the committed configuration without the member. */
  public long index() {
    return index;
  }
}
