package dev.balsa.internal.threads;

import dev.balsa.exception.LockLostException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.recipes.NearCache;
import dev.balsa.recipes.Registration;
import dev.balsa.recipes.Subscription;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives back what the result of an {@link AsyncCall} contains, if the application will never see
 * it. Only the thread of the call uses it.
 */
public final class UnreceivedResult {
  private static final System.Logger LOGGER = AsyncLogger.of(UnreceivedResult.class);

  /** Adds an element to the structure from which it was removed. */
  @FunctionalInterface
  public interface PutBack<T> {
    void accept(T element) throws InterruptedException;
  }

  /** How many equal elements came from one source, and how to put one of them back. */
  private record Removals(Object source, long count, PutBack<Object> putBack) {}

  /**
   * The elements that the call has removed, each with its latest source last. The keys are weak,
   * because the call may consume forever.
   */
  private final Map<Object, List<Removals>> removed = new WeakHashMap<>();

  /** The removals that have not been put back, by the elements as they are after the call. */
  private final Map<Object, List<Removals>> outstanding = new HashMap<>();

  private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());

  @SuppressWarnings("unchecked") // It is applied only to objects that are equal to the element.
  <T> void onRemoved(T element, Object source, PutBack<T> putBack) {
    // A put alone would keep an equal earlier key, which may be collected first.
    List<Removals> earlier = Objects.requireNonNullElse(removed.remove(element), List.of());
    List<Removals> updated = new ArrayList<>();
    long count = 1;
    for (Removals each : earlier) {
      if (each.source.equals(source)) {
        count += each.count;
      } else {
        updated.add(each);
      }
    }
    updated.add(new Removals(source, count, (PutBack<Object>) putBack));
    removed.put(element, updated);
  }

  /** Gives back the whole result of the call. */
  void giveBack(@Nullable Object result) {
    // The call may have modified its elements, and so their hash codes.
    removed.forEach((element, removals) ->
        outstanding.computeIfAbsent(element, absent -> new ArrayList<>()).addAll(removals));
    release(result);
  }

  /** Puts an element back at most as often as it was removed, although a result may repeat it. */
  private void putBack(Object element) throws InterruptedException {
    List<Removals> removals = Objects.requireNonNull(outstanding.get(element));
    if (!removals.isEmpty()) {
      Removals latest = removals.removeLast();
      if (latest.count > 1) {
        removals.add(new Removals(latest.source, latest.count - 1, latest.putBack));
      }
      latest.putBack.accept(element);
    }
  }

  /** Closes or puts back an object, or else its parts. A failure affects no other part. */
  private void release(@Nullable Object result) {
    try {
      switch (result) {
        case null -> {}
        case Delivery<?> delivery -> delivery.redeliverAfter(Duration.ZERO);
        case Hold hold -> hold.close();
        case Subscription subscription -> subscription.close();
        case Registration<?> registration -> registration.close();
        case LeaderElection election -> election.close();
        case NearCache<?, ?> cache -> cache.close();
        // The parts of a view such as asMap() are in the cluster.
        case Object own when own.getClass().getName().startsWith("dev.balsa.internal.") -> {}
        case Object element when !outstanding.isEmpty() && outstanding.containsKey(element) ->
            putBack(element);
        default -> {
          if (visited.add(result)) {
            parts(result).forEach(this::release);
          }
        }
      }
    } catch (LockLostException lost) {
      // Nothing relied on the hold.
    } catch (UnknownOutcomeException unknown) {
      LOGGER.log(
          System.Logger.Level.WARNING, "giving back a result had an unknown outcome", unknown);
    } catch (InterruptedException | ReflectiveOperationException | RuntimeException failure) {
      LOGGER.log(
          System.Logger.Level.WARNING, "cannot give back the result of a canceled call", failure);
    }
  }

  private static Collection<?> parts(Object container) throws ReflectiveOperationException {
    return switch (container) {
      case Optional<?> optional -> optional.stream().toList();
      case Collection<?> collection -> collection;
      case Map<?, ?> map -> List.of(map.keySet(), map.values());
      case Map.Entry<?, ?> entry -> Arrays.asList(entry.getKey(), entry.getValue());
      case Object[] array -> Arrays.asList(array);
      case Record record -> components(record);
      default -> List.of();
    };
  }

  private static List<@Nullable Object> components(Record record)
      throws ReflectiveOperationException {
    List<@Nullable Object> values = new ArrayList<>();
    for (RecordComponent component : record.getClass().getRecordComponents()) {
      if (component.getAccessor().trySetAccessible()) {
        values.add(component.getAccessor().invoke(record));
      }
    }
    return values;
  }
}
