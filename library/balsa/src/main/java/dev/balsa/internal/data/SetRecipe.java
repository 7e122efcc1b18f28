package dev.balsa.internal.data;

import dev.balsa.recipes.DistributedSet;
import dev.balsa.recipes.Transaction;
import java.util.Set;

/** Implements {@link DistributedSet}. */
public final class SetRecipe<T> implements DistributedSet<T> {
  private static final byte[] NO_VALUE = {};

  private final MapRecipe<T, byte[]> elements;

  public SetRecipe(MapRecipe<T, byte[]> elements) {
    this.elements = elements;
  }

  @Override
  public boolean add(T element) {
    return elements.putIfAbsent(element, NO_VALUE) == null;
  }

  @Override
  public boolean remove(T element) {
    return elements.remove(element);
  }

  @Override
  public boolean contains(T element) {
    return elements.containsKey(element);
  }

  @Override
  public Set<T> all() {
    return elements.keys();
  }

  @Override
  public long size() {
    return elements.size();
  }

  @Override
  public void clear() {
    elements.clear();
  }

  @Override
  public Set<T> asSet() {
    return new KeySetView<>(elements, NO_VALUE);
  }

  @Override
  public DistributedSet<T> within(Transaction transaction) {
    return new SetRecipe<>(elements.within(transaction));
  }

  @Override
  public String toString() {
    return "set " + elements.prefix().utf8();
  }
}
