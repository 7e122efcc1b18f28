package dev.balsa.node.sessions;

/** Calls {@link ClientSession#tick} again and again. The session calls it under its own lock. */
public interface SessionTicker {
  /** For a session whose owner calls {@link ClientSession#tick}. */
  SessionTicker NONE =
      new SessionTicker() {
        @Override
        public void start(Runnable tick) {}

        @Override
        public void stop() {}
      };

  /**
   * A thread of its own, which begins with the first {@link #start}.
   *
   * @param pauseMillis how long it pauses between two calls
   */
  static SessionTicker thread(String name, int pauseMillis) {
    return new TickerThread(name, pauseMillis);
  }

  /** Begins to call, unless it does already. */
  void start(Runnable tick);

  /** Ends after the call that goes on. */
  void stop();
}
