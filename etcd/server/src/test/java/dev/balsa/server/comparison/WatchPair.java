package dev.balsa.server.comparison;

import com.google.protobuf.Message;
import dev.balsa.etcd.client.BlockingStream;
import dev.balsa.server.TextClient;
import dev.balsa.server.TextClient.Response;
import java.util.TreeMap;
import java.util.function.Function;

/** The same watcher on both servers. The grouping of events into messages is not compared. */
final class WatchPair {
  private static final String METHOD = "Watch/Watch";

  private final Comparison servers;
  private final String key;
  private final String request;
  private final long start;
  private final BlockingStream<Message, Message> etcd;
  private final BlockingStream<Message, Message> balsa;
  private final Response created;

  WatchPair(Comparison servers, RandomRequests random, long start) {
    this.servers = servers;
    this.start = start;
    key = random.key();
    request =
        "create_request{"
            + key
            + random.rangeEnd()
            + " start_revision:"
            + start
            + random.maybe(50, "prev_kv:true")
            + random.maybe(30, "filters:" + random.below(2))
            + random.maybe(30, "watch_id:7")
            + random.maybe(20, "fragment:true")
            + "}";
    etcd =
        servers
            .clients(Comparison.ANONYMOUS)
            .etcd()
            .open(METHOD, TextClient.request(METHOD, request));
    balsa =
        servers
            .clients(Comparison.ANONYMOUS)
            .balsa()
            .open(METHOD, TextClient.request(METHOD, request));
    created = compare(TextClient::next);
  }

  /**
   * Triggers a final event that passes the filter, compares all events up to it, and cancels the
   * watcher.
   */
  void finish() {
    try (etcd;
        balsa) {
      if (!created.get("canceled").isEmpty()) {
        return;
      }
      do {
        servers.call(Comparison.ANONYMOUS, "KV/Put", key);
      } while (servers.revision() < start);
      if (request.contains("filters:0")) {
        servers.call(Comparison.ANONYMOUS, "KV/DeleteRange", key);
      }
      if (compare(this::events).get("canceled").isEmpty()) {
        compare(
            stream -> send(stream, "cancel_request{watch_id:" + created.number("watch_id") + "}"));
      }
    }
  }

  private Response compare(Function<BlockingStream<Message, Message>, Response> step) {
    return servers.compare(
        Comparison.ANONYMOUS, METHOD, request, step.apply(etcd), step.apply(balsa));
  }

  private static Response send(BlockingStream<Message, Message> stream, String text) {
    stream.send(TextClient.request(METHOD, text));
    return TextClient.next(stream);
  }

  private Response events(BlockingStream<Message, Message> stream) {
    Response all = new Response(new TreeMap<>());
    int count = 0;
    while (all.number(count + ".kv.mod_revision") < servers.revision()) {
      Response message = TextClient.next(stream);
      if (message.get("events.0.kv.key").isEmpty()) {
        return message;
      }
      for (int i = 0; !message.get("events." + i + ".kv.key").isEmpty(); i++) {
        String from = "events." + i;
        String to = Integer.toString(++count);
        message
            .fields()
            .subMap(from + ".", from + "/")
            .forEach((path, value) -> all.fields().put(path.replace(from, to), value));
        all.fields().put(to + ".watch_id", message.get("watch_id"));
      }
    }
    return all;
  }
}
