package dev.balsa.bench.far;

import java.util.concurrent.TimeUnit;

/** Calculates when bytes cross one direction of a connection. Not thread-safe. */
final class Link {
  static final int READ_BYTES_MAX = 128 << 10;

  /** The queue of a router. It keeps the link busy when the proxy's thread wakes up late. */
  static final long QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final int PACKET_BYTES = 1500;

  private long idleNanos;

  Link(long nowNanos) {
    idleNanos = nowNanos;
  }

  /** Returns how many bytes to send together: what the link carries in a millisecond. */
  static int readBytes(Conditions conditions) {
    return conditions.bitsPerSecond() == Conditions.UNLIMITED
        ? READ_BYTES_MAX
        : Math.clamp(conditions.bitsPerSecond() / Byte.SIZE / 1000, PACKET_BYTES, READ_BYTES_MAX);
  }

  /** Queues bytes behind the earlier ones, and returns when the last of them arrives. */
  long send(int bytes, Conditions conditions, long nowNanos) {
    if (nowNanos - idleNanos > 0) {
      idleNanos = nowNanos;
    }
    if (conditions.bitsPerSecond() != Conditions.UNLIMITED) {
      idleNanos += TimeUnit.SECONDS.toNanos(bytes) * Byte.SIZE / conditions.bitsPerSecond();
    }
    return idleNanos + conditions.roundTrip().toNanos() / 2;
  }

  /** Returns when the queue has room for more bytes. */
  long writableNanos() {
    return idleNanos - QUEUE_NANOS;
  }
}
