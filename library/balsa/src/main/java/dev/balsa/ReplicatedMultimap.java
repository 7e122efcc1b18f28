package dev.balsa;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.requests.KeyHandle;
import dev.balsa.requests.StoreRequests;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * A map with several different values for each key, which all members of a cluster share. The value
 * {@code v} of the key {@code k} in the multimap {@code m} lives under the key {@code m/k/v}, with
 * {@code %2F} and {@code %25} for {@code /} and {@code %} in {@code k}. Answers, errors and threads
 * are as in {@link Replicated}.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class ReplicatedMultimap<K, V> {
  private final StoreRequests requests;
  private final Bytes prefix;
  private final Codec<K> keys;
  private final Codec<V> values;

  ReplicatedMultimap(StoreRequests requests, Bytes prefix, Codec<K> keys, Codec<V> values) {
    this.requests = requests;
    this.prefix = prefix;
    this.keys = keys;
    this.values = values;
  }

  /** Adds a value to a key; returns whether the key did not have it. */
  public boolean put(K key, V value) {
    return handle(key, value).putIfAbsent(Bytes.EMPTY).await() == null;
  }

  /** Removes one value of a key; returns whether the key had it. */
  public boolean remove(K key, V value) {
    return handle(key, value).delete().await();
  }

  /** The values of a key as they are at one moment, ordered by their bytes. */
  public List<V> get(K key) {
    Bytes all = prefix(key);
    return requests.read(view -> values(view, all)).await();
  }

  /** Removes all values of a key; returns their number. */
  public long removeAll(K key) {
    return requests
        .write(DeleteRangeRequest.prefix(prefix(key)), DeleteRangeResponse.class)
        .as(DeleteRangeResponse::deleted)
        .await();
  }

  /** This multimap within a transaction. */
  public ReplicatedMultimap<K, V> in(Transaction transaction) {
    return new ReplicatedMultimap<>(transaction.requests(), prefix, keys, values);
  }

  private List<V> values(StoreRequests.Reader view, Bytes all) {
    List<V> found = new ArrayList<>();
    for (KeyValue pair : view.range(RangeRequest.prefix(all)).kvs()) {
      try {
        found.add(values.decode(pair.key().slice(all.length(), pair.key().length())));
      } catch (CodecException e) {
        throw e.at(pair.key().utf8());
      }
    }
    return List.copyOf(found);
  }

  private KeyHandle<Bytes> handle(K key, V value) {
    ByteArrayOutputStream name = name(key);
    name.writeBytes(values.encode(value).toArray());
    return new KeyHandle<>(requests, Bytes.wrap(name.toByteArray()), Codec.bytes());
  }

  private Bytes prefix(K key) {
    return Bytes.wrap(name(key).toByteArray());
  }

  private ByteArrayOutputStream name(K key) {
    ByteArrayOutputStream name = new ByteArrayOutputStream();
    name.writeBytes(prefix.toArray());
    for (byte each : keys.encode(key).toArray()) {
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
