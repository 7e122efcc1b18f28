package dev.balsa.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeps the quick tier quick, and test results independent of the clock and the machine. */
final class TierTest {
  private static final Pattern TIER = Pattern.compile("@(?:System|Browser|Lint|Faults)Test\\b");

  /** Child processes, external tools, and the fixtures that use them or real timers. */
  private static final Pattern NOT_QUICK =
      Pattern.compile(
          "\\b(?:ProcessBuilder|Prerequisites|new (?:RawPeer|Node)(?=\\()"
              + "|ThreadCluster|RealTimers|ThreeMembers|Clusters|StableLeader|SmallDisk"
              + "|EtcdProcess|SpawnedMember|EtcdFixture|InProcessMember|ProcessCluster"
              + "|RecipeCluster|Chromium|OpenPage|FinishedPage|Engines|Translation)\\b");

  private static final Pattern SPIN =
      Pattern.compile("\\bThread\\s*(?:\\.|::)\\s*(?:onSpinWait|yield)\\b");
  private static final Pattern TIMEOUT = Pattern.compile("@Timeout\\b");
  private static final Pattern ASSUMPTION = Pattern.compile("\\bassume(?:True|False|That)\\(");

  /** The recorded histories are not in the repository, so CI may lack them. */
  private static final String OPTIONAL_DATA = "RecordedVerdictsTest.java";

  @Test
  void quickTestsUseNoProcessesOrRealTimers() {
    expectNone(TierTest::slowInQuick);
  }

  @Test
  void testsDoNotSpinSetTimeoutsOrSkipSilently() {
    expectNone(TierTest::machineDependent);
  }

  @Test
  void aProcessInAQuickTestIsFound() {
    String path = "engine/core/src/test/java/ATest.java";
    String code = "class ATest {\n  Object p = new ProcessBuilder();\n}";
    Violation.expectOne(slowInQuick(Source.of(path, code)), 2, "@SystemTest");
    assertEquals(List.of(), slowInQuick(Source.of(path, "@SystemTest " + code)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"Thread.onSpinWait();", "Thread.yield();", "@Timeout(5)", "assumeTrue(found);"})
  void aMachineDependentLineIsFound(String line) {
    Violation.expectOne(
        machineDependent(Source.of("engine/core/src/test/java/A.java", line)), 1, "");
  }

  private static void expectNone(Function<Source, List<Violation>> rule) {
    Violation.expectNone(
        Tree.java().stream()
            .filter(source -> source.isTest() && !source.module().equals("examples"))
            .flatMap(source -> rule.apply(source).stream())
            .toList());
  }

  private static List<Violation> slowInQuick(Source source) {
    return source.fileName().endsWith("Test.java") && !TIER.matcher(source.code()).find()
        ? source.inCode(NOT_QUICK, "%s is not for the quick tier; add @SystemTest or @BrowserTest")
        : List.of();
  }

  private static List<Violation> machineDependent(Source source) {
    List<Violation> found = new ArrayList<>();
    found.addAll(source.inCode(SPIN, "%s takes the core from other threads; use Await.until"));
    found.addAll(source.inCode(TIMEOUT, "%s fails on a slow machine; rely on the default"));
    if (!source.fileName().equals(OPTIONAL_DATA)) {
      found.addAll(source.inCode(ASSUMPTION, "%s…) also skips in CI; use Prerequisites"));
    }
    return found;
  }
}
