package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.json.JsonMapper;

class HelpTest {
  private static final Pattern WORD = Pattern.compile("\"[^\"]*\"|\\S+");

  /** The commands that check for missing arguments themselves, after parsing. */
  private static final List<String> CHECKED_LATER = List.of("log", "member");

  /** Creating all commands is expensive, so the tests share them. */
  private static final CommandLine ROOT = Main.commandLine("");

  private static Stream<CommandSpec> below(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .distinct()
        .filter(command -> !command.usageMessage().hidden())
        .flatMap(command -> Stream.concat(Stream.of(command), below(command)));
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName().substring("balsa ".length());
  }

  private static boolean needsArguments(CommandSpec command) {
    return !command.requiredArgs().isEmpty()
        || command.argGroups().stream().anyMatch(group -> group.multiplicity().min() > 0)
        || CHECKED_LATER.contains(name(command));
  }

  @Test
  void missingArgumentsPrintErrorAndTwoValidExamples() {
    List<CommandSpec> commands =
        below(ROOT.getCommandSpec()).filter(HelpTest::needsArguments).toList();
    assertThat(commands).extracting(HelpTest::name).contains("put", "member add", "log cat");
    assertThat(commands)
        .allSatisfy(command -> {
          Run run = Run.of(name(command).split(" "));
          List<String> lines = run.err().replaceAll("\\\\\\R", "").lines().toList();
          assertThat(run.code()).isEqualTo(2);
          assertThat(lines.getFirst()).matches("balsa: Missing .{1,100}");
          assertThat(lines.getLast()).contains("'balsa help " + name(command) + "'");
          assertThat(run.err()).doesNotContain("Usage:");
          assertThat(lines)
              .filteredOn(line -> line.startsWith("  " + command.qualifiedName() + " "))
              .hasSize(2)
              .doesNotHaveDuplicates()
              .allSatisfy(example -> ROOT.parseArgs(arguments(example)));
        });
  }

  @ParameterizedTest
  @CsvSource({"restore b --data-dir new --id 1, --members", "import --data-dir new, --from"})
  void missingDependentArgumentIsReportedWithExamples(String line, String missing) {
    Run run = Run.of(line.split(" "));
    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).containsSubsequence(missing, "Examples:", "balsa help ");
  }

  private static String[] arguments(String example) {
    return WORD.matcher(example)
        .results()
        .map(MatchResult::group)
        .takeWhile(word -> !word.startsWith("#"))
        .skip(1)
        .toArray(String[]::new);
  }

  @Test
  void helpListsEveryCommandOnOneLineUnderItsTask() {
    String help = ROOT.getUsageMessage(Ansi.OFF);
    assertThat(help)
        .containsSubsequence(
            "Learn:",
            "  lab ",
            "Run:",
            "  etcd ",
            "Use:",
            "  put ",
            "Operate:",
            "  member ",
            "Test:",
            "  simulate ");
    assertThat(help.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThan(80));
    below(ROOT.getCommandSpec())
        .filter(command -> command.parent().parent() == null)
        .forEach(
            command -> assertThat(help).containsPattern("(?m)^  " + command.name() + " +[A-Z]"));
  }

  @ParameterizedTest
  @CsvSource({"''", "get", "put", "etcd", "member add"})
  void helpCommandEqualsHelpOption(String command) {
    Run run = Run.of(("help " + command).strip().split(" "));
    assertThat(run.out()).startsWith("Usage: balsa");
    assertThat(run).isEqualTo(Run.of((command + " --help").strip().split(" ")));
    assertThat(run.code()).isZero();
  }

  @Test
  void helpDoesNotWrapInsideUrls() {
    assertThat(below(ROOT.getCommandSpec()))
        .allSatisfy(command ->
            assertThat(command.commandLine().getUsageMessage(Ansi.OFF))
                .doesNotContainPattern(":\\R *//"));
  }

  @Test
  void versionCommandEqualsVersionOption() {
    Run run = Run.of("version");
    assertThat(run).isEqualTo(Run.of("--version"));
    String version =
        JsonMapper.shared().readTree(Run.of("version", "--json").out()).get("version").asString();
    assertThat(version).matches("\\d+\\.\\d+.*");
    assertThat(run.out().strip()).isEqualTo("balsa " + version);
  }

  @ParameterizedTest
  @CsvSource({
    "statsu, balsa status",
    "gte x, balsa get",
    "hlep, balsa help",
    "GET x, balsa get",
    "sim, balsa simulate",
    "delete x, balsa del",
    "set x y, balsa put",
    "members, balsa member list",
    "rebuild, balsa lab rebuild",
    "member promte 4, balsa member promote",
    "help bakcup, balsa backup",
    "get --prefx a, --prefix",
    "get --endpoint=x a, --endpoints"
  })
  void typoGetsOneSuggestion(String line, String suggestion) {
    Run run = Run.of(line.split(" "));
    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("Did you mean '" + suggestion + "'?");
  }

  @ParameterizedTest
  @CsvSource({"hello", "x", "uninstall"})
  void unrelatedWordGetsNoSuggestion(String word) {
    assertThat(Run.of(word).err().lines())
        .containsExactly(
            "balsa: Unknown command '" + word + "'", "Run 'balsa help' for more information.");
  }
}
