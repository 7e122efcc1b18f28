package dev.balsa.internal.locks;

import dev.balsa.core.Bytes;
import dev.balsa.recipes.Hold;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;

/**
 * Tracks the locks acquired through the {@link Lock} interface. All methods apply to the calling
 * thread.
 */
public final class ThreadHolds {
  private record Owner(Bytes prefix, Thread thread) {}

  private static final class Entered {
    private final LeasedKey hold;
    private final String mode;
    private long count = 1;

    Entered(LeasedKey hold, String mode) {
      this.hold = hold;
      this.mode = mode;
    }
  }

  private final Map<Owner, Entered> entered = new ConcurrentHashMap<>();

  private static Owner owner(Bytes prefix) {
    return new Owner(prefix, Thread.currentThread());
  }

  /** Records the first acquisition. The mode distinguishes read locks from write locks. */
  public void enter(Bytes prefix, String mode, LeasedKey hold) {
    entered.put(owner(prefix), new Entered(hold, mode));
  }

  /** Increments the hold count, or returns false if the thread does not hold the lock. */
  public boolean reenter(Bytes prefix, String mode) {
    Entered found = entered.get(owner(prefix));
    if (found == null) {
      return false;
    }
    if (!found.mode.equals(mode)) {
      throw new IllegalStateException(
          "this thread already holds "
              + prefix.utf8()
              + " in the other mode and would deadlock; unlock it first");
    }
    found.hold.requireHeld();
    found.count++;
    return true;
  }

  /** Decrements the hold count, and releases the lock when it reaches zero. */
  public void leave(Bytes prefix, String mode) {
    Entered found = find(prefix, mode);
    if (--found.count == 0) {
      entered.remove(owner(prefix));
      found.hold.close();
    }
  }

  public Hold current(Bytes prefix, String mode) {
    return find(prefix, mode).hold;
  }

  private Entered find(Bytes prefix, String mode) {
    Entered found = entered.get(owner(prefix));
    if (found == null || !found.mode.equals(mode)) {
      throw new IllegalMonitorStateException("this thread has not locked " + prefix.utf8());
    }
    return found;
  }
}
