package dev.balsa.kv.requests;

/**
 * Thrown when the cluster's store is larger than this member's heap can hold. The member stops
 * before it runs out of memory; its data directory is intact, and it can start with a larger heap.
 */
public final class CapacityExceededException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates the exception for a store of at least the given size; both arguments are in bytes. */
  public CapacityExceededException(long sizeBytes, long capacityBytes) {
    super(
        ("the cluster's store is at least %,d bytes, but this member's heap supports a "
                + "quota of only %,d bytes; give it as much heap (-Xmx) as the other members")
            .formatted(sizeBytes, capacityBytes));
  }
}
