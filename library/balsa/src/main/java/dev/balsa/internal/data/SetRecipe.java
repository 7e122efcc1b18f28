package dev.balsa.internal.data;

import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedSet;
import dev.balsa.recipes.Transaction;
import java.util.Set;

/** Implements {@link DistributedSet}. */
public final class SetRecipe<T> implements DistributedSet<T> {
  private final DistributedMap<T, byte[]> elements;

  public SetRecipe(DistributedMap<T, byte[]> elements) {
    this.elements = elements;
  }

  @Override
  public boolean add(T element) {
    return elements.putIfAbsent(element, new byte[0]) == null;
  }

  @Override
  public boolean remove(T element) {
    return elements.remove(element);
  }

  @Override
  public boolean contains(T element) {
    return elements.get(element) != null;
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
  public DistributedSet<T> within(Transaction transaction) {
    return new SetRecipe<>(elements.within(transaction));
  }
}
