package dev.balsa.internal.requests;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the decoded values of a near map by key and revision. Thread-safe.
 *
 * @param <V> the value type; must be immutable, because all readers share the same objects
 */
public final class DecodedValues<V> {
  /** The cache is cleared when it exceeds this size, so that reads need no lock or bookkeeping. */
  private static final int VALUES_MAX = 10_000;

  private record Decoded<V>(long revision, V value) {}

  private final Map<Bytes, Decoded<V>> values = new ConcurrentHashMap<>();
  private final Codec<V> codec;

  public DecodedValues(Codec<V> codec) {
    this.codec = codec;
  }

  public void clear() {
    values.clear();
  }

  /** Returns the decoded value of a pair. */
  public V of(KeyValue pair) {
    Decoded<V> known = values.get(pair.key());
    if (known != null && known.revision() == pair.modRevision()) {
      return known.value();
    }
    V value = KeyHandle.decode(codec, pair);
    if (known == null && values.size() >= VALUES_MAX) {
      values.clear();
    }
    // Copy the key, which shares its array with the value.
    values.put(Bytes.wrap(pair.key().toArray()), new Decoded<>(pair.modRevision(), value));
    return value;
  }
}
