package dev.balsa.node;

import dev.balsa.log.directory.MemberId;

/** Signals that the member stopped because it was removed from the cluster. */
public final class RemovedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /**
   * Creates an exception.
   *
   * @param member the removed member
   * @param index the index of the committed configuration that excludes the member
   */
  public RemovedException(long member, long index) {
    super(
        "member "
            + MemberId.text(member)
            + " was removed from the cluster by entry "
            + index
            + "; its data directory can be deleted. To bring the member back, start it with an "
            + "empty directory once it has been added again",
        null,
        false,
        false);
  }
}
