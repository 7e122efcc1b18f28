package dev.balsa.node.driver;

import dev.balsa.log.Uninterruptibly;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits in real time, for use while a node is closed. */
final class CloseDeadline {
  private CloseDeadline() {}

  /** Waits uninterruptibly for a future to complete in any way, and returns whether it did. */
  static boolean await(CompletableFuture<?> future, int timeoutMillis) {
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    long startNanos = System.nanoTime();
    return Uninterruptibly.await(() -> {
      try {
        long leftNanos = timeoutNanos - (System.nanoTime() - startNanos);
        future.get(Math.max(leftNanos, 0), TimeUnit.NANOSECONDS);
        return true;
      } catch (ExecutionException failed) {
        return true;
      } catch (TimeoutException e) {
        return false;
      }
    });
  }
}
