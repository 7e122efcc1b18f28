package dev.balsa.internal.data;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.StoreRequests;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.recipes.DistributedMultimap;
import dev.balsa.recipes.Transaction;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Objects;

/** Implements {@link DistributedMultimap}. */
public final class MultimapRecipe<K, V> implements DistributedMultimap<K, V> {
  private final StoreRequests requests;
  private final Bytes prefix;
  private final Codec<K> keys;
  private final Codec<V> values;

  public MultimapRecipe(StoreRequests requests, Bytes prefix, Codec<K> keys, Codec<V> values) {
    this.requests = requests;
    this.prefix = prefix;
    this.keys = Objects.requireNonNull(keys, "keys");
    this.values = Objects.requireNonNull(values, "values");
  }

  @Override
  public boolean put(K key, V value) {
    return handle(key, value).putIfAbsent(new byte[0]).await() == null;
  }

  @Override
  public boolean remove(K key, V value) {
    return handle(key, value).delete().await();
  }

  @Override
  public boolean containsEntry(K key, V value) {
    return handle(key, value).get().await() != null;
  }

  @Override
  public List<V> get(K key) {
    Bytes all = prefix(key);
    return requests.range(RangeRequest.prefix(all)).await().kvs().stream()
        .map(pair -> KeyHandle.decodeKey(values, pair, all))
        .toList();
  }

  @Override
  public long removeAll(K key) {
    return deleteAll(prefix(key));
  }

  @Override
  public long clear() {
    return deleteAll(prefix);
  }

  private long deleteAll(Bytes keyPrefix) {
    return requests
        .write(DeleteRangeRequest.prefix(keyPrefix), DeleteRangeResponse.class)
        .as(DeleteRangeResponse::deleted)
        .await();
  }

  @Override
  public DistributedMultimap<K, V> within(Transaction transaction) {
    return new MultimapRecipe<>(
        TransactionAttempt.requests(transaction, requests), prefix, keys, values);
  }

  private KeyHandle<byte[]> handle(K key, V value) {
    ByteArrayOutputStream name = name(key);
    name.writeBytes(KeyHandle.encode(values, value).toArray());
    return new KeyHandle<>(requests, Bytes.wrap(name.toByteArray()), Codec.bytes());
  }

  private Bytes prefix(K key) {
    return Bytes.wrap(name(key).toByteArray());
  }

  private ByteArrayOutputStream name(K key) {
    ByteArrayOutputStream name = new ByteArrayOutputStream();
    name.writeBytes(prefix.toArray());
    for (byte each : KeyHandle.encode(keys, key).toArray()) {
      if (each == '/' || each == '%') {
        name.writeBytes(Bytes.utf8(each == '/' ? "%2F" : "%25").toArray());
      } else {
        name.write(each);
      }
    }
    name.write('/');
    return name;
  }

  @Override
  public String toString() {
    return "multimap " + prefix.utf8();
  }
}
