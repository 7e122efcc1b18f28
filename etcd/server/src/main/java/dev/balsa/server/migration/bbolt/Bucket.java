package dev.balsa.server.migration.bbolt;

import dev.balsa.core.Bytes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The pairs of one bucket to write, in ascending order of their keys. They must not change. */
public interface Bucket {
  /** The number of pairs. */
  int size();

  /** The key of a pair; pairs count from 0. */
  Bytes key(int position);

  /** The value of a pair. */
  Bytes value(int position);

  /** The length of {@link #value}. The writer asks for all lengths before it asks for a value. */
  default int valueBytes(int position) {
    return value(position).length();
  }

  /** A bucket with the pairs of a map. */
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
