package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;

/**
 * A permission to access a key or key range.
 *
 * @param key the first key
 * @param rangeEnd as in {@link KeyRange#of}
 */
public record Permission(Type type, Bytes key, Bytes rangeEnd) {
  /** The access types. The order matches etcd's and is part of the command and snapshot formats. */
  public enum Type {
    READ,
    WRITE,
    READWRITE
  }

  /** Returns the keys that this permission covers. */
  public KeyRange range() {
    return KeyRange.of(key, rangeEnd);
  }
}
