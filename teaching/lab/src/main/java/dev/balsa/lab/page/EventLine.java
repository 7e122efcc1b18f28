package dev.balsa.lab.page;

import dev.balsa.core.json.JsonWriter;
import dev.balsa.server.json.JsonValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One event, in the form for the page.
 *
 * @param nanos when, by the clock of this machine
 * @param order the order of lines with the same time
 * @param kind as in {@code GET /events}
 * @param node the member that reported it, 0 for none
 * @param pair the same for a message that was sent and its arrival; empty for all else
 * @param fields the other fields of the line
 */
record EventLine(
    long nanos, long order, String kind, long node, String pair, Map<String, JsonValue> fields)
    implements Comparable<EventLine> {
  /** The fields that contain member IDs. */
  static final Set<String> IDS = Set.of("from", "to", "leader", "vote");

  private static final String ENTRIES = "entries";

  /** Entries of a message that are shown; the picture has no room for more. */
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
   * The lines to write, none longer than {@link Recording#LINE_BYTES_MAX}: a write of many entries
   * becomes several lines with the same meaning.
   *
   * @param more numbers to add
   * @param numbers replaces the member IDs
   */
  List<String> json(Map<String, Long> more, NodeNumbers numbers) {
    List<JsonValue> entries = fields.getOrDefault(ENTRIES, new JsonValue.Null()).elements();
    if (kind.equals("send") && entries.size() > ENTRIES_SENT_MAX) {
      Map<String, JsonValue> shortened = new LinkedHashMap<>(fields);
      long omitted = fields.getOrDefault("omitted", new JsonValue.Null()).number();
      shortened.put(
          "omitted", new JsonValue.Num(Long.toString(omitted + entries.size() - ENTRIES_SENT_MAX)));
      shortened.put(ENTRIES, new JsonValue.Array(entries.subList(0, ENTRIES_SENT_MAX)));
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

  private String json(Map<String, Long> more, NodeNumbers numbers, List<JsonValue> entries) {
    JsonWriter json = new JsonWriter().text("kind", kind).number("nanos", nanos);
    if (node != 0) {
      json.number("node", numbers.of(node));
    }
    fields.forEach((name, value) -> {
      if (IDS.contains(name)) {
        json.number(name, numbers.of(value.number()));
      } else {
        json.json(name, text(name.equals(ENTRIES) ? new JsonValue.Array(entries) : value));
      }
    });
    more.forEach(json::number);
    return json.end();
  }

  private static String text(JsonValue value) {
    return switch (value) {
      case JsonValue.Null none -> "null";
      case JsonValue.Bool bool -> Boolean.toString(bool.value());
      case JsonValue.Num number -> number.literal();
      case JsonValue.Text text -> JsonWriter.quoted(text.value());
      case JsonValue.Array array ->
          "[" + String.join(",", array.elements().stream().map(EventLine::text).toList()) + "]";
      case JsonValue.Obj object ->
          "{"
              + String.join(
                  ",",
                  object.members().entrySet().stream()
                      .map(each -> JsonWriter.quoted(each.getKey()) + ":" + text(each.getValue()))
                      .toList())
              + "}";
    };
  }
}
