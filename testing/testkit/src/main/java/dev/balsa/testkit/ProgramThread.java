package dev.balsa.testkit;

import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A thread of the tested program that waits for its turn. Guarded by {@link ThreadScheduler}. */
final class ProgramThread {
  /** The member whose call it waits in, or whose callback it runs; null for the test itself. */
  final @Nullable SimulatedMember member;

  private @Nullable Thread thread;
  private volatile boolean hasTurn;
  private boolean isWoken;

  ProgramThread(@Nullable SimulatedMember member) {
    this.member = member;
  }

  /** For a thread that runs already. */
  static ProgramThread current(@Nullable SimulatedMember member) {
    ProgramThread made = new ProgramThread(member);
    made.thread = Thread.currentThread();
    return made;
  }

  void of(Thread newThread) {
    thread = newThread;
  }

  Thread thread() {
    Thread known = thread;
    if (known == null) {
      throw new IllegalStateException("no thread yet");
    }
    return known;
  }

  /** Marks that it need not wait any longer; false if it was marked before. */
  boolean wake() {
    boolean first = !isWoken;
    isWoken = true;
    return first;
  }

  void giveTurn() {
    hasTurn = true;
    LockSupport.unpark(thread);
  }

  boolean hasTurn() {
    return hasTurn;
  }
}
