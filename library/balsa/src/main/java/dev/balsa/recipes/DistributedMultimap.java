package dev.balsa.recipes;

import java.util.List;

/**
 * A map with several different values for each key, which all members of a cluster share. The value
 * {@code v} of the key {@code k} in the multimap {@code m} lives under the key {@code m/k/v}, with
 * {@code %2F} and {@code %25} for {@code /} and {@code %} in {@code k}. Answers, errors and threads
 * are as in {@link DistributedValue}.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public interface DistributedMultimap<K, V> {
  /** Adds a value to a key; returns whether the key did not have it. */
  boolean put(K key, V value);

  /** Removes one value of a key; returns whether the key had it. */
  boolean remove(K key, V value);

  /** The values of a key as they are at one moment, ordered by their bytes. */
  List<V> get(K key);

  /** Removes all values of a key; returns their number. */
  long removeAll(K key);

  /** This multimap within a transaction. */
  DistributedMultimap<K, V> within(Transaction transaction);
}
