package dev.balsa.member;

/** Waits that an interrupt must not end. */
public final class Uninterruptibly {
  /** A wait that can begin again; it says whether it succeeded. */
  @FunctionalInterface
  public interface Wait {
    boolean run() throws InterruptedException;
  }

  private Uninterruptibly() {}

  /** Begins the wait again after each interrupt, and sets the thread's flag at the end. */
  public static boolean await(Wait wait) {
    boolean wasInterrupted = false;
    try {
      while (true) {
        try {
          return wait.run();
        } catch (InterruptedException e) {
          wasInterrupted = true;
        }
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
