package dev.balsa.log;

/** Runs waits that must not be interrupted. */
public final class Uninterruptibly {
  /** A wait that can be retried and returns whether it succeeded. */
  @FunctionalInterface
  public interface Wait {
    boolean run() throws InterruptedException;
  }

  private Uninterruptibly() {}

  /** Retries the wait after each interrupt, and restores the interrupt status before returning. */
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
