package dev.balsa.server.watch;

import com.google.protobuf.ByteString;
import dev.balsa.etcd.kv.Event;
import dev.balsa.etcd.rpc.WatchResponse;
import dev.balsa.kv.Change;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.watch.WatchRequest.Option;
import dev.balsa.kv.watch.WatchResponse.Events;
import dev.balsa.server.rpc.Protos;
import dev.balsa.server.rpc.StoreAccess;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes watch events as protobuf. Watchers of the same range receive the same list in succession,
 * so the last result is cached, once with and once without previous values.
 */
final class EventEncoder {
  /**
   * An upper bound on the size of a pair's numbers, tags and lengths, plus its share of the event.
   */
  private static final int PAIR_OVERHEAD_BYTES = 72;

  /**
   * An encoded response, without its watch ID.
   *
   * @param end the index after its last change
   */
  record Chunk(ByteString bytes, int end) {}

  private record Cached(List<Change> changes, Chunk chunk) {}

  private final @Nullable Cached[] cache = new Cached[2];

  /**
   * Encodes as many changes as fit, but at least one, starting at the given index. Sets the
   * fragment flag if some remain.
   */
  Chunk encode(Events events, int from, long bytesMax, StoreAccess store) {
    List<Change> changes = events.changes();
    Chunk whole = cached(events, bytesMax);
    if (from == 0 && whole != null) {
      return whole;
    }
    int end = end(events, from, bytesMax);
    WatchResponse.Builder message =
        WatchResponse.newBuilder()
            .setHeader(store.header(events.revision()))
            .setFragment(end < changes.size());
    for (Change change : changes.subList(from, end)) {
      message.addEvents(event(change, events.prevKv(change)));
    }
    Chunk chunk = new Chunk(message.build().toByteString(), end);
    if (end - from == changes.size()) {
      cache[slot(events)] = new Cached(changes, chunk);
    }
    return chunk;
  }

  /**
   * Adds the watch ID without copying the shared bytes, since protobuf merges concatenated
   * messages.
   */
  static ByteString withWatchId(Chunk chunk, long watchId) {
    return watchId == 0
        ? chunk.bytes
        : WatchResponse.newBuilder().setWatchId(watchId).build().toByteString().concat(chunk.bytes);
  }

  /** Returns whether all events fit in one message. */
  boolean fit(Events events, long bytesMax) {
    return cached(events, bytesMax) != null || end(events, 0, bytesMax) == events.changes().size();
  }

  @SuppressWarnings("ReferenceEquality") // Comparing the lists would cost as much as encoding.
  private @Nullable Chunk cached(Events events, long bytesMax) {
    Cached last = cache[slot(events)];
    return last != null && last.changes == events.changes() && last.chunk.bytes.size() <= bytesMax
        ? last.chunk
        : null;
  }

  private static int slot(Events events) {
    return events.request().has(Option.PREV_KV) ? 1 : 0;
  }

  /** Returns the index after the last change that fits in one message. */
  private static int end(Events events, int from, long bytesMax) {
    List<Change> changes = events.changes();
    long bytes = 0;
    for (int i = from; i < changes.size(); i++) {
      Change change = changes.get(i);
      KeyValue before = events.prevKv(change);
      bytes += sizeBytes(change, change.after()) + (before == null ? 0 : sizeBytes(change, before));
      if (bytes > bytesMax && i > from) {
        return i;
      }
    }
    return changes.size();
  }

  private static int sizeBytes(Change change, @Nullable KeyValue pair) {
    return PAIR_OVERHEAD_BYTES + change.key().length() + (pair == null ? 0 : pair.valueLength());
  }

  private static Event event(Change change, @Nullable KeyValue before) {
    Event.Builder event = Event.newBuilder();
    KeyValue after = change.after();
    if (after == null) {
      event
          .setType(Event.EventType.DELETE)
          .getKvBuilder()
          .setKey(Protos.bytes(change.key()))
          .setModRevision(change.revision());
    } else {
      event.setKv(Protos.pair(after));
    }
    if (before != null) {
      event.setPrevKv(Protos.pair(before));
    }
    return event.build();
  }
}
