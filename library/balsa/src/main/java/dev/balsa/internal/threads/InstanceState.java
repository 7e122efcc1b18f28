package dev.balsa.internal.threads;

import dev.balsa.exception.RejectedException;
import java.time.Duration;

/** How far a member or client has shut down. Thread-safe. */
public final class InstanceState implements CloseScope {
  /**
   * The phases in their order. An instance never returns to an earlier one.
   *
   * <pre>
   * OPEN     -> CLOSING   close() is called
   * CLOSING  -> DRAINING  the listeners and registrations have been told to end
   * DRAINING -> STOPPED   the holds have been released, or the lease TTL has passed
   * STOPPED  -> FLUSHING  the loss actions have returned, or their wait has ended
   *
   * OPEN     -> FAILED    the backend stops by itself; later, that leads to STOPPED
   * FAILED   -> STOPPED   close() is called
   * </pre>
   */
  public enum Phase {
    OPEN,
    /** Like {@link #STOPPED}, but {@code close} has not been called. */
    FAILED,
    /** Everything still works, so that no listener sees a rejection before it has ended. */
    CLOSING,
    /** No hold is granted, but the existing ones are valid, and requests are served. */
    DRAINING,
    /** All holds are lost. */
    STOPPED,
    /** No asynchronous call starts. The last writes complete, and then the backend closes. */
    FLUSHING
  }

  private final ApplicationThreads threads;
  private volatile Phase phase = Phase.OPEN;
  private volatile long closeStartNanos;

  public InstanceState(ApplicationThreads threads) {
    this.threads = threads;
  }

  /** Records a call of {@code close}, and returns whether it is the first. */
  public synchronized boolean beginClose() {
    if (isClosing()) {
      return false;
    }
    closeStartNanos = threads.nanos();
    phase = isStopped() ? Phase.STOPPED : Phase.CLOSING;
    return true;
  }

  /** Records that all holds are lost. */
  public synchronized void stop() {
    advanceTo(isClosing() ? Phase.STOPPED : Phase.FAILED);
  }

  /** Enters a phase, unless the instance is past it. */
  public synchronized void advanceTo(Phase next) {
    if (!isAtLeast(next)) {
      phase = next;
    }
  }

  public boolean isAtLeast(Phase other) {
    return phase.compareTo(other) >= 0;
  }

  @Override
  public boolean isClosing() {
    return isAtLeast(Phase.CLOSING);
  }

  public boolean isStopped() {
    return phase == Phase.FAILED || isAtLeast(Phase.STOPPED);
  }

  public boolean grantsHolds() {
    return !isStopped() && !isAtLeast(Phase.DRAINING);
  }

  /** Throws unless the instance {@linkplain #grantsHolds grants holds}. */
  public void requireOpen() {
    if (!grantsHolds()) {
      throw new RejectedException(
          RejectedException.Reason.CLOSED, isStopped() ? "Balsa has stopped" : "Balsa is closing");
    }
  }

  /** Returns a deadline that counts from {@link #beginClose}. */
  public Deadline afterCloseBegan(Duration time) {
    return new Deadline(threads, closeStartNanos, time.toNanos());
  }
}
