package dev.balsa.internal.data;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.CodecException;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.StoreRequests;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.recipes.DistributedMultimap;
import dev.balsa.recipes.Transaction;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/** Implements {@link DistributedMultimap}. */
public final class MultimapRecipe<K, V> implements DistributedMultimap<K, V> {
  private final StoreRequests requests;
  private final Bytes prefix;
  private final Codec<K> keys;
  private final Codec<V> values;

  public MultimapRecipe(StoreRequests requests, Bytes prefix, Codec<K> keys, Codec<V> values) {
    this.requests = requests;
    this.prefix = prefix;
    this.keys = keys;
    this.values = values;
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
  public List<V> get(K key) {
    Bytes all = prefix(key);
    return requests.read(view -> values(view, all)).await();
  }

  @Override
  public long removeAll(K key) {
    return requests
        .write(DeleteRangeRequest.prefix(prefix(key)), DeleteRangeResponse.class)
        .as(DeleteRangeResponse::deleted)
        .await();
  }

  @Override
  public DistributedMultimap<K, V> within(Transaction transaction) {
    return new MultimapRecipe<>(
        ((TransactionAttempt) transaction).requests(), prefix, keys, values);
  }

  private List<V> values(StoreRequests.Reader view, Bytes all) {
    List<V> found = new ArrayList<>();
    for (KeyValue pair : view.range(RangeRequest.prefix(all)).kvs()) {
      try {
        found.add(values.decode(pair.key().slice(all.length(), pair.key().length()).toArray()));
      } catch (CodecException e) {
        throw e.at(pair.key().utf8());
      }
    }
    return List.copyOf(found);
  }

  private KeyHandle<byte[]> handle(K key, V value) {
    ByteArrayOutputStream name = name(key);
    name.writeBytes(values.encode(value));
    return new KeyHandle<>(requests, Bytes.wrap(name.toByteArray()), Codec.bytes());
  }

  private Bytes prefix(K key) {
    return Bytes.wrap(name(key).toByteArray());
  }

  private ByteArrayOutputStream name(K key) {
    ByteArrayOutputStream name = new ByteArrayOutputStream();
    name.writeBytes(prefix.toArray());
    for (byte each : keys.encode(key)) {
      if (each == '/' || each == '%') {
        name.writeBytes(Bytes.utf8(each == '/' ? "%2F" : "%25").toArray());
      } else {
        name.write(each);
      }
    }
    name.write('/');
    return name;
  }
}
