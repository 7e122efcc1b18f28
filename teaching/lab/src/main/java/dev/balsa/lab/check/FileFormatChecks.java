package dev.balsa.lab.check;

import dev.balsa.server.events.PythonJson;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks of the format of individual mirror files. */
public final class FileFormatChecks {
  private FileFormatChecks() {}

  /** Checks that every file parses and ends with a line feed. */
  public record Parse(List<NodeFiles> nodes) implements Criterion {
    @Override
    public Requirement requirement() {
      return Requirement.LC_15;
    }

    @Override
    public Outcome evaluate() {
      for (NodeFiles files : nodes) {
        String fault = fault(files);
        if (fault != null) {
          return Outcome.fail("three well-formed files at node " + files.node(), fault);
        }
      }
      return Outcome.pass(3 * nodes.size() + " files");
    }

    /** Returns a description of the first defect in a node's files, or null if there is none. */
    private static @Nullable String fault(NodeFiles files) {
      for (String text : List.of(files.log(), files.storage(), files.state())) {
        if (!text.isEmpty() && !text.endsWith("\n")) {
          return "no line feed at the end of '" + text + "'";
        }
      }
      try {
        files.logLines();
        files.term();
        files.stateFields();
        return null;
      } catch (IllegalArgumentException corrupt) {
        return corrupt.getMessage();
      }
    }
  }

  /** Checks that every log line is formatted exactly as Python would print it. */
  public record PythonStyle(List<NodeFiles> nodes) implements Criterion {
    @Override
    public Requirement requirement() {
      return Requirement.LC_12;
    }

    @Override
    public Outcome evaluate() {
      int count = 0;
      for (NodeFiles files : nodes) {
        for (String line : files.log().lines().toList()) {
          count++;
          boolean keys = line.startsWith("{\"term\": ") && line.contains(", \"command\": {");
          if (!keys || !line.equals(PythonJson.restyled(line))) {
            return Outcome.fail("{\"term\": 2, \"command\": {\"data_id\": 2}} or similar", line);
          }
        }
      }
      String example = nodes.isEmpty() ? "" : nodes.getFirst().log().lines().findFirst().orElse("");
      return Outcome.pass(count + " lines, such as " + example);
    }
  }

  /** Checks that the {@code .storage} files are well formed and that no term has decreased. */
  public record Storage(List<NodeFiles> nodes, Map<Long, Long> minTerms) implements Criterion {
    private static final Pattern SHAPE =
        Pattern.compile("\\{\"term\": \\d+, \"voted_for\": (null|\"127\\.0\\.0\\.1:\\d+\")\\}\\n");

    @Override
    public Requirement requirement() {
      return Requirement.LC_13;
    }

    @Override
    public Outcome evaluate() {
      for (NodeFiles files : nodes) {
        if (!SHAPE.matcher(files.storage()).matches()) {
          return Outcome.fail(
              "{\"term\": 2, \"voted_for\": \"127.0.0.1:8001\"} or similar", files.storage());
        }
        long least = minTerms.getOrDefault(files.node(), 0L);
        if (files.term() < least) {
          return Outcome.fail(
              "a term of at least " + least + " at node " + files.node(), files.term());
        }
      }
      return Outcome.pass(
          nodes.stream().map(files -> files.storage().strip()).distinct().toList().toString());
    }
  }

  /** Checks that each node's state file equals the result of applying its log file. */
  public record StateIsFold(List<NodeFiles> nodes) implements Criterion {
    @Override
    public Requirement requirement() {
      return Requirement.LC_14;
    }

    @Override
    public Outcome evaluate() {
      for (NodeFiles files : nodes) {
        Map<String, @Nullable Object> fold = new LinkedHashMap<>();
        for (NodeFiles.LogLine line : files.logLines()) {
          fold.putAll(line.command());
        }
        fold.values().removeIf(Objects::isNull);
        if (!fold.equals(files.stateFields())) {
          return Outcome.fail(fold + " at node " + files.node(), files.stateFields());
        }
      }
      return Outcome.pass(
          nodes.stream().map(files -> files.state().strip()).distinct().toList().toString());
    }
  }
}
