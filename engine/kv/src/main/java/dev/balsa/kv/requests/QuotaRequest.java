package dev.balsa.kv.requests;

/**
 * Records a member's quotas in the replicated state. The cluster uses the smallest of each. The
 * response is a {@code RevisionResponse}.
 *
 * @param member the member ID
 * @param quotaBytes see {@code StoreLimits.storeBytesMax()}; {@link #NONE} deletes the record
 * @param memoryQuotaBytes see {@code StoreLimits.memoryQuotaBytes()}
 */
public record QuotaRequest(long member, long quotaBytes, long memoryQuotaBytes)
    implements ControlRequest {
  /** The quota of a member without a record. */
  public static final long NONE = Long.MAX_VALUE;

  /** Returns the request that deletes the record of a member. */
  public static QuotaRequest deletion(long member) {
    return new QuotaRequest(member, NONE, NONE);
  }
}
