package dev.balsa.kv;

import dev.balsa.core.Check;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.QuotaRequest;
import dev.balsa.kv.requests.Request;
import io.soabase.recordbuilder.core.RecordBuilder;
import org.jspecify.annotations.Nullable;

/**
 * A member's limits for client requests, checked by the member that receives a request. Members may
 * have different limits. The quota and the last four affect how a command is applied, so they are
 * included in the command.
 *
 * @param keyBytesMax the maximum length of a key, prefix or range end. 1 byte to 64 MiB; the
 *     default is 64 KiB
 * @param valueBytesMax the maximum length of a value. 0 to 64 MiB; the default is 1.5 MiB
 * @param commandBytesMax the maximum size of an encoded command, which should not exceed the core's
 *     {@code commandBytesMax}. 64 bytes to 64 MiB; the default is 1.5 MiB
 * @param txnOpsMax the maximum number of comparisons, and of operations per branch, in a
 *     transaction. For a nested transaction, the limit is reduced by the length of its parent's
 *     longest list, and all levels together have at most 128 times as many. 1 to 1,000,000; the
 *     default is 128
 * @param storeBytesMax the quota: a write that would make the store larger than this many bytes
 *     (see {@link dev.balsa.kv.requests.KeyValue#chargedBytes}) is rejected. The cluster uses the
 *     smallest quota of its members; see {@link StoreView#quotaBytes()}. 0 to 2^50; the default is
 *     8 GiB
 * @param volumeQuotaBytes the largest quota that the member's volume could hold when it started.
 *     Not enforced; it tells whether the volume caps the quota. 0 to 2^50; the default is 2^50
 * @param responseBytesMax the maximum size of a response that every member encodes, as measured by
 *     {@link dev.balsa.kv.requests.KeyValue#sizeBytes}. A command that exceeds it is rejected
 *     entirely, unless it has a {@linkplain Store#waiters waiter}. 0 to 16 MiB; the default is 4
 *     MiB
 * @param visitedKeysMax the maximum work of one request, as the number of keys that it could scan
 *     instead; {@link RequestBudget} has the prices. 1 to 2^31; the default is 15,000,000. A
 *     command is also limited to {@link RequestBudget#COMMAND_VISITS_MAX}
 * @param historyBytesMax the maximum memory for past revisions, beyond which a write compacts the
 *     oldest ones. 0 to 2^50; the default is 64 MiB. History also shrinks to free space for pairs
 *     and leases, down to 1/16 of the quota, and never causes a rejection. With {@link
 *     #HISTORY_UNLIMITED}, writes never compact and history counts toward the quota, as in etcd
 * @param memoryQuotaBytes the memory quota, which limits what every member must hold on its heap
 *     even if its store is in tables. The cluster uses the smallest memory quota of its members.
 *     The changes and the response of one command must fit in it, where a change counts as 400
 *     bytes, three times its key, and its new value; a write of a single key always fits. So must
 *     the deletion of the keys of one lease. The store holds one lease for each KiB of it. 1 KiB to
 *     2^40; the default is 256 MiB
 */
@RecordBuilder
public record StoreLimits(
    int keyBytesMax,
    int valueBytesMax,
    int commandBytesMax,
    int txnOpsMax,
    long storeBytesMax,
    long volumeQuotaBytes,
    int responseBytesMax,
    long visitedKeysMax,
    long historyBytesMax,
    long memoryQuotaBytes)
    implements StoreLimitsBuilder.With {
  /** The {@code historyBytesMax} value with which only compaction requests compact the history. */
  public static final long HISTORY_UNLIMITED = 0;

  /** The maximum value of {@code storeBytesMax}. */
  public static final long STORE_BYTES_MAX = 1L << 50;

  /** The maximum value of {@code txnOpsMax}. */
  public static final int TXN_OPS_MAX = 1_000_000;

  /** The minimum value of {@code commandBytesMax}. */
  public static final int COMMAND_BYTES_MIN = 64;

  /**
   * The maximum value of {@code responseBytesMax}, which fits in memory even on the smallest
   * member.
   */
  static final int RESPONSE_BYTES_MAX = 16 << 20;

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;

  /**
   * The default limits, which match etcd's where it has one: 1.5 MiB per request and 128
   * operations. The quota of 8 GiB is the largest that etcd recommends.
   */
  public static final StoreLimits DEFAULT =
      new StoreLimits(
          /* keyBytesMax= */ 64 * KIB,
          /* valueBytesMax= */ 1536 * KIB,
          /* commandBytesMax= */ 1536 * KIB,
          /* txnOpsMax= */ 128,
          /* storeBytesMax= */ 8192L * MIB,
          /* volumeQuotaBytes= */ STORE_BYTES_MAX,
          /* responseBytesMax= */ 4 * MIB,
          /* visitedKeysMax= */ 15_000_000,
          /* historyBytesMax= */ 64L * MIB,
          /* memoryQuotaBytes= */ 256L * MIB);

  /**
   * Validates the limits.
   *
   * @throws IllegalArgumentException if a limit is out of range
   */
  public StoreLimits {
    Check.range("keyBytesMax", keyBytesMax, 1, 64 * MIB);
    Check.range("valueBytesMax", valueBytesMax, 0, 64 * MIB);
    Check.range("commandBytesMax", commandBytesMax, COMMAND_BYTES_MIN, 64 * MIB);
    Check.range("txnOpsMax", txnOpsMax, 1, TXN_OPS_MAX);
    Check.range("storeBytesMax", storeBytesMax, 0, STORE_BYTES_MAX);
    Check.range("volumeQuotaBytes", volumeQuotaBytes, 0, STORE_BYTES_MAX);
    Check.range("responseBytesMax", responseBytesMax, 0, RESPONSE_BYTES_MAX);
    Check.range("visitedKeysMax", visitedKeysMax, 1, 1L << 31);
    Check.range("historyBytesMax", historyBytesMax, 0, 1L << 50);
    Check.range("memoryQuotaBytes", memoryQuotaBytes, KIB, 1L << 40);
  }

  /** Returns the request with which a member records these limits for the cluster. */
  public QuotaRequest quotas(long member) {
    return new QuotaRequest(member, storeBytesMax, memoryQuotaBytes);
  }

  /**
   * Returns the error if a request violates an API rule or one of these limits, or null if it is
   * valid.
   */
  public @Nullable KvError check(Request request) {
    KvError error = new LimitCheck(this).check(request);
    return error != null ? error : RequestRules.check(request);
  }
}
