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
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gives back what the result of an {@link AsyncCall} contains, if the application will never see
 * it. Only the thread of the call uses it.
 */
public final class UnreceivedResult {
  private static final System.Logger LOGGER = AsyncLogger.of(UnreceivedResult.class);

  /**
   * For how many removals of one object the order is remembered. A codec may return the same object
   * every time, such as an enum constant, and the call may consume forever.
   */
  private static final int ORDERED_REMOVALS_MAX = 1024;

  /** A step in giving back a result. */
  @FunctionalInterface
  public interface Step {
    void run() throws InterruptedException, ReflectiveOperationException;
  }

  /**
   * A queue or one end of a deque.
   *
   * @param id identifies it by equality
   * @param isLifo whether the element that is put back last will be removed first
   */
  public record Source(Object id, boolean isLifo) {}

  /** The removals of one object from one source. The object is compared by identity. */
  private final class Removals extends WeakReference<Object> {
    final Source source;
    final Step putBack;
    final int hash;

    /** The positions of the latest ones among all removals of the call, counted from 1. */
    final Deque<Long> positions = new ArrayDeque<>(1);

    long count;

    Removals(Object element, Source source, Step putBack) {
      super(element, collected);
      this.source = source;
      this.putBack = putBack;
      this.hash = System.identityHashCode(element);
    }

    long latestPosition() {
      return positions.isEmpty() ? 0 : positions.getLast();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Removals that && refersTo(that.get()) && source.equals(that.source);
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  private final Map<Removals, Removals> removed = new LinkedHashMap<>();
  private final ReferenceQueue<Object> collected = new ReferenceQueue<>();
  private long position;

  // These are filled after the call, which may modify its elements and so their hash codes.
  private final Map<Object, List<Removals>> byEquality = new HashMap<>();
  private final IdentityHashMap<Object, List<Removals>> byIdentity = new IdentityHashMap<>();
  private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
  private final List<Object> returnedElements = new ArrayList<>();
  private final List<Step> releases = new ArrayList<>();

  void onRemoved(Object element, Source source, Step putBack) {
    for (var stale = collected.poll(); stale != null; stale = collected.poll()) {
      removed.remove((Removals) stale);
    }
    Removals removals = removed.computeIfAbsent(new Removals(element, source, putBack), key -> key);
    position++;
    removals.count++;
    removals.positions.addLast(position);
    if (removals.positions.size() > ORDERED_REMOVALS_MAX) {
      removals.positions.removeFirst();
    }
  }

  /** Gives back the whole result of the call. */
  void giveBack(@Nullable Object result) {
    for (Removals each : removed.keySet()) {
      Object element = each.get();
      if (element != null) {
        byEquality.computeIfAbsent(element, absent -> new ArrayList<>()).add(each);
        byIdentity.computeIfAbsent(element, absent -> new ArrayList<>()).add(each);
      }
    }
    attempt(() -> visit(result));
    // The elements come first, because a lock in the result may guard their queue.
    putBackElements();
    releases.forEach(UnreceivedResult::attempt);
  }

  /** Undoes each removal at most once, although a result may repeat an element. */
  private void putBackElements() {
    // A copy must not take the place of an element that is in the result itself.
    returnedElements.sort(Comparator.comparing(element -> !byIdentity.containsKey(element)));
    List<Map.Entry<Long, Step>> steps = new ArrayList<>();
    for (Object element : returnedElements) {
      byIdentity.getOrDefault(element, byEquality.getOrDefault(element, List.of())).stream()
          .filter(removals -> removals.count > 0)
          .max(Comparator.comparingLong(Removals::latestPosition))
          .ifPresent(removals -> {
            long latest = removals.latestPosition();
            steps.add(Map.entry(removals.source.isLifo() ? -latest : latest, removals.putBack));
            removals.positions.pollLast();
            removals.count--;
          });
    }
    steps.sort(Map.Entry.comparingByKey());
    steps.forEach(step -> attempt(step.getValue()));
  }

  /** Notes that an object must be closed or put back, or else visits its parts. */
  private void visit(@Nullable Object result) throws ReflectiveOperationException {
    switch (result) {
      case null -> {}
      case Delivery<?> delivery -> releases.add(() -> delivery.redeliverAfter(Duration.ZERO));
      case Hold hold -> releases.add(hold::close);
      case Subscription subscription -> releases.add(subscription::close);
      case Registration<?> registration -> releases.add(registration::close);
      case LeaderElection election -> releases.add(election::close);
      case NearCache<?, ?> cache -> releases.add(cache::close);
      // The parts of a view such as asMap() are in the cluster.
      case Object own when own.getClass().getName().startsWith("dev.balsa.internal.") -> {}
      case Object element when !byEquality.isEmpty() && byEquality.containsKey(element) ->
          returnedElements.add(element);
      default -> {
        if (visited.add(result)) {
          parts(result).forEach(part -> attempt(() -> visit(part)));
        }
      }
    }
  }

  /** Runs a step and logs its failure, which affects no other step. */
  private static void attempt(Step step) {
    try {
      step.run();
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
