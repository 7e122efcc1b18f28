package dev.balsa.cli.help;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Suggests corrections for a mistyped command or option. Picocli's own suggestions need only one
 * pair of letters in common, so they are usually unrelated.
 */
final class Suggestions {
  private static final int SUGGESTIONS_MAX = 3;

  /** The names that other tools use for Balsa's commands. */
  private static final Map<String, String> SYNONYMS =
      Map.of(
          "delete",
          "del",
          "rm",
          "del",
          "set",
          "put",
          "health",
          "status",
          "members",
          "list",
          "run",
          "etcd",
          "serve",
          "etcd",
          "server",
          "etcd",
          "start",
          "etcd",
          "move-leader",
          "transfer");

  private Suggestions() {}

  /** Returns the qualified names of the closest subcommands, at any depth. */
  static List<String> commands(CommandSpec parent, String word) {
    List<CommandSpec> all = new ArrayList<>();
    collect(parent, all);
    String meant = parent.parent() == null ? SYNONYMS.getOrDefault(word, word) : word;
    return closest(meant, all, CommandSpec::name).stream().map(CommandSpec::qualifiedName).toList();
  }

  /** Returns the names of the closest options of a command. */
  static List<String> options(CommandSpec command, String word) {
    List<OptionSpec> visible = command.options().stream().filter(each -> !each.hidden()).toList();
    return closest(withoutDashes(word), visible, option -> withoutDashes(option.longestName()))
        .stream()
        .map(OptionSpec::longestName)
        .toList();
  }

  private static String withoutDashes(String option) {
    return option.replaceFirst("^-+", "");
  }

  private static void collect(CommandSpec parent, List<CommandSpec> all) {
    List<CommandSpec> children =
        parent.subcommands().values().stream().map(CommandLine::getCommandSpec).toList();
    all.addAll(children);
    children.forEach(child -> collect(child, all));
  }

  /** Returns the candidates with the fewest edits. Two edits are allowed only for long words. */
  private static <T> List<T> closest(String word, List<T> candidates, Function<T, String> name) {
    String typed = word.toLowerCase(Locale.ROOT);
    int editsMax = typed.length() < 3 ? 0 : typed.length() < 8 ? 1 : 2;
    for (int edits = 0; edits <= editsMax; edits++) {
      int allowed = edits;
      List<T> found =
          candidates.stream()
              .filter(each -> distance(typed, name.apply(each)) <= allowed)
              .limit(SUGGESTIONS_MAX)
              .toList();
      if (!found.isEmpty()) {
        return found;
      }
    }
    return List.of();
  }

  /** Counts insertions, deletions, substitutions and swaps. Completing a prefix is one edit. */
  private static int distance(String typed, String name) {
    if (name.startsWith(typed)) {
      return name.equals(typed) ? 0 : 1;
    }
    int[][] edits = new int[typed.length() + 1][name.length() + 1];
    for (int i = 0; i <= typed.length(); i++) {
      for (int j = 0; j <= name.length(); j++) {
        if (i == 0 || j == 0) {
          edits[i][j] = i + j;
          continue;
        }
        int substitution = typed.charAt(i - 1) == name.charAt(j - 1) ? 0 : 1;
        edits[i][j] =
            Math.min(
                edits[i - 1][j - 1] + substitution, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
        if (i > 1
            && j > 1
            && typed.charAt(i - 1) == name.charAt(j - 2)
            && typed.charAt(i - 2) == name.charAt(j - 1)) {
          edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
        }
      }
    }
    return edits[typed.length()][name.length()];
  }
}
