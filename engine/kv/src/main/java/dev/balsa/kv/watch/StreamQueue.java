package dev.balsa.kv.watch;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;

/** A set of streams that serves clients round-robin, and likewise the streams of each client. */
final class StreamQueue {
  private final SequencedMap<Object, SequencedSet<WatchStream>> clients = new LinkedHashMap<>();

  boolean isEmpty() {
    return clients.isEmpty();
  }

  void add(WatchStream stream) {
    clients.computeIfAbsent(stream.client, any -> new LinkedHashSet<>()).add(stream);
  }

  void remove(WatchStream stream) {
    SequencedSet<WatchStream> streams = clients.get(stream.client);
    if (streams != null && streams.remove(stream) && streams.isEmpty()) {
      clients.remove(stream.client);
    }
  }

  WatchStream removeNext() {
    SequencedSet<WatchStream> streams = clients.pollFirstEntry().getValue();
    WatchStream next = streams.removeFirst();
    if (!streams.isEmpty()) {
      clients.put(next.client, streams);
    }
    return next;
  }
}
