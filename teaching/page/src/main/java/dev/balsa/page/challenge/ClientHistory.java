package dev.balsa.page.challenge;

import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.playground.WorldEvent;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides whether the responses that clients received are linearizable. Not thread-safe.
 *
 * <p>Each write has its own value. The history is then linearizable unless two values must each
 * come before the other (Gibbons and Korach 1997), which one must if an operation on it returned
 * before an operation on the other began.
 */
final class ClientHistory {
  /** The operations that wrote or read one value. Times count the calls and the responses. */
  private static final class Value {
    final String text;
    long lastCall;
    long firstResponse = Long.MAX_VALUE;
    long index;
    long term;

    /** The leader that will respond to the write when it commits it, or 0. */
    long responder;

    Value(String text, long call) {
      this.text = text;
      this.lastCall = call;
    }
  }

  private final Map<Long, Value> writes = new TreeMap<>();
  private final Map<Long, Long> readCalls = new TreeMap<>();
  private String violation = "";
  private long time;

  void writeCalled(long request, String value) {
    writes.put(request, new Value(value, ++time));
  }

  void readCalled(long request) {
    readCalls.put(request, ++time);
  }

  /** Returns a clause that describes a stale read, or an empty string. */
  String violation() {
    return violation;
  }

  /** Records the responses that an event causes, given the entries that are committed by then. */
  void observe(WorldEvent event, List<Entry> committed) {
    if (event instanceof WorldEvent.Stopped stopped) {
      abandonWrites(stopped.member());
    } else if (event instanceof WorldEvent.Turned turned) {
      for (Effect effect : turned.effects()) {
        observe(turned.member(), effect, committed);
      }
    }
  }

  private void observe(long node, Effect effect, List<Entry> committed) {
    if (effect instanceof Effect.RoleChanged) {
      abandonWrites(node);
    } else if (effect instanceof Effect.ReadReady ready) {
      respondToRead(node, ready, committed);
    }
    for (Map.Entry<Long, Value> write : writes.entrySet()) {
      Value value = write.getValue();
      if (effect instanceof Effect.Proposed proposed && proposed.id() == write.getKey()) {
        value.responder = node;
        value.index = proposed.firstIndex();
        value.term = proposed.term();
      } else if (effect instanceof Effect.Commit commit
          && value.responder == node
          && value.index <= commit.index()) {
        value.firstResponse = Math.min(value.firstResponse, ++time);
      }
    }
  }

  /** A leader that steps down or crashes leaves its clients without a response. */
  private void abandonWrites(long node) {
    for (Value value : writes.values()) {
      if (value.responder == node) {
        value.responder = 0;
      }
    }
  }

  private void respondToRead(long node, Effect.ReadReady ready, List<Entry> committed) {
    Value read = valueAt(committed, (int) ready.readIndex());
    read.lastCall = Math.max(read.lastCall, readCalls.getOrDefault(ready.id(), 0L));
    read.firstResponse = Math.min(read.firstResponse, ++time);
    for (Value other : writes.values()) {
      if (!other.text.equals(read.text)
          && other.firstResponse < read.lastCall
          && read.firstResponse < other.lastCall) {
        violation =
            "node "
                + node
                + " answered a read with "
                + read.text
                + ", although a client had already been told that lunch is "
                + other.text;
      }
    }
  }

  /** Every challenge begins with a committed write, so there is always a value. */
  private Value valueAt(List<Entry> committed, int index) {
    for (Value value : writes.values()) {
      if (value.index == index && value.term == committed.get(index - 1).term()) {
        return value;
      }
    }
    return valueAt(committed, index - 1);
  }
}
