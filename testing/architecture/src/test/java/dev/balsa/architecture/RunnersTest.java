package dev.balsa.architecture;

import static dev.balsa.architecture.Modules.read;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.LintTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks that every test runs with the effort that it states, and that the table of checks is
 * complete.
 */
@LintTest
final class RunnersTest {
  private static final Pattern EFFORT =
      Pattern.compile("Effort\\.choose\\(\\s*([^,]+),\\s*([^,]+),\\s*((?:\\(\\)|[^)])+)\\)");
  private static final Pattern CI_TIER = Pattern.compile("(?m)^ *@(System|Browser|Faults)Test$");
  private static final String PART = "(?m)^@CampaignPart\\(\"(.*)\"\\)";

  private static final String TABLE = read("testing/checks/table.txt");

  /** The source of each class in a {@code src/test} directory, by path. */
  private static final Map<String, String> SOURCES = new TreeMap<>();

  @BeforeAll
  static void readSources() throws IOException {
    Checkout.files().stream()
        .filter(file -> file.matches(".*/src/test/java/.*\\.java"))
        .forEach(file -> SOURCES.put(file, read(file)));
  }

  @Test
  void everyStatedEffortRuns() {
    List<String> unused = new ArrayList<>();
    SOURCES.forEach((file, source) -> {
      for (var effort : EFFORT.matcher(source).results().toList()) {
        if (!effort.group(2).equals(effort.group(1)) && !isInCiTier(source, effort.group())) {
          unused.add(file + ": " + effort.group() + " needs a tier, such as @FaultsTest");
        }
        if (!effort.group(3).equals(effort.group(2)) && !isInCampaign(file)) {
          unused.add(file + ": " + effort.group() + " needs @CampaignPart");
        }
      }
    });
    assertThat(SOURCES.values()).anyMatch(EFFORT.asPredicate());
    assertThat(unused).isEmpty();
  }

  @Test
  void testsNameExactlyThePartsThatSelectByAnnotation() {
    assertThat(words(String.join("", SOURCES.values()), PART))
        .hasSameElementsAs(words(TABLE, "\\| campaign (\\S+)"));
  }

  @Test
  void everyConformanceSuiteIsACheck() throws IOException {
    String suites = "testing/conformance/suites/([\\w-]+)\\.sh";
    assertThat(words(String.join(" ", Checkout.files()), suites))
        .isNotEmpty()
        .isSubsetOf(words(TABLE, "\\| suite (.*)"));
  }

  @Test
  void everyCheckHasItsOwnNameAndRunsInAGroup() {
    String row =
        "([a-z0-9-]+) +\\| (merge night release|night release|night|release)( \\| [^|]+){3}";
    assertThat(TABLE.lines()).allMatch(line -> line.matches("|#.*|" + row));
    assertThat(words(TABLE, "(?m)^([a-z0-9-]+)"))
        .doesNotHaveDuplicates()
        .doesNotContain("merge", "night", "release", "changed");
  }

  /** A fixture is in the campaign if a test that uses it is. */
  private static boolean isInCampaign(String file) {
    Stream<String> tests =
        file.endsWith("Test.java")
            ? Stream.of(SOURCES.get(file))
            : SOURCES.values().stream()
                .filter(mention(file.replaceAll(".*/|\\.java", "")).asPredicate());
    return tests.anyMatch(Pattern.compile(PART).asPredicate());
  }

  /** Follows the uses of an expression through the members of its class, up to the tests. */
  private static boolean isInCiTier(String source, String expression) {
    String[] classAndBody = source.split("(?m)^(public |final |abstract )*(class|interface) ", 2);
    List<String> members = List.of(classAndBody[1].split("(?<=[;}]\n)\n?(?=  [^ }])"));
    List<String> users = new ArrayList<>(members);
    users.removeIf(member -> !member.contains(expression));
    for (int i = 0; i < users.size(); i++) {
      for (String name : words(users.get(i), "(?m)^  \\w[^=({]*?(\\w+)(?:\\(| =| \\{)")) {
        members.stream()
            .filter(mention(name).asPredicate())
            .filter(member -> !users.contains(member))
            .forEach(users::add);
      }
    }
    return CI_TIER.matcher(classAndBody[0] + String.join("", users)).find();
  }

  private static Pattern mention(String name) {
    return Pattern.compile("\\b" + name + "\\b");
  }

  /** Returns the words in the first group of every match. */
  private static List<String> words(String text, String pattern) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .flatMap(match -> Stream.of(match.group(1).split("\\s+")))
        .toList();
  }
}
