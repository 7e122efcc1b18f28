package dev.balsa.lab.page;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * An event in the format that the page reads.
 *
 * @param nanos the time on this machine's clock
 * @param order the tiebreaker for events with the same time
 * @param kind the event kind, as in {@code GET /events}
 * @param node the member that reported it, or 0 for none
 * @param pair the key that matches a sent message with its arrival; empty for other events
 * @param fields the remaining fields of the line
 */
record EventLine(long nanos, long order, String kind, long node, String pair, ObjectNode fields)
    implements Comparable<EventLine> {
  /** The fields that contain member IDs. */
  static final Set<String> IDS = Set.of("from", "to", "leader", "vote");

  private static final String ENTRIES = "entries";

  /** The maximum number of entries shown per message, limited by the space in the diagram. */
  private static final int ENTRIES_SENT_MAX = 4;

  @Override
  public int compareTo(EventLine other) {
    return nanos == other.nanos
        ? Long.compare(order, other.order)
        : Long.compare(nanos, other.nanos);
  }

  EventLine at(long otherNanos) {
    return new EventLine(otherNanos, order, kind, node, pair, fields);
  }

  /**
   * Returns the event as JSON lines of at most {@link Recording#LINE_BYTES_MAX} bytes. A write with
   * many entries is split into several equivalent lines.
   *
   * @param more additional numeric fields
   * @param numbers maps member IDs to node numbers
   */
  List<String> json(Map<String, Long> more, NodeNumbers numbers) {
    List<JsonNode> entries = fields.path(ENTRIES).valueStream().toList();
    if (kind.equals("send") && entries.size() > ENTRIES_SENT_MAX) {
      ObjectNode shortened = fields.deepCopy();
      shortened.put("omitted", fields.path("omitted").asLong() + entries.size() - ENTRIES_SENT_MAX);
      shortened.putArray(ENTRIES).addAll(entries.subList(0, ENTRIES_SENT_MAX));
      return new EventLine(nanos, order, kind, node, pair, shortened).json(more, numbers);
    }
    List<String> lines = new ArrayList<>();
    int from = 0;
    do {
      int to = entries.size();
      String line = json(more, numbers, entries.subList(from, to));
      while (line.getBytes(StandardCharsets.UTF_8).length > Recording.LINE_BYTES_MAX
          && to > from + 1) {
        to = from + (to - from) / 2;
        line = json(more, numbers, entries.subList(from, to));
      }
      if (line.getBytes(StandardCharsets.UTF_8).length <= Recording.LINE_BYTES_MAX) {
        lines.add(line);
      }
      from = to;
    } while (from < entries.size());
    return lines;
  }

  private String json(Map<String, Long> more, NodeNumbers numbers, List<JsonNode> entries) {
    ObjectNode json = Recording.JSON.createObjectNode().put("kind", kind).put("nanos", nanos);
    if (node != 0) {
      json.put("node", numbers.of(node));
    }
    fields.forEachEntry((name, value) -> {
      if (IDS.contains(name)) {
        json.put(name, numbers.of(value.asLong()));
      } else if (name.equals(ENTRIES)) {
        json.putArray(name).addAll(entries);
      } else {
        json.set(name, value);
      }
    });
    more.forEach(json::put);
    return Recording.JSON.writeValueAsString(json);
  }
}
