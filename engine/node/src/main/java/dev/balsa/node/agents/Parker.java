package dev.balsa.node.agents;

import java.lang.invoke.ConstantBootstraps;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Lets one thread park and others wake it, with at most one unpark per park. Waking a thread that
 * is not parked costs one read.
 */
public final class Parker {
  /*
   * No wake-up is lost. The consumer announces itself, rechecks for messages, and then parks; a
   * producer enqueues first and wakes afterward. Both write before they read, so at least one sees
   * the other. The first producer clears the sleeper field, so concurrent producers cause only one
   * unpark.
   */
  private static final VarHandle SLEEPER =
      ConstantBootstraps.fieldVarHandle(
          MethodHandles.lookup(), "sleeper", VarHandle.class, Parker.class, Thread.class);

  private volatile @Nullable Thread sleeper;

  /** Creates a parker. */
  public Parker() {}

  /**
   * Announces that the current thread is about to park. It must recheck for messages before
   * parking.
   */
  public void announce() {
    sleeper = Thread.currentThread();
  }

  /** Withdraws the announcement of the current thread. */
  public void revoke() {
    sleeper = null;
  }

  /** Parks until the thread is woken or the time elapses. May return spuriously. */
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
