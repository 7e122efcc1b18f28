package dev.balsa.node.sessions;

/**
 * Calls {@link ClientSession#tick} periodically. The session calls these methods with its lock
 * held.
 */
public interface SessionTicker {
  /** A ticker that does nothing, for a session whose owner calls {@link ClientSession#tick}. */
  SessionTicker NONE =
      new SessionTicker() {
        @Override
        public void start(Runnable tick) {}

        @Override
        public void stop() {}
      };

  /**
   * Returns a ticker with a dedicated thread, which starts on the first call to {@link #start}.
   *
   * @param pauseMillis the delay between ticks
   */
  static SessionTicker thread(String name, int pauseMillis) {
    return new TickerThread(name, pauseMillis);
  }

  /** Starts ticking, if not already started. */
  void start(Runnable tick);

  /** Stops ticking after any tick in progress. */
  void stop();
}
