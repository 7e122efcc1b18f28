package dev.balsa.net.tcp;

import dev.balsa.node.DurationHistogram;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Traffic counters for one member. Updated on the event loop, except for drops; may be read by any
 * thread.
 */
final class LinkCounters {
  private final AtomicLong framesOut = new AtomicLong();
  private final AtomicLong bytesOut = new AtomicLong();
  private final AtomicLong framesIn = new AtomicLong();
  private final AtomicLong bytesIn = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();
  private final DurationHistogram roundTrips = DurationHistogram.doubling(100_000, 16);
  private volatile long roundTripMicros = -1;

  /** There is a single writer, so no atomic add is needed. */
  private static void add(AtomicLong counter, long count) {
    counter.setOpaque(counter.getPlain() + count);
  }

  void out(int frames, long bytes) {
    add(framesOut, frames);
    add(bytesOut, bytes);
  }

  void in(long bytes) {
    add(framesIn, 1);
    add(bytesIn, bytes);
  }

  void drop() {
    dropped.incrementAndGet();
  }

  void roundTrip(long micros) {
    roundTripMicros = micros;
    roundTrips.record(micros * 1000);
  }

  long framesOut() {
    return framesOut.getOpaque();
  }

  long bytesOut() {
    return bytesOut.getOpaque();
  }

  long framesIn() {
    return framesIn.getOpaque();
  }

  long bytesIn() {
    return bytesIn.getOpaque();
  }

  long dropped() {
    return dropped.get();
  }

  long roundTripMicros() {
    return roundTripMicros;
  }

  DurationHistogram roundTrips() {
    return roundTrips;
  }
}
