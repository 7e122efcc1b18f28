package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;

/**
 * A right to a key or a range of keys.
 *
 * @param key the first key
 * @param rangeEnd as in {@link KeyRange#of}
 */
public record Permission(Type type, Bytes key, Bytes rangeEnd) {
  /** The kinds of access. The order is etcd's and is part of the formats. */
  public enum Type {
    READ,
    WRITE,
    READWRITE
  }

  /** The keys that the permission covers. */
  public KeyRange range() {
    return KeyRange.of(key, rangeEnd);
  }
}
