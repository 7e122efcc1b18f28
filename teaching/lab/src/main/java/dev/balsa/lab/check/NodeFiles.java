package dev.balsa.lab.check;

import dev.balsa.lab.nodefiles.JsonObjects;
import dev.balsa.lab.nodefiles.Layout;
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
 * The contents of a node's mirror files and console log at one point in time.
 *
 * @param node the node number
 * @param log the text of the {@code .log} file
 * @param storage the text of the {@code .storage} file
 * @param state the text of the {@code .state_machine} file
 * @param console the text of the console log
 */
public record NodeFiles(long node, String log, String storage, String state, String console) {
  /** The prefix of a console line that reports the leader. */
  public static final String LEADER_LINE = "Leader is now: ";

  /** A line of the {@code .log} file. */
  public record LogLine(long term, Map<String, @Nullable Object> command) {}

  /** Reads the files of a node. A missing file is treated as empty. */
  public static NodeFiles read(Layout layout, long node) throws IOException {
    return new NodeFiles(
        node,
        text(layout.mirrors(node).log()),
        text(layout.mirrors(node).storage()),
        text(layout.mirrors(node).state()),
        text(layout.customLog(node)));
  }

  /** Reads the files of the given nodes. */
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
   * Returns the parsed lines of the {@code .log} file.
   *
   * @throws IllegalArgumentException if a line is malformed
   */
  public List<LogLine> logLines() {
    List<LogLine> lines = new ArrayList<>();
    for (String line : log.lines().toList()) {
      ObjectNode fields = JsonObjects.parse(line);
      lines.add(new LogLine(term(fields), toMap(fields.path("command"))));
    }
    return lines;
  }

  /** Returns the term in the {@code .storage} file, or 0 if the file is empty. */
  public long term() {
    return storage.isEmpty() ? 0 : term(JsonObjects.parse(storage));
  }

  /**
   * Returns the vote in the {@code .storage} file as an address, or an empty string if there is
   * none.
   */
  public String votedFor() {
    return storage.isEmpty() ? "" : JsonObjects.parse(storage).path("voted_for").stringValue("");
  }

  /** Returns the fields of the {@code .state_machine} file. */
  public Map<String, @Nullable Object> stateFields() {
    return state.isEmpty() ? Map.of() : toMap(JsonObjects.parse(state));
  }

  /** Returns the lines of the console log. */
  public List<String> consoleLines() {
    return console.lines().toList();
  }

  /**
   * Returns the leader that the node logged last: an address, "None", or an empty string if it has
   * logged none.
   */
  public String leader() {
    String last = "";
    for (String line : consoleLines()) {
      if (line.startsWith(LEADER_LINE)) {
        last = line.substring(LEADER_LINE.length());
      }
    }
    return last;
  }

  /** Returns how many writes the node's demo client has reported, over all of its starts. */
  public long reportedWrites() {
    return console.lines().filter(line -> line.startsWith("Done writing ")).count();
  }

  private static long term(ObjectNode fields) {
    return fields
        .path("term")
        .longValueOpt()
        .orElseThrow(() -> new IllegalArgumentException("missing numeric \"term\" in " + fields));
  }

  private static Map<String, @Nullable Object> toMap(JsonNode json) {
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    json.forEachEntry(
        (name, value) -> map.put(name, JsonMapper.shared().treeToValue(value, Object.class)));
    return map;
  }
}
