package dev.balsa.internal.local;

import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Copies the arrays and the collections of {@code java.util} that a query returns, because they may
 * be the state itself, which later commands change on another thread.
 */
final class QueryResults {
  /** The copy of each container, which a result may reach repeatedly, or in a cycle. */
  private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();

  private QueryResults() {}

  /** Returns a copy that has every type that the caller can have declared for the original. */
  static <T extends @Nullable Object> T copy(T result) {
    return new QueryResults().<T>deepCopy(result);
  }

  @SuppressWarnings("unchecked") // Each element is replaced by one of its own type.
  private <T extends @Nullable Object> T deepCopy(T value) {
    if (value == null || !(value.getClass().isArray() || isOfJavaUtil(value))) {
      return value;
    }
    if (value instanceof Optional<?> optional) {
      return (T) optional.map(this::deepCopy);
    }
    Object known = copies.get(value);
    if (known != null) {
      return (T) known;
    }
    Object copy = shallowCopy(value);
    if (copy == null) {
      return value;
    }
    copies.put(value, copy);
    switch (copy) {
      case Map<?, ?> map -> ((Map<?, Object>) map).replaceAll((key, each) -> deepCopy(each));
      case List<?> list -> ((List<Object>) list).replaceAll(this::deepCopy);
      case Object[] array -> Arrays.setAll(array, i -> deepCopy(array[i]));
      default -> {}
    }
    return (T) copy;
  }

  private static boolean isOfJavaUtil(Object value) {
    return value.getClass().getPackageName().equals("java.util");
  }

  /** Returns null for an object that this class cannot copy. */
  @SuppressWarnings("JdkObsolete") // Only a LinkedList is both a list and a queue.
  private static @Nullable Object shallowCopy(Object value) {
    Class<?> type = value.getClass();
    if (type.isArray()) {
      Object copy = Array.newInstance(type.getComponentType(), Array.getLength(value));
      System.arraycopy(value, 0, copy, 0, Array.getLength(value));
      return copy;
    }
    if (value instanceof Cloneable) {
      try {
        return type.getMethod("clone").invoke(value);
      } catch (ReflectiveOperationException inaccessible) {
        return null;
      }
    }
    // Callers know a view, such as a map's key set, only by its interfaces.
    return Modifier.isPublic(type.getModifiers())
        ? null
        : switch (value) {
          case SortedMap<?, ?> map -> new TreeMap<>(map);
          case Map<?, ?> map -> copyOfView(map);
          case SortedSet<?> set -> new TreeSet<>(set);
          case Set<?> set -> copyOfView(set);
          case Queue<?> queue -> new LinkedList<>(queue);
          case Collection<?> elements -> new ArrayList<>(elements);
          default -> null;
        };
  }

  /**
   * Keeps the comparator of a sorted map behind the view, which decides what a lookup finds.
   * Returns null if the copy would merge keys, as it does those of a map that compares them by
   * identity.
   */
  private static <K, V> @Nullable Map<K, V> copyOfView(Map<K, V> view) {
    Spliterator<K> keys = view.keySet().spliterator();
    Map<K, V> copy =
        keys.hasCharacteristics(Spliterator.SORTED)
            ? new TreeMap<>(keys.getComparator())
            : new LinkedHashMap<>();
    copy.putAll(view);
    return copy.size() == view.size() ? copy : null;
  }

  /** See {@link #copyOfView(Map)}. */
  private static <E> @Nullable Set<E> copyOfView(Set<E> view) {
    Spliterator<E> elements = view.spliterator();
    Set<E> copy =
        elements.hasCharacteristics(Spliterator.SORTED)
            ? new TreeSet<>(elements.getComparator())
            : new LinkedHashSet<>();
    copy.addAll(view);
    return copy.size() == view.size() ? copy : null;
  }
}
