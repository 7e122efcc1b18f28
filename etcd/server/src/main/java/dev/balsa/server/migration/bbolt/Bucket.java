package dev.balsa.server.migration.bbolt;

import dev.balsa.core.Bytes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The key-value pairs of a bucket to be written, in ascending key order. The pairs must not change.
 */
public interface Bucket {
  /** Returns the number of pairs. */
  int size();

  /** Returns the key at the given zero-based position. */
  Bytes key(int position);

  /** Returns the value at the given position. */
  Bytes value(int position);

  /** Returns the length of {@link #value}. The writer requests all lengths before any value. */
  default int valueBytes(int position) {
    return value(position).length();
  }

  /** Returns a bucket with the entries of the given map. */
  static Bucket of(Map<Bytes, Bytes> pairs) {
    List<Map.Entry<Bytes, Bytes>> sorted = List.copyOf(new TreeMap<>(pairs).entrySet());
    return new Bucket() {
      @Override
      public int size() {
        return sorted.size();
      }

      @Override
      public Bytes key(int position) {
        return sorted.get(position).getKey();
      }

      @Override
      public Bytes value(int position) {
        return sorted.get(position).getValue();
      }
    };
  }
}
