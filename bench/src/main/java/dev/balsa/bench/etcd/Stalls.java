package dev.balsa.bench.etcd;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.LongSupplier;

/**
 * Tracks the longest intervals without a successful put, from {@link #start} until every client has
 * reported its last put. Thread-safe.
 */
final class Stalls {
  private final LongSupplier nanoTime;
  private final long[] clientSuccessNanos;
  private final BitSet waiting = new BitSet();
  private long anySuccessNanos;
  private long clusterStallNanos;
  private long clientStallNanos;

  Stalls(int clients, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.clientSuccessNanos = new long[clients];
  }

  synchronized void start() {
    anySuccessNanos = nanoTime.getAsLong();
    Arrays.fill(clientSuccessNanos, anySuccessNanos);
    waiting.set(0, clientSuccessNanos.length);
  }

  synchronized void probeSucceeded() {
    if (!waiting.isEmpty()) {
      long now = nanoTime.getAsLong();
      clusterStallNanos = Math.max(clusterStallNanos, now - anySuccessNanos);
      anySuccessNanos = now;
    }
  }

  synchronized void clientSucceeded(int client, boolean last) {
    probeSucceeded();
    if (waiting.get(client)) {
      clientStallNanos = Math.max(clientStallNanos, anySuccessNanos - clientSuccessNanos[client]);
      clientSuccessNanos[client] = anySuccessNanos;
      waiting.set(client, !last);
    }
  }

  synchronized boolean isComplete() {
    return waiting.isEmpty();
  }

  /** Returns the longest time in which no put succeeded. */
  synchronized double clusterMillis() {
    return clusterStallNanos / 1e6;
  }

  /** Returns the longest time in which one of the clients had no successful put. */
  synchronized double clientMillis() {
    return clientStallNanos / 1e6;
  }
}
