package dev.balsa.recipes;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A map that all members of a cluster share; the entry with key {@code k} of the map {@code m}
 * lives under the key {@code m/k}.
 *
 * <p>Each entry is replicated on its own, so an entry, not the map, is limited in size, and
 * different entries are written without regard to each other. Answers, errors and threads are as in
 * {@link DistributedValue}.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public interface DistributedMap<K, V> {
  /** The value of a key, or null if there is none. */
  @Nullable V get(K key);

  /** As {@link #get}. */
  CompletableFuture<@Nullable V> getAsync(K key);

  /** Puts a value, replacing the one that is there, and its time to live. */
  void put(K key, V value);

  /**
   * Puts a value that the cluster removes after a time: no earlier than that after this call began,
   * and normally up to 2 s later. Time without a leader does not count. Any other write of the key
   * ends the limit.
   *
   * @param timeToLive above zero, at most 100 years
   */
  void put(K key, V value, Duration timeToLive);

  /** As {@link #put(Object, Object)}. */
  CompletableFuture<@Nullable Void> putAsync(K key, V value);

  /**
   * Puts a value if there is none.
   *
   * @return the value that is there, or null if this one was put
   */
  @Nullable V putIfAbsent(K key, V value);

  /** As {@link #putIfAbsent}. */
  CompletableFuture<@Nullable V> putIfAbsentAsync(K key, V value);

  /** As {@link DistributedValue#compareAndSet} for one key. */
  boolean compareAndSet(K key, @Nullable V expected, V update);

  /** As {@link DistributedValue#update} for one key. */
  @Nullable V compute(K key, UnaryOperator<@Nullable V> function);

  /**
   * Removes a key.
   *
   * @return whether it was there
   */
  boolean remove(K key);

  /** As {@link #remove}. */
  CompletableFuture<Boolean> removeAsync(K key);

  /** All entries as they are at one moment, ordered by the bytes of their keys. */
  Map<K, V> entries();

  /** As {@link #entries()}. */
  CompletableFuture<Map<K, V>> entriesAsync();

  /** All keys as they are at one moment, ordered by their bytes. */
  Set<K> keys();

  /** As {@link #keys()}. */
  CompletableFuture<Set<K>> keysAsync();

  /** The number of entries. */
  long size();

  /** As {@link #size()}. */
  CompletableFuture<Long> sizeAsync();

  /**
   * Removes all entries at one moment.
   *
   * @return their number
   */
  long clear();

  /** As {@link #clear}. */
  CompletableFuture<Long> clearAsync();

  /** The value of one key on this member, at once; it may be old, and says how old. */
  LocalRead<@Nullable V> local(K key);

  /** The entries on this member, at once; they may be old, and say how old. */
  LocalRead<Map<K, V>> local();

  /** This map within a transaction. */
  DistributedMap<K, V> within(Transaction transaction);

  /**
   * This map with reads from this member's own memory, as long as that is fresh enough; else the
   * cluster is asked. Reads see every write that was answered here before, and never go back.
   * Writes are as usual. The returned map keeps up to 10,000 decoded values and gives all readers
   * the same objects, so values must be immutable.
   *
   * @param staleAtMost how old an answer may be; 1 ms to 1 hour
   * @throws IllegalStateException within a transaction
   */
  DistributedMap<K, V> near(Duration staleAtMost);

  /**
   * Calls back with every change from now on: each once, in order, one call at a time, on a virtual
   * thread. A slow listener costs no memory, because it reads the store's history. Its exceptions
   * are logged.
   *
   * @throws IllegalStateException within a transaction
   */
  Subscription listen(Consumer<MapChange<K, V>> listener);

  /**
   * As {@link #listen(Consumer)}, with every change after a revision. Sends no request.
   *
   * @param afterRevision from 0; the last revision of which the program has handled all changes
   */
  Subscription listen(long afterRevision, Consumer<MapChange<K, V>> listener);
}
