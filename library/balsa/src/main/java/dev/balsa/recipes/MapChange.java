package dev.balsa.recipes;

import org.jspecify.annotations.Nullable;

/**
 * A change to a {@link DistributedMap}, as passed to its listeners. No release of this major
 * version adds a subtype, so a {@code switch} over the three needs no default case.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public sealed interface MapChange<K, V> {
  /** {@return the revision of the store, which all changes of one atomic write share} */
  long revision();

  /**
   * Reports that a key was written, possibly with the value that it already had.
   *
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @param revision the revision of the write
   * @param key the key
   * @param value the new value
   * @param before the previous value, or null if the key was absent
   */
  record Put<K, V>(long revision, K key, V value, @Nullable V before) implements MapChange<K, V> {}

  /**
   * Reports that a key was removed or has expired.
   *
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @param revision the revision of the removal
   * @param key the key
   * @param before the previous value
   */
  record Remove<K, V>(long revision, K key, V before) implements MapChange<K, V> {}

  /**
   * Reports that changes may be missing, because they were compacted, cannot be decoded, or exceed
   * 32 MiB in one revision. The application should read the map again. The listener continues with
   * later changes.
   *
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @param revision the last revision that may be incomplete
   */
  record Gap<K, V>(long revision) implements MapChange<K, V> {}
}
