package dev.balsa.recipes;

import org.jspecify.annotations.Nullable;

/**
 * A change of a {@link DistributedMap}, as its listeners get it.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public sealed interface MapChange<K, V> {
  /** The revision of the store. Changes that happened in one step have the same one. */
  long revision();

  /**
   * A key was written, perhaps with the value that it had.
   *
   * @param before null if the key had no value
   */
  record Put<K, V>(long revision, K key, V value, @Nullable V before) implements MapChange<K, V> {}

  /** A key was removed, or its time to live has ended. */
  record Remove<K, V>(long revision, K key, V before) implements MapChange<K, V> {}

  /**
   * Changes up to this revision may be missing: they were compacted, or the map's codecs cannot
   * read one. Read the map again. The listener goes on with the later changes.
   */
  record Gap<K, V>(long revision) implements MapChange<K, V> {}
}
