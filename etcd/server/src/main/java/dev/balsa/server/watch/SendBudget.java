package dev.balsa.server.watch;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;

/**
 * Limits the bytes buffered by all full streams of an event loop. Without it, sending one 1 MiB
 * value to 10,000 watchers would take 10 GiB. While the budget is exhausted, streams wait in order,
 * and those that have been full for too long are aborted. The caller provides the time.
 */
final class SendBudget {
  /** A stream that uses the budget. */
  interface Sender {
    /** Called when the budget has capacity again. */
    void resume();

    /** Aborts the stream and frees its buffers. */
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

  /**
   * Returns the maximum message size. A message that exhausted the budget could get its stream
   * aborted every time.
   */
  long messageBytesMax() {
    return bytesMax / 2;
  }

  /** Returns whether a stream may send. If not, it is resumed later. */
  boolean admits(Sender sender) {
    if (bytes >= bytesMax) {
      waiting.add(sender);
    }
    return bytes < bytesMax;
  }

  /** Charges a stream that has become full. */
  void charge(Sender sender, long unsentBytes, long nowMillis) {
    release(sender);
    charges.put(sender, new Charge(unsentBytes, nowMillis));
    bytes += unsentBytes;
  }

  /** Releases the charge of a stream that is ready again or has closed. */
  void release(Sender sender) {
    waiting.remove(sender);
    Charge charge = charges.remove(sender);
    if (charge != null) {
      bytes -= charge.bytes;
    }
  }

  /** Returns the time at which {@link #step} will abort a stream, or {@link Long#MAX_VALUE}. */
  long deadlineMillis() {
    return bytes < bytesMax || waiting.isEmpty()
        ? Long.MAX_VALUE
        : charges.firstEntry().getValue().sinceMillis + stallMillis;
  }

  void step(long nowMillis) {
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
