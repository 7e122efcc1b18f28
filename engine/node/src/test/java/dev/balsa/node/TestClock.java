package dev.balsa.node;

import java.util.concurrent.atomic.AtomicLong;

/** A clock that the test advances manually. */
public final class TestClock implements NanoClock {
  private final AtomicLong now = new AtomicLong(1_000_000_000);

  @Override
  public long nanos() {
    return now.get();
  }

  public void advanceMillis(long millis) {
    now.addAndGet(millis * 1_000_000);
  }
}
