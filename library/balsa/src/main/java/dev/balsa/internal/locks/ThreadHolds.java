package dev.balsa.internal.locks;

import dev.balsa.core.Bytes;
import dev.balsa.internal.locks.LockRecipe.Mode;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;

/**
 * Tracks the locks acquired through the {@link Lock} interface. All methods apply to the calling
 * thread, which has one key per lock even if it holds both sides of a read-write lock.
 */
final class ThreadHolds {
  private record Owner(Bytes prefix, Thread thread) {}

  /** A key and its positive hold counts. */
  private record Entered(LeasedKey hold, Map<Mode, Integer> counts) {}

  private final Map<Owner, Entered> entered = new ConcurrentHashMap<>();

  private static Owner owner(Bytes prefix) {
    return new Owner(prefix, Thread.currentThread());
  }

  /** Records the first acquisition. */
  void enter(Bytes prefix, Mode mode, LeasedKey hold) {
    entered.put(owner(prefix), new Entered(hold, new EnumMap<>(Map.of(mode, 1))));
  }

  /** Increments a hold count, or returns false if the thread holds the lock in no mode. */
  boolean reenter(Bytes prefix, Mode mode) {
    Entered found = entered.get(owner(prefix));
    if (found != null) {
      found.hold.requireHeld();
      found.counts.merge(mode, 1, Math::addExact);
    }
    return found != null;
  }

  /** Decrements a hold count, and returns the key. */
  LeasedKey leave(Bytes prefix, Mode mode) {
    Entered found = find(prefix, mode);
    found.counts.computeIfPresent(mode, (same, count) -> count == 1 ? null : count - 1);
    if (found.counts.isEmpty()) {
      entered.remove(owner(prefix));
    }
    return found.hold;
  }

  boolean isEntered(Bytes prefix) {
    return entered.containsKey(owner(prefix));
  }

  int count(Bytes prefix, Mode mode) {
    Entered found = entered.get(owner(prefix));
    return found == null ? 0 : found.counts.getOrDefault(mode, 0);
  }

  LeasedKey current(Bytes prefix, Mode mode) {
    return find(prefix, mode).hold;
  }

  private Entered find(Bytes prefix, Mode mode) {
    Entered found = entered.get(owner(prefix));
    if (found == null || !found.counts.containsKey(mode)) {
      throw new IllegalMonitorStateException(
          "this thread has not locked " + RecipeContext.name(prefix));
    }
    return found;
  }
}
