package dev.balsa.kv.history;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * The combined effect of consecutive changes on one key.
 *
 * @param key the key
 * @param before the pair before the first of the changes, or null if the key was absent
 * @param existsAfter whether the key has a pair after the last of the changes
 */
public record NetChange(Bytes key, @Nullable KeyValue before, boolean existsAfter) {
  /** Returns the effect of this change followed by a later one to the same key. */
  public NetChange then(NetChange later) {
    return new NetChange(key, before, later.existsAfter);
  }

  /** Returns by how much the number of keys has grown: -1, 0 or 1. */
  public int growth() {
    return (existsAfter ? 1 : 0) - (before != null ? 1 : 0);
  }
}
