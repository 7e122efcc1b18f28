package dev.balsa.internal.data;

import dev.balsa.internal.requests.RangeIterator;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/** Adapts the keys of a distributed map to {@link java.util.Set}. */
final class KeySetView<K, V> extends AbstractSet<K> {
  private final MapRecipe<K, V> map;

  /** The value of added keys, or null if keys cannot be added. */
  private final @Nullable V addedValue;

  KeySetView(MapRecipe<K, V> map, @Nullable V addedValue) {
    this.map = map;
    this.addedValue = addedValue;
  }

  @Override
  public boolean add(K key) {
    if (addedValue == null) {
      throw new UnsupportedOperationException("a key cannot be added without a value");
    }
    return map.putIfAbsent(key, addedValue) == null;
  }

  @Override
  public boolean contains(@Nullable Object candidate) {
    K key = MapView.asKey(map, candidate);
    return key != null && map.containsKey(key);
  }

  @Override
  public boolean remove(@Nullable Object candidate) {
    K key = MapView.asKey(map, candidate);
    return key != null && map.remove(key);
  }

  @Override
  public boolean removeAll(Collection<?> candidates) {
    // The inherited method would compare by equals or by bytes, depending on the sizes.
    boolean isChanged = false;
    for (Object candidate : candidates) {
      if (candidate != null && remove(candidate)) {
        isChanged = true;
      }
    }
    return isChanged;
  }

  @Override
  public Iterator<K> iterator() {
    return map.iterator(map.all.withoutValues(), map::key);
  }

  @Override
  public Spliterator<K> spliterator() {
    return RangeIterator.spliterator(iterator(), Spliterator.DISTINCT);
  }

  @Override
  public int size() {
    return (int) Math.min(map.size(), Integer.MAX_VALUE);
  }

  @Override
  public void clear() {
    map.clear();
  }
}
