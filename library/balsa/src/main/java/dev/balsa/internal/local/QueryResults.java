package dev.balsa.internal.local;

import java.lang.ref.WeakReference;
import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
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
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Copies the arrays and the collections of {@code java.util} that a query returns, because they may
 * be the state itself, which later commands change on another thread. What holds nothing to copy,
 * and cannot change, is returned as it is. So is a record, because only its constructor could copy
 * it, and that may change the components.
 */
final class QueryResults {
  /** The number of parts from which an unchanging value is not examined again for each read. */
  private static final int REMEMBERED_PARTS_MIN = 256;

  /** Large values that need no copy, by their identity hash code. A newer one replaces each. */
  private static final AtomicReferenceArray<@Nullable WeakReference<Object>> SHAREABLE =
      new AtomicReferenceArray<>(4096);

  /**
   * A value that cannot change, and therefore needs a copy only if one of its parts does.
   *
   * @param rest the parts that have not been examined
   * @param examinedBefore the count of examined parts when this visit began
   */
  private record Visit(Object value, Collection<?> parts, Iterator<?> rest, int examinedBefore) {}

  /** The copy of each container, which a result may reach repeatedly, or in a cycle. */
  private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();

  /** Replaces recursion, because a chain of lists may be deeper than the thread's stack. */
  private final Deque<Visit> path = new ArrayDeque<>();

  /** The copies that still have the elements of their originals. */
  private final Deque<Object> shallow = new ArrayDeque<>();

  private int examined;

  private QueryResults() {}

  /** Returns a copy that has every type that the caller can have declared for the original. */
  static <T extends @Nullable Object> T copy(T result) {
    return mayNeedCopy(result) ? new QueryResults().<T>deepCopy(result) : result;
  }

  @SuppressWarnings("unchecked") // Each element is replaced by one of its own type.
  private <T extends @Nullable Object> T deepCopy(T result) {
    Object copy = resolve(result);
    while (!shallow.isEmpty()) {
      switch (shallow.pop()) {
        case Map<?, ?> map ->
            ((Map<?, @Nullable Object>) map).replaceAll((_, each) -> resolve(each));
        case List<?> list -> ((List<@Nullable Object>) list).replaceAll(this::resolve);
        case Object[] array -> Arrays.setAll(array, i -> resolve(array[i]));
        default -> {}
      }
    }
    return copy == null ? result : (T) copy;
  }

  /** Returns the copy of a value, in which the modifiable containers may still be shallow. */
  private @Nullable Object resolve(@Nullable Object value) {
    enter(value);
    while (!path.isEmpty()) {
      if (path.element().rest.hasNext()) {
        enter(path.element().rest.next());
      } else {
        leave(path.pop());
      }
    }
    return copyOf(value);
  }

  private void enter(@Nullable Object value) {
    examined++;
    if (value == null || !mayNeedCopy(value) || copies.containsKey(value) || isShareable(value)) {
      return;
    }
    Collection<?> parts = fixedParts(value);
    if (parts == null) {
      copies.put(value, startCopy(value));
    } else {
      path.push(new Visit(value, parts, parts.iterator(), examined));
    }
  }

  @SuppressWarnings("ReferenceEquality") // A copy equals its original.
  private void leave(Visit visit) {
    Object value = visit.value;
    if (visit.parts.stream().allMatch(part -> copyOf(part) == part)) {
      copies.put(value, value);
      if (examined - visit.examinedBefore >= REMEMBERED_PARTS_MIN) {
        SHAREABLE.set(slot(value), new WeakReference<>(value));
        examined = visit.examinedBefore;
      }
    } else {
      copies.put(
          value,
          value instanceof Optional<?> optional ? optional.map(this::copyOf) : startCopy(value));
    }
  }

  private @Nullable Object copyOf(@Nullable Object value) {
    return mayNeedCopy(value) ? copies.getOrDefault(value, value) : value;
  }

  private Object startCopy(Object value) {
    Object copy = shallowCopy(value);
    if (copy == null) {
      return value;
    }
    shallow.push(copy);
    return copy;
  }

  private static boolean mayNeedCopy(@Nullable Object value) {
    return value != null
        && (value.getClass().isArray() || value.getClass().getPackageName().equals("java.util"));
  }

  private static int slot(Object value) {
    return Math.floorMod(System.identityHashCode(value), SHAREABLE.length());
  }

  private static boolean isShareable(Object value) {
    WeakReference<Object> remembered = SHAREABLE.get(slot(value));
    return remembered != null && remembered.refersTo(value);
  }

  /** Returns the parts of an optional, or of a result of {@code List.of} or the like. */
  private static @Nullable Collection<?> fixedParts(Object value) {
    return switch (value) {
      case Optional<?> optional -> optional.stream().toList();
      case Object _
          when !value.getClass().getName().startsWith("java.util.ImmutableCollections$") ->
          null;
      case Map<?, ?> map -> map.values();
      case List<?> list -> list;
      default -> List.of();
    };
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
