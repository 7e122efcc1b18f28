package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;

/**
 * Deletes keys, like etcd's {@code DeleteRangeRequest}.
 *
 * @param key the first key; not empty
 * @param rangeEnd as in {@link KeyRange#of}
 * @param prevKv whether to return the deleted pairs
 */
public record DeleteRangeRequest(Bytes key, Bytes rangeEnd, boolean prevKv) implements RequestOp {
  /** Returns a request that deletes one key. */
  public static DeleteRangeRequest of(Bytes key) {
    return new DeleteRangeRequest(key, Bytes.EMPTY, false);
  }

  /** Returns a request that deletes all keys with the given prefix. */
  public static DeleteRangeRequest prefix(Bytes prefix) {
    return new DeleteRangeRequest(prefix, KeyRange.prefixEnd(prefix), false);
  }

  public KeyRange keys() {
    return KeyRange.of(key, rangeEnd);
  }
}
