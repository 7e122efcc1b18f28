package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * Reads keys, like etcd's {@code RangeRequest}.
 *
 * @param key the first key; not empty
 * @param rangeEnd as in {@link KeyRange#of}
 * @param limit the maximum number of pairs to return, or 0 for no limit
 * @param revision the revision to read at, or 0 for the current one; a compacted revision yields
 *     {@link KvError#COMPACTED} and a future one {@link KvError#FUTURE_REVISION}
 * @param sortOrder the sort order; ascending by default
 * @param sortTarget the field to sort by
 * @param serializable whether the member may serve the read from its local, possibly stale, state
 * @param keysOnly whether to omit values
 * @param countOnly whether to return only the count
 * @param minModRevision the minimum mod revision of returned pairs, or 0 for no limit
 * @param maxModRevision the maximum mod revision of returned pairs, or 0 for no limit
 * @param minCreateRevision the minimum create revision of returned pairs, or 0 for no limit
 * @param maxCreateRevision the maximum create revision of returned pairs, or 0 for no limit
 */
@RecordBuilder
public record RangeRequest(
    Bytes key,
    Bytes rangeEnd,
    long limit,
    long revision,
    SortOrder sortOrder,
    SortTarget sortTarget,
    boolean serializable,
    boolean keysOnly,
    boolean countOnly,
    long minModRevision,
    long maxModRevision,
    long minCreateRevision,
    long maxCreateRevision)
    implements RequestOp, RangeRequestBuilder.With {
  /** The sort direction. The order of the constants is part of the command format. */
  public enum SortOrder {
    /** Unspecified, which sorts in ascending order. */
    NONE,
    /** Ascending order. */
    ASCEND,
    /** Descending order. */
    DESCEND
  }

  /** The field to sort by. The order of the constants is part of the command format. */
  public enum SortTarget {
    /** The key. */
    KEY,
    /** The version. */
    VERSION,
    /** The create revision. */
    CREATE,
    /** The revision of the latest write. */
    MOD,
    /** The value. */
    VALUE
  }

  /** Returns a request for all keys in a range. */
  public static RangeRequest range(Bytes key, Bytes rangeEnd) {
    return new RangeRequest(
        key, rangeEnd, 0, 0, SortOrder.NONE, SortTarget.KEY, false, false, false, 0, 0, 0, 0);
  }

  /** Returns a request for one key. */
  public static RangeRequest of(Bytes key) {
    return range(key, Bytes.EMPTY);
  }

  /** Returns a request for all keys with the given prefix. */
  public static RangeRequest prefix(Bytes prefix) {
    return range(prefix, KeyRange.prefixEnd(prefix));
  }

  /** Returns a copy that reads at the given revision. */
  public RangeRequest at(long newRevision) {
    return withRevision(newRevision);
  }

  /** Returns a copy that requests only the count. */
  public RangeRequest counting() {
    return withCountOnly(true);
  }

  /** Returns a copy that omits the values. */
  public RangeRequest withoutValues() {
    return withKeysOnly(true);
  }

  /** Returns a serializable copy, which is served from the member's local state. */
  public RangeRequest local() {
    return withSerializable(true);
  }

  /** Returns a copy with the given sort order. */
  public RangeRequest sorted(SortTarget target, SortOrder order) {
    return withSortTarget(target).withSortOrder(order);
  }

  public KeyRange keys() {
    return KeyRange.of(key, rangeEnd);
  }
}
