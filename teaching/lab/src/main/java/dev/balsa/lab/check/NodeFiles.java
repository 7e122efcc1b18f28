package dev.balsa.lab.check;

import dev.balsa.lab.mirror.JsonObjects;
import dev.balsa.lab.mirror.Layout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The readable files of one node as they were at one moment.
 *
 * @param node which node
 * @param log text of its {@code .log}
 * @param storage text of its {@code .storage}
 * @param state text of its {@code .state_machine}
 * @param console text of its console log
 */
public record NodeFiles(long node, String log, String storage, String state, String console) {
  /** How a console line about the leader begins. */
  public static final String LEADER_LINE = "Leader is now: ";

  /** A line of the {@code .log}. */
  public record LogLine(long term, Map<String, @Nullable Object> command) {}

  /** Reads them; a file that is not there counts as empty. */
  public static NodeFiles read(Layout layout, long node) throws IOException {
    return new NodeFiles(
        node,
        text(layout.mirrors(node).log()),
        text(layout.mirrors(node).storage()),
        text(layout.mirrors(node).state()),
        text(layout.customLog(node)));
  }

  /** Reads those of some nodes. */
  public static List<NodeFiles> read(Layout layout, List<Long> nodes) throws IOException {
    List<NodeFiles> all = new ArrayList<>();
    for (long node : nodes) {
      all.add(read(layout, node));
    }
    return all;
  }

  private static String text(Path file) throws IOException {
    try {
      return Files.readString(file);
    } catch (NoSuchFileException absent) {
      return "";
    }
  }

  /**
   * The lines of the {@code .log}.
   *
   * @throws IllegalArgumentException if one does not parse
   */
  public List<LogLine> logLines() {
    List<LogLine> lines = new ArrayList<>();
    for (String line : log.lines().toList()) {
      ObjectNode fields = JsonObjects.parse(line);
      lines.add(new LogLine(term(fields), toMap(fields.path("command"))));
    }
    return lines;
  }

  /** The term in the {@code .storage}, 0 if there is none yet. */
  public long term() {
    return storage.isEmpty() ? 0 : term(JsonObjects.parse(storage));
  }

  /** The address in the {@code .storage} that was voted for, "" if there is none. */
  public String votedFor() {
    return storage.isEmpty() ? "" : JsonObjects.parse(storage).path("voted_for").stringValue("");
  }

  /** The fields of the {@code .state_machine}. */
  public Map<String, @Nullable Object> stateFields() {
    return state.isEmpty() ? Map.of() : toMap(JsonObjects.parse(state));
  }

  /** The lines of the console log. */
  public List<String> consoleLines() {
    return console.lines().toList();
  }

  /** The leader that the node named last: an address, "None", or "" if it never named one. */
  public String leader() {
    String last = "";
    for (String line : consoleLines()) {
      if (line.startsWith(LEADER_LINE)) {
        last = line.substring(LEADER_LINE.length());
      }
    }
    return last;
  }

  /** The console lines that were added since an earlier look. */
  public List<String> consoleSince(NodeFiles before) {
    return console
        .substring(Math.min(before.console().length(), console.length()))
        .lines()
        .toList();
  }

  private static long term(ObjectNode fields) {
    return fields
        .path("term")
        .longValueOpt()
        .orElseThrow(() -> new IllegalArgumentException("no number \"term\" in " + fields));
  }

  private static Map<String, @Nullable Object> toMap(JsonNode json) {
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    json.forEachEntry(
        (name, value) -> map.put(name, JsonMapper.shared().treeToValue(value, Object.class)));
    return map;
  }
}
