package dev.balsa.internal.holds;

import dev.balsa.core.Bytes;
import dev.balsa.internal.threads.ApplicationThreads;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the locks acquired through the {@link java.util.concurrent.locks.Lock} interface. Methods
 * with a prefix apply to the calling thread, which has one key per lock even if it holds both sides
 * of a read-write lock.
 */
public final class ThreadHolds {
  /*
   * A thread that has been told of a loss may or may not call unlock. Its entry therefore stays, so
   * that unlock can report the loss, but only until the thread acquires the lock again.
   */

  /** The number of lost locks that are remembered after their threads were told of the loss. */
  private static final int REPORTED_MAX = 1024;

  private record Owner(Bytes prefix, Thread thread) {}

  /** A key and its positive hold counts. */
  private record Entered(LeasedKey hold, Map<LockMode, Integer> counts) {}

  private final Map<Owner, Entered> entered = new ConcurrentHashMap<>();

  /** The entries whose threads were told of their loss, oldest first. Guarded by this. */
  private final SequencedSet<Owner> reported = new LinkedHashSet<>();

  private static Owner owner(Bytes prefix) {
    return new Owner(prefix, Thread.currentThread());
  }

  /** Records the first acquisition. */
  public void enter(Bytes prefix, LockMode mode, LeasedKey hold) {
    entered.put(owner(prefix), new Entered(hold, new EnumMap<>(Map.of(mode, 1))));
  }

  /** Increments a hold count, or returns false if the thread holds the lock in no mode. */
  public boolean reenter(Bytes prefix, LockMode mode) {
    Entered found = entered.get(owner(prefix));
    if (found != null) {
      found.counts.merge(mode, 1, Math::addExact);
    }
    return found != null;
  }

  /** Decrements a hold count, and returns the key. */
  public LeasedKey leave(Bytes prefix, LockMode mode) {
    Entered found = find(prefix, mode);
    found.counts.computeIfPresent(mode, (same, count) -> count == 1 ? null : count - 1);
    if (found.counts.isEmpty()) {
      remove(owner(prefix));
    }
    return found.hold;
  }

  /** Returns whether the thread holds a lock. If it has lost it, this counts as telling it so. */
  public boolean isHeld(Bytes prefix, LockMode mode) {
    Entered found = entered.get(owner(prefix));
    if (found == null || !found.counts.containsKey(mode)) {
      return false;
    }
    boolean isHeld = found.hold.isHeld();
    if (!isHeld) {
      markReported(owner(prefix));
    }
    return isHeld;
  }

  /**
   * Forgets a lost lock before the thread acquires it again.
   *
   * @throws dev.balsa.exception.HoldEndedException instead, if the thread has not been told of the
   *     loss, because it then believes that it is reentering the lock
   */
  public void forgetIfLost(Bytes prefix) {
    Entered found = entered.get(owner(prefix));
    if (found != null && !found.hold.isValid()) {
      if (markReported(owner(prefix))) {
        found.hold.requireHeld();
      }
      found.hold.closeActionsIfEnded();
      remove(owner(prefix));
    }
  }

  /** Returns false if the entry was already marked. */
  private synchronized boolean markReported(Owner owner) {
    boolean isNew = reported.add(owner);
    if (reported.size() > REPORTED_MAX) {
      remove(reported.getFirst());
    }
    return isNew;
  }

  private synchronized void remove(Owner owner) {
    entered.remove(owner);
    reported.remove(owner);
  }

  /** Releases the locks of all threads that have ended, which can never unlock them. */
  void releaseOfEndedThreads(ApplicationThreads threads) {
    entered.entrySet().stream()
        .filter(entry -> threads.hasEnded(entry.getKey().thread))
        // The order of the map would make a simulation depend on hash codes.
        .sorted(Comparator.comparingLong(entry -> entry.getValue().hold.token()))
        .forEachOrdered(entry -> {
          Thread thread = entry.getKey().thread;
          remove(entry.getKey());
          entry.getValue().hold.revoke(thread + " has ended without unlocking it");
        });
  }

  public boolean isEntered(Bytes prefix) {
    return entered.containsKey(owner(prefix));
  }

  public int count(Bytes prefix, LockMode mode) {
    Entered found = entered.get(owner(prefix));
    return found == null ? 0 : found.counts.getOrDefault(mode, 0);
  }

  public LeasedKey current(Bytes prefix, LockMode mode) {
    return find(prefix, mode).hold;
  }

  private Entered find(Bytes prefix, LockMode mode) {
    Entered found = entered.get(owner(prefix));
    if (found == null || !found.counts.containsKey(mode)) {
      throw new IllegalMonitorStateException(
          "this thread has not locked " + RecipeContext.name(prefix) + ", or has lost it");
    }
    return found;
  }
}
