package dev.balsa.kv.requests;

/**
 * Records a member's quota in the replicated state. The cluster uses the smallest recorded quota.
 * The response is a {@link dev.balsa.kv.responses.RevisionResponse}, or {@link KvError#NO_SPACE} if
 * the member cannot hold the store; such a member is about to stop and must not lower the cluster's
 * quota.
 *
 * @param member the member ID
 * @param quotaBytes the quota, or {@link #NONE} to delete the record
 * @param capacityBytes the largest quota that fits in the member's heap
 */
public record QuotaRequest(long member, long quotaBytes, long capacityBytes)
    implements ControlRequest {
  /** The quota of a member without a record. */
  public static final long NONE = Long.MAX_VALUE;
}
