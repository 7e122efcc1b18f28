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
 * Encodes events as protobuf. The watchers of one range get the same list one after the other, so
 * it remembers the last result, with and without previous pairs.
 */
final class EventEncoder {
  /** At least the bytes of a pair's numbers, tags and lengths, and of its share of an event. */
  private static final int PAIR_OVERHEAD_BYTES = 72;

  /**
   * A message without its watch id.
   *
   * @param end the index after its last change
   */
  record Piece(ByteString bytes, int end) {}

  private record Cached(List<Change> changes, Piece piece) {}

  private final @Nullable Cached[] cache = new Cached[2];

  /** Encodes changes from an index on: at least one, and as many as fit. It marks a fragment. */
  Piece encode(Events events, int from, long bytesMax, StoreAccess store) {
    List<Change> changes = events.changes();
    Piece whole = cached(events, bytesMax);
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
    Piece piece = new Piece(message.build().toByteString(), end);
    if (end - from == changes.size()) {
      cache[slot(events)] = new Cached(changes, piece);
    }
    return piece;
  }

  /** Protobuf merges messages that follow each other, so the shared bytes need no copy. */
  static ByteString withWatchId(Piece piece, long watchId) {
    return watchId == 0
        ? piece.bytes
        : WatchResponse.newBuilder().setWatchId(watchId).build().toByteString().concat(piece.bytes);
  }

  /** Whether one message has room for all events. */
  boolean fit(Events events, long bytesMax) {
    return cached(events, bytesMax) != null || end(events, 0, bytesMax) == events.changes().size();
  }

  @SuppressWarnings("ReferenceEquality") // Comparing the lists would cost as much as encoding.
  private @Nullable Piece cached(Events events, long bytesMax) {
    Cached last = cache[slot(events)];
    return last != null && last.changes == events.changes() && last.piece.bytes.size() <= bytesMax
        ? last.piece
        : null;
  }

  private static int slot(Events events) {
    return events.request().has(Option.PREV_KV) ? 1 : 0;
  }

  /** The index after the last change that fits into a message. */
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
