package dev.balsa.recipes;

import java.util.Map;

/**
 * A part of a snapshot of a {@link DistributedMap}. All pages of a snapshot have the same revision.
 *
 * {@snippet :
 * DistributedMap<String, Long> prices = balsa.map("prices", Long.class);
 * MapPage<String, Long> page = prices.pageWithPrefix("eu/", 500);
 * Map<String, Long> copy = new HashMap<>(page.entries());
 * while (page.hasNext()) {
 *   page = page.next();
 *   copy.putAll(page.entries());
 * }
 * Subscription changes = prices.listen(page.revision(), System.out::println);
 * }
 *
 * <p>Instances are immutable and need not be closed.
 *
 * <p>Applications must not implement this interface; a release may add methods.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public interface MapPage<K, V> {
  /** {@return the unmodifiable entries of this page, in key order} */
  Map<K, V> entries();

  /** {@return the revision of the snapshot, after which a listener misses no change} */
  long revision();

  /** {@return whether the snapshot has more entries} */
  boolean hasNext();

  /**
   * Reads the next page.
   *
   * @return the page
   * @throws java.util.NoSuchElementException if this is the last page
   * @throws dev.balsa.exception.RejectedException with the reason {@code COMPACTED} if the cluster
   *     has discarded the snapshot; continue on a new one with {@link DistributedMap#pageAfter}
   */
  MapPage<K, V> next();
}
