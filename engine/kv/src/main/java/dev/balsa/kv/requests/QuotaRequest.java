package dev.balsa.kv.requests;

/**
 * Records the quota of a member in the replicated state; the smallest one is the cluster's. The
 * response is a {@link dev.balsa.kv.responses.RevisionResponse}, or {@link KvError#NO_SPACE} if the
 * member cannot hold the store: it is about to stop, and must not lower the quota of the others.
 *
 * @param member the number of the member
 * @param quotaBytes its quota, or {@link #NONE} to delete the record
 * @param capacityBytes the largest quota that fits into its heap
 */
public record QuotaRequest(long member, long quotaBytes, long capacityBytes)
    implements ControlRequest {
  /** The quota of a member without a record. */
  public static final long NONE = Long.MAX_VALUE;
}
