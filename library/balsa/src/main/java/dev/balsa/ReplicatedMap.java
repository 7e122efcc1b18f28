package dev.balsa;

import dev.balsa.core.Bytes;
import dev.balsa.kv.Change;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.member.ApplicationThreads;
import dev.balsa.requests.ChangeCursor;
import dev.balsa.requests.DecodedValues;
import dev.balsa.requests.KeyHandle;
import dev.balsa.requests.NearRequests;
import dev.balsa.requests.PendingResult;
import dev.balsa.requests.Requests;
import dev.balsa.requests.StoreRequests;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A map that all members of a cluster share; the entry with key {@code k} of the map {@code m}
 * lives under the key {@code m/k}.
 *
 * <p>Each entry is replicated on its own, so an entry, not the map, is limited in size, and
 * different entries are written without regard to each other. Answers, errors and threads are as in
 * {@link Replicated}.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class ReplicatedMap<K, V> {
  private final StoreRequests requests;
  private final Bytes prefix;
  private final Codec<K> keys;
  private final Codec<V> values;
  private final Function<KeyValue, V> decoder;

  ReplicatedMap(StoreRequests requests, Bytes prefix, Codec<K> keys, Codec<V> values) {
    this.requests = requests;
    this.prefix = prefix;
    this.keys = keys;
    this.values = values;
    this.decoder =
        requests instanceof NearRequests
            ? new DecodedValues<>(values)::of
            : pair -> KeyHandle.decode(values, pair);
  }

  private KeyHandle<V> cell(K key) {
    Bytes name = keys.encode(key);
    byte[] whole = new byte[prefix.length() + name.length()];
    System.arraycopy(prefix.sharedArray(), prefix.sharedOffset(), whole, 0, prefix.length());
    System.arraycopy(
        name.sharedArray(), name.sharedOffset(), whole, prefix.length(), name.length());
    return new KeyHandle<>(requests, Bytes.wrap(whole), values);
  }

  /** The value of a key, or null if there is none. */
  public @Nullable V get(K key) {
    return reading(key).await();
  }

  /** As {@link #get}. */
  public CompletableFuture<@Nullable V> getAsync(K key) {
    return reading(key).async();
  }

  /** Puts a value, replacing the one that is there, and its time to live. */
  public void put(K key, V value) {
    cell(key).put(value).await();
  }

  /**
   * Puts a value that the cluster removes after a time: no earlier than that after this call began,
   * and normally up to 2 s later. Time without a leader does not count. Any other write of the key
   * ends the limit.
   *
   * @param timeToLive above zero, at most 100 years
   */
  public void put(K key, V value, Duration timeToLive) {
    cell(key).put(value, timeToLive);
  }

  /** As {@link #put(Object, Object)}. */
  public CompletableFuture<@Nullable Void> putAsync(K key, V value) {
    return cell(key).put(value).<@Nullable Void>as(done -> null).async();
  }

  /**
   * Puts a value if there is none.
   *
   * @return the value that is there, or null if this one was put
   */
  public @Nullable V putIfAbsent(K key, V value) {
    return cell(key).putIfAbsent(value).await();
  }

  /** As {@link #putIfAbsent}. */
  public CompletableFuture<@Nullable V> putIfAbsentAsync(K key, V value) {
    return cell(key).putIfAbsent(value).async();
  }

  /** As {@link Replicated#compareAndSet} for one key. */
  public boolean compareAndSet(K key, @Nullable V expected, V update) {
    return cell(key).compareAndSet(expected, update);
  }

  /** As {@link Replicated#update} for one key. */
  public @Nullable V compute(K key, UnaryOperator<@Nullable V> function) {
    return cell(key).update(function);
  }

  /**
   * Removes a key.
   *
   * @return whether it was there
   */
  public boolean remove(K key) {
    return cell(key).delete().await();
  }

  /** As {@link #remove}. */
  public CompletableFuture<Boolean> removeAsync(K key) {
    return cell(key).delete().async();
  }

  /** All entries as they are at one moment, ordered by the bytes of their keys. */
  public Map<K, V> entries() {
    return requests.read(this::entries).await();
  }

  /** As {@link #entries()}. */
  public CompletableFuture<Map<K, V>> entriesAsync() {
    return requests.read(this::entries).async();
  }

  /** All keys as they are at one moment, ordered by their bytes. */
  public Set<K> keys() {
    return requests.read(this::keys).await();
  }

  /** As {@link #keys()}. */
  public CompletableFuture<Set<K>> keysAsync() {
    return requests.read(this::keys).async();
  }

  /** The number of entries. */
  public long size() {
    return requests.read(this::size).await();
  }

  /** As {@link #size()}. */
  public CompletableFuture<Long> sizeAsync() {
    return requests.read(this::size).async();
  }

  /**
   * Removes all entries at one moment.
   *
   * @return their number
   */
  public long clear() {
    return deletion().await();
  }

  /** As {@link #clear}. */
  public CompletableFuture<Long> clearAsync() {
    return deletion().async();
  }

  /** The value of one key on this member, at once; it may be old, and says how old. */
  public LocalRead<@Nullable V> local(K key) {
    return cell(key).local();
  }

  /** The entries on this member, at once; they may be old, and say how old. */
  public LocalRead<Map<K, V>> local() {
    return requests.local(this::entries);
  }

  /** This map within a transaction. */
  public ReplicatedMap<K, V> in(Transaction transaction) {
    return new ReplicatedMap<>(transaction.requests(), prefix, keys, values);
  }

  /**
   * This map with reads from this member's own memory, as long as that is fresh enough; else the
   * cluster is asked. Reads see every write that was answered here before, and never go back.
   * Writes are as usual. The returned map keeps up to 10,000 decoded values and gives all readers
   * the same objects, so values must be immutable.
   *
   * @param staleAtMost how old an answer may be; 1 ms to 1 hour
   * @throws IllegalStateException within a transaction
   */
  public ReplicatedMap<K, V> near(Duration staleAtMost) {
    if (!(requests instanceof Requests cluster)) {
      throw new IllegalStateException(
          "this map is already a near cache, or belongs to a transaction");
    }
    return new ReplicatedMap<>(
        new NearRequests(cluster, staleAtMost.toMillis()), prefix, keys, values);
  }

  /**
   * Calls back with every change from now on: each once, in order, one call at a time, on a virtual
   * thread. A slow listener costs no memory, because it reads the store's history. Its exceptions
   * are logged.
   *
   * @throws IllegalStateException within a transaction
   */
  public Subscription listen(Consumer<MapChange<K, V>> listener) {
    return listen(cluster().state().await().revision(), listener);
  }

  /**
   * As {@link #listen(Consumer)}, with every change after a revision. Sends no request.
   *
   * @param afterRevision from 0; the last revision of which the program has handled all changes
   */
  public Subscription listen(long afterRevision, Consumer<MapChange<K, V>> listener) {
    if (afterRevision < 0) {
      throw new IllegalArgumentException("revision must not be negative: " + afterRevision);
    }
    cluster().rejectIfWitness();
    KeyRange range = RangeRequest.prefix(prefix).keys();
    var subscription =
        new Subscription(new ChangeCursor(cluster().watches(), range, afterRevision));
    ApplicationThreads threads = requests.threads();
    threads.callbacks().execute(() -> subscription.run(threads, this::decoded, listener));
    return subscription;
  }

  private Requests cluster() {
    return switch (requests) {
      case Requests cluster -> cluster;
      case NearRequests near -> near.cluster();
      default -> throw new IllegalStateException("cannot listen within a transaction");
    };
  }

  private MapChange<K, V> decoded(Change change) {
    KeyValue after = change.after();
    if (after != null) {
      return new MapChange.Put<>(
          change.revision(), key(after), decoder.apply(after), value(change.before()));
    }
    KeyValue before = Objects.requireNonNull(change.before());
    return new MapChange.Remove<>(change.revision(), key(before), decoder.apply(before));
  }

  private PendingResult<?, @Nullable V> reading(K key) {
    KeyHandle<V> cell = cell(key);
    return requests.<@Nullable V>read(view -> value(cell.pair(view)));
  }

  private @Nullable V value(@Nullable KeyValue pair) {
    return pair == null ? null : decoder.apply(pair);
  }

  private PendingResult<?, Long> deletion() {
    return requests
        .write(DeleteRangeRequest.prefix(prefix), DeleteRangeResponse.class)
        .as(DeleteRangeResponse::deleted);
  }

  private Map<K, V> entries(StoreRequests.Reader view) {
    Map<K, V> entries = new LinkedHashMap<>();
    for (KeyValue pair : view.range(RangeRequest.prefix(prefix)).kvs()) {
      entries.put(key(pair), decoder.apply(pair));
    }
    return Collections.unmodifiableMap(entries);
  }

  private Set<K> keys(StoreRequests.Reader view) {
    Set<K> found = new LinkedHashSet<>();
    for (KeyValue pair : view.range(RangeRequest.prefix(prefix)).kvs()) {
      found.add(key(pair));
    }
    return Collections.unmodifiableSet(found);
  }

  private long size(StoreRequests.Reader view) {
    return view.range(RangeRequest.prefix(prefix).counting()).count();
  }

  private K key(KeyValue pair) {
    try {
      return keys.decode(pair.key().slice(prefix.length(), pair.key().length()));
    } catch (CodecException e) {
      throw e.at(pair.key().utf8());
    }
  }
}
