package dev.balsa.requests;

import dev.balsa.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The values that a near map has decoded, by key and revision. Safe for use by many threads.
 *
 * @param <V> immutable, because all readers get the same object
 */
public final class DecodedValues<V> {
  /** With one more value all are dropped, so that a read needs no lock and no bookkeeping. */
  private static final int VALUES_MAX = 10_000;

  private record Decoded<V>(long revision, V value) {}

  private final Map<Bytes, Decoded<V>> values = new ConcurrentHashMap<>();
  private final Codec<V> codec;

  public DecodedValues(Codec<V> codec) {
    this.codec = codec;
  }

  /** The value of a pair. */
  public V of(KeyValue pair) {
    Decoded<V> known = values.get(pair.key());
    if (known != null && known.revision() == pair.modRevision()) {
      return known.value();
    }
    V value = KeyHandle.decode(codec, pair);
    if (known == null && values.size() >= VALUES_MAX) {
      values.clear();
    }
    // The key of a pair shares its array with the value.
    values.put(Bytes.wrap(pair.key().toArray()), new Decoded<>(pair.modRevision(), value));
    return value;
  }
}
