package dev.balsa.server.watch;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;

/**
 * Bounds the bytes in the buffers of all full streams of an event loop. Without it one value of 1
 * MiB for 10,000 watchers would take 10 GiB at once. While it is used up, streams wait in turn, and
 * those that have been full for too long are aborted. It reads no clock.
 */
final class SendBudget {
  /** A stream as the budget sees it. */
  interface Sender {
    /** The budget has room again. */
    void resume();

    /** Ends the stream and frees its buffers. */
    void abort();
  }

  private record Charge(long bytes, long sinceMillis) {}

  private final long bytesMax;
  private final long stallMillis;
  private final SequencedMap<Sender, Charge> charges = new LinkedHashMap<>();
  private final SequencedSet<Sender> waiting = new LinkedHashSet<>();
  private long bytes;

  SendBudget(long bytesMax, long stallMillis) {
    this.bytesMax = bytesMax;
    this.stallMillis = stallMillis;
  }

  /** One message must not use the budget up, or its own stream could be aborted each time. */
  long messageBytesMax() {
    return bytesMax / 2;
  }

  /** Whether a stream may send. If not, it is resumed later. */
  boolean admits(Sender sender) {
    if (bytes >= bytesMax) {
      waiting.add(sender);
    }
    return bytes < bytesMax;
  }

  /** A stream has become full. */
  void charge(Sender sender, long unsentBytes, long nowMillis) {
    release(sender);
    charges.put(sender, new Charge(unsentBytes, nowMillis));
    bytes += unsentBytes;
  }

  /** A stream is ready again, or has ended. */
  void release(Sender sender) {
    waiting.remove(sender);
    Charge charge = charges.remove(sender);
    if (charge != null) {
      bytes -= charge.bytes;
    }
  }

  /** When {@link #turn} aborts a stream, or {@link Long#MAX_VALUE}. */
  long deadlineMillis() {
    return bytes < bytesMax || waiting.isEmpty()
        ? Long.MAX_VALUE
        : charges.firstEntry().getValue().sinceMillis + stallMillis;
  }

  void turn(long nowMillis) {
    while (deadlineMillis() <= nowMillis) {
      Sender stalled = charges.firstEntry().getKey();
      release(stalled);
      stalled.abort();
    }
    while (bytes < bytesMax && !waiting.isEmpty()) {
      waiting.removeFirst().resume();
    }
  }
}
