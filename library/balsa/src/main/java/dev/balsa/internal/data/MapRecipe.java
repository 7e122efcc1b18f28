package dev.balsa.internal.data;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.CodecException;
import dev.balsa.internal.requests.ChangeCursor;
import dev.balsa.internal.requests.DecodedValues;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.NearRequests;
import dev.balsa.internal.requests.PendingResult;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.requests.StoreRequests;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.kv.Change;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.LocalRead;
import dev.balsa.recipes.MapChange;
import dev.balsa.recipes.Subscription;
import dev.balsa.recipes.Transaction;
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

/** Implements {@link DistributedMap}. */
public final class MapRecipe<K, V> implements DistributedMap<K, V> {
  private final StoreRequests requests;
  private final Bytes prefix;
  private final Codec<K> keys;
  private final Codec<V> values;
  private final Function<KeyValue, V> decoder;

  public MapRecipe(StoreRequests requests, Bytes prefix, Codec<K> keys, Codec<V> values) {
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
    Bytes name = KeyHandle.encode(keys, key);
    byte[] whole = new byte[prefix.length() + name.length()];
    System.arraycopy(prefix.sharedArray(), prefix.sharedOffset(), whole, 0, prefix.length());
    System.arraycopy(
        name.sharedArray(), name.sharedOffset(), whole, prefix.length(), name.length());
    return new KeyHandle<>(requests, Bytes.wrap(whole), values);
  }

  @Override
  public @Nullable V get(K key) {
    return reading(key).await();
  }

  @Override
  public CompletableFuture<@Nullable V> getAsync(K key) {
    return reading(key).async();
  }

  @Override
  public void put(K key, V value) {
    cell(key).put(value).await();
  }

  @Override
  public void put(K key, V value, Duration timeToLive) {
    cell(key).put(value, timeToLive);
  }

  @Override
  public CompletableFuture<@Nullable Void> putAsync(K key, V value) {
    return cell(key).put(value).<@Nullable Void>as(done -> null).async();
  }

  @Override
  public @Nullable V putIfAbsent(K key, V value) {
    return cell(key).putIfAbsent(value).await();
  }

  @Override
  public CompletableFuture<@Nullable V> putIfAbsentAsync(K key, V value) {
    return cell(key).putIfAbsent(value).async();
  }

  @Override
  public boolean compareAndSet(K key, @Nullable V expected, V update) {
    return cell(key).compareAndSet(expected, update);
  }

  @Override
  public @Nullable V compute(K key, UnaryOperator<@Nullable V> function) {
    return cell(key).update(function);
  }

  @Override
  public boolean remove(K key) {
    return cell(key).delete().await();
  }

  @Override
  public CompletableFuture<Boolean> removeAsync(K key) {
    return cell(key).delete().async();
  }

  @Override
  public Map<K, V> entries() {
    return requests.read(this::entries).await();
  }

  @Override
  public CompletableFuture<Map<K, V>> entriesAsync() {
    return requests.read(this::entries).async();
  }

  @Override
  public Set<K> keys() {
    return requests.read(this::keys).await();
  }

  @Override
  public CompletableFuture<Set<K>> keysAsync() {
    return requests.read(this::keys).async();
  }

  @Override
  public long size() {
    return requests.read(this::size).await();
  }

  @Override
  public CompletableFuture<Long> sizeAsync() {
    return requests.read(this::size).async();
  }

  @Override
  public long clear() {
    return deletion().await();
  }

  @Override
  public CompletableFuture<Long> clearAsync() {
    return deletion().async();
  }

  @Override
  public LocalRead<@Nullable V> local(K key) {
    return cell(key).local();
  }

  @Override
  public LocalRead<Map<K, V>> local() {
    return requests.local(this::entries);
  }

  @Override
  public DistributedMap<K, V> within(Transaction transaction) {
    return new MapRecipe<>(((TransactionAttempt) transaction).requests(), prefix, keys, values);
  }

  @Override
  public DistributedMap<K, V> near(Duration staleAtMost) {
    if (!(requests instanceof Requests cluster)) {
      throw new IllegalStateException(
          "this map is already a near cache, or belongs to a transaction");
    }
    return new MapRecipe<>(new NearRequests(cluster, staleAtMost.toMillis()), prefix, keys, values);
  }

  @Override
  public Subscription listen(Consumer<MapChange<K, V>> listener) {
    return listen(cluster().state().await().revision(), listener);
  }

  @Override
  public Subscription listen(long afterRevision, Consumer<MapChange<K, V>> listener) {
    if (afterRevision < 0) {
      throw new IllegalArgumentException("revision must not be negative: " + afterRevision);
    }
    cluster().rejectIfWitness();
    KeyRange range = RangeRequest.prefix(prefix).keys();
    var subscription =
        new MapSubscription(new ChangeCursor(cluster().watches(), range, afterRevision));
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
      return keys.decode(pair.key().slice(prefix.length(), pair.key().length()).toArray());
    } catch (CodecException e) {
      throw e.at(pair.key().utf8());
    }
  }
}
