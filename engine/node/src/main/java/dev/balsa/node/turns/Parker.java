package dev.balsa.node.turns;

import java.lang.invoke.ConstantBootstraps;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Lets one thread sleep and others wake it, with one unpark for each sleep. Waking a thread that
 * does not sleep costs one read.
 */
public final class Parker {
  /*
   * No wake-up is lost. The sleeper announces itself, checks for mail once more, and then parks; a
   * producer adds its mail first and wakes afterwards. Both write before they read, so at least
   * one of them sees the other. The first of many producers removes the sleeper's name, so there
   * is one unpark for all of them.
   */
  private static final VarHandle SLEEPER =
      ConstantBootstraps.fieldVarHandle(
          MethodHandles.lookup(), "sleeper", VarHandle.class, Parker.class, Thread.class);

  private volatile @Nullable Thread sleeper;

  /** Creates a parker on which no thread sleeps. */
  public Parker() {}

  /**
   * Announces that the calling thread will sleep. It must check for mail once more before it does.
   */
  public void announce() {
    sleeper = Thread.currentThread();
  }

  /** Tells that the calling thread does not sleep, or no longer. */
  public void revoke() {
    sleeper = null;
  }

  /** Sleeps until the thread is woken or the time has passed; may return early. */
  public void park(long nanos) {
    LockSupport.parkNanos(this, nanos);
  }

  /** Wakes the sleeping thread, if there is one. */
  public void wake() {
    Thread thread = sleeper;
    if (thread != null && SLEEPER.compareAndSet(this, thread, (Thread) null)) {
      try {
        LockSupport.unpark(thread);
      } catch (StackOverflowError e) {
        // The caller may be an application thread. An assignment needs no stack, and lets the next
        // caller wake the thread.
        sleeper = thread;
        throw e;
      }
    }
  }
}
