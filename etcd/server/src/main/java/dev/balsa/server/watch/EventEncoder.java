package dev.balsa.server.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.balsa.etcd.kv.Event;
import dev.balsa.etcd.rpc.ResponseHeader;
import dev.balsa.etcd.rpc.WatchResponse;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.watch.WatchRequest.Option;
import dev.balsa.kv.watch.WatchResponse.Events;
import dev.balsa.server.encoding.JsonParts;
import dev.balsa.server.rpc.Protos;
import java.util.Base64;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Encodes watch responses in one format, as a head, events and a tail, so that a message can be
 * written in parts. Watchers of the same range receive the same list in succession, so the last
 * result is cached, once with and once without previous values.
 */
final class EventEncoder {
  /** Upper bounds on the size of a pair's names, numbers and share of the event. */
  private static final int PAIR_BYTES = 72;

  private static final int JSON_PAIR_BYTES = 208;

  /** An upper bound on the size of a head and a tail. */
  private static final int HEAD_BYTES = 256;

  private static final ByteString COMMA = ByteString.copyFromUtf8(",");
  private static final ByteString JSON_TAIL = ByteString.copyFromUtf8("]}}\n");

  private record Encoded(List<Change> changes, ByteString header, ByteString events) {}

  private final boolean json;
  private final LongFunction<ResponseHeader> headers;
  private @Nullable Encoded plain;
  private @Nullable Encoded withPrevious;

  /** Creates an encoder for the lines of the JSON gateway, or else for protobuf. */
  EventEncoder(boolean json, LongFunction<ResponseHeader> headers) {
    this.json = json;
    this.headers = headers;
  }

  /** Returns the start of a message, through the given events. */
  ByteString start(Events events, boolean fragment) {
    Encoded encoded = encode(events);
    long id = events.watchId();
    ByteString fields =
        json
            ? ByteString.copyFromUtf8(
                (id == 0 ? "" : ",\"watch_id\":\"" + id + "\"")
                    + (fragment ? ",\"fragment\":true" : "")
                    + ",\"events\":[")
            : WatchResponse.newBuilder()
                .setWatchId(id)
                .setFragment(fragment)
                .build()
                .toByteString();
    return encoded.header.concat(fields).concat(encoded.events);
  }

  /** Returns further events of a message. */
  ByteString continuation(Events events) {
    ByteString more = encode(events).events;
    return json && !more.isEmpty() ? COMMA.concat(more) : more;
  }

  /** Returns the end of a message. */
  ByteString tail() {
    return json ? JSON_TAIL : ByteString.EMPTY;
  }

  /** Drops the cache, which would otherwise retain compacted changes. */
  void clear() {
    plain = null;
    withPrevious = null;
  }

  /** Returns an upper bound on the size of a message with the given events, in bytes. */
  long sizeBytesMax(Events events) {
    Encoded cached = cached(events);
    if (cached != null) {
      return HEAD_BYTES + (long) cached.events.size();
    }
    long bytes = HEAD_BYTES;
    for (Change change : events.changes()) {
      KeyValue before = events.prevKv(change);
      bytes += sizeBytesMax(change, change.after());
      bytes += before == null ? 0 : sizeBytesMax(change, before);
    }
    return bytes;
  }

  private long sizeBytesMax(Change change, @Nullable KeyValue pair) {
    long bytes = (long) change.key().length() + (pair == null ? 0 : pair.valueLength());
    return json ? JSON_PAIR_BYTES + bytes * 4 / 3 : PAIR_BYTES + bytes;
  }

  /** Returns the exact size of the events in protobuf, without encoding them. */
  static long protobufBytes(Events events) {
    long bytes = 0;
    for (Change change : events.changes()) {
      bytes +=
          CodedOutputStream.computeMessageSize(
              WatchResponse.EVENTS_FIELD_NUMBER, event(events, change));
    }
    return bytes;
  }

  @SuppressWarnings("ReferenceEquality") // Comparing the lists would cost as much as encoding.
  private @Nullable Encoded cached(Events events) {
    Encoded last = events.request().has(Option.PREV_KV) ? withPrevious : plain;
    return last != null && last.changes == events.changes() ? last : null;
  }

  private Encoded encode(Events events) {
    Encoded encoded = cached(events);
    if (encoded == null) {
      ResponseHeader header = headers.apply(events.revision());
      encoded = json ? json(header, events) : protobuf(header, events);
      if (events.request().has(Option.PREV_KV)) {
        withPrevious = encoded;
      } else {
        plain = encoded;
      }
    }
    return encoded;
  }

  /** Relies on protobuf merging concatenated messages. */
  private static Encoded protobuf(ResponseHeader header, Events events) {
    WatchResponse.Builder message = WatchResponse.newBuilder();
    events.changes().forEach(change -> message.addEvents(event(events, change)));
    return new Encoded(
        events.changes(),
        WatchResponse.newBuilder().setHeader(header).build().toByteString(),
        message.build().toByteString());
  }

  /** Avoids the generic printer, whose reflection would occupy the event loop much longer. */
  private static Encoded json(ResponseHeader header, Events events) {
    StringBuilder text = new StringBuilder();
    for (Change change : events.changes()) {
      Event event = event(events, change);
      text.append(text.isEmpty() ? "{" : ",{");
      text.append(change.after() == null ? "\"type\":\"DELETE\",\"kv\":" : "\"kv\":");
      append(text, event.getKv());
      if (event.hasPrevKv()) {
        append(text.append(",\"prev_kv\":"), event.getPrevKv());
      }
      text.append('}');
    }
    return new Encoded(
        events.changes(),
        ByteString.copyFromUtf8("{\"result\":{\"header\":" + JsonParts.print(header)),
        ByteString.copyFromUtf8(text.toString()));
  }

  private static void append(StringBuilder text, dev.balsa.etcd.kv.KeyValue pair) {
    text.append("{\"key\":\"").append(base64(pair.getKey())).append('"');
    append(text, "create_revision", pair.getCreateRevision());
    append(text, "mod_revision", pair.getModRevision());
    append(text, "version", pair.getVersion());
    if (!pair.getValue().isEmpty()) {
      text.append(",\"value\":\"").append(base64(pair.getValue())).append('"');
    }
    append(text, "lease", pair.getLease());
    text.append('}');
  }

  private static void append(StringBuilder text, String name, long number) {
    if (number != 0) {
      text.append(",\"").append(name).append("\":\"").append(number).append('"');
    }
  }

  private static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  private static Event event(Events events, Change change) {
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
    KeyValue before = events.prevKv(change);
    if (before != null) {
      event.setPrevKv(Protos.pair(before));
    }
    return event.build();
  }
}
