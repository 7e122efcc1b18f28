package dev.balsa.recipes;

import java.util.List;

/**
 * A map from keys to sets of values that all members and clients of a cluster share.
 *
 * {@snippet :
 * DistributedMultimap<String, String> rooms = balsa.multimap("rooms", String.class);
 * rooms.put("lobby", "ann");
 * rooms.put("lobby", "bob");
 * List<String> guests = rooms.get("lobby");
 * }
 *
 * <p>Values are compared and sorted by their encoded bytes.
 *
 * <p>Instances are thread-safe. The {@linkplain dev.balsa.recipes package documentation} describes
 * consistency, null arguments and exceptions.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public interface DistributedMultimap<K, V> {
  /**
   * Adds a value to a key if the key does not have it.
   *
   * @param key the key
   * @param value the value
   * @return whether the value was added
   */
  boolean put(K key, V value);

  /**
   * Removes a value from a key.
   *
   * @param key the key
   * @param value the value
   * @return whether the key had the value
   */
  boolean remove(K key, V value);

  /**
   * Tests whether a key has a value.
   *
   * @param key the key
   * @param value the value
   * @return whether the key has the value
   */
  boolean containsEntry(K key, V value);

  /**
   * Returns the values of a key.
   *
   * @param key the key
   * @return an unmodifiable snapshot in order, which is empty if the key is absent
   */
  List<V> get(K key);

  /**
   * Atomically removes all values of a key.
   *
   * @param key the key
   * @return the number of removed values
   */
  long removeAll(K key);

  /**
   * Atomically removes all keys. An empty multimap uses no space in the cluster.
   *
   * @return the number of removed values
   */
  long clear();

  /**
   * Returns a view of this multimap whose reads and writes are part of a transaction.
   *
   * @param transaction the running transaction
   * @return the view, which is valid until the transaction's body returns
   */
  DistributedMultimap<K, V> within(Transaction transaction);
}
