package dev.balsa.internal.backend;

/** An active watch of a {@link Backend}. Thread-safe. */
public interface Watch extends AutoCloseable {
  /** Continues delivery after {@link WatchListener#onChanges} returned false. */
  void resume();

  /** Cancels the watch. Idempotent, and may be called by the listener. */
  @Override
  void close();
}
