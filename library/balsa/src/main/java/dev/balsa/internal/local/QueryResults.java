package dev.balsa.internal.local;

import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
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
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Copies the arrays and the collections of {@code java.util} that a query returns, because they may
 * be the state itself, which later commands change on another thread.
 */
final class QueryResults {
  private QueryResults() {}

  /** Returns a copy that has every type that the caller can have declared for the original. */
  @SuppressWarnings("unchecked") // Each element is replaced by one of its own type.
  static <T extends @Nullable Object> T copy(T result) {
    if (result instanceof Optional<?> optional) {
      return (T) optional.map(QueryResults::copy);
    }
    Object copy = result == null ? null : shallowCopy(result);
    switch (copy) {
      case null -> {
        return result;
      }
      case Map<?, ?> map -> ((Map<?, Object>) map).replaceAll((key, value) -> copy(value));
      case List<?> list -> ((List<Object>) list).replaceAll(QueryResults::copy);
      case Object[] array -> Arrays.setAll(array, i -> copy(array[i]));
      default -> {}
    }
    return (T) copy;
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
    if (!type.getPackageName().equals("java.util")) {
      return null;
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
          case Map<?, ?> map -> new LinkedHashMap<>(map);
          case SortedSet<?> set -> new TreeSet<>(set);
          case Set<?> set -> new LinkedHashSet<>(set);
          case Queue<?> queue -> new LinkedList<>(queue);
          case Collection<?> elements -> new ArrayList<>(elements);
          default -> null;
        };
  }
}
