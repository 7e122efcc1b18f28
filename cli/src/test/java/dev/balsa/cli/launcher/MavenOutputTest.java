package dev.balsa.cli.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the output of {@code ./mvnw}, with a script in place of Maven. */
@SystemTest
class MavenOutputTest {
  private static final String LOG =
      """
      [mvn-builder-a] [INFO] Building Balsa a 1.0    [2/3]
      [mvn-builder-a] [INFO] --- surefire:3.6.1:test (default-test) @ a ---
      [BfDependencyCollector-0-1] [INFO] Downloading from central: a.pom
      [mvn-builder-a] [WARNING] A.java:[3,1] deprecated
      [ThreadedStreamConsumer] [INFO] Tests run: 2, Failures: 0, Errors: 0, Skipped: 0, Time elapsed: 1 s -- in ATest
      [ThreadedStreamConsumer] [ERROR] Tests run: 3, Failures: 1, Errors: 1, Skipped: 1, \
      Time elapsed: 1 s <<< FAILURE! -- in BTest
      \tat BTest.fails(BTest.java:7)
      [mvn-builder-a] [ERROR] Tests run: 5, Failures: 1, Errors: 1, Skipped: 1
      [main] [ERROR] BUILD FAILURE
      """;
  private static final String REPORT =
      """
      <testsuite name="BTest" time="1" tests="5" errors="1" skipped="1" failures="1">
        <testcase name="needsEtcd" classname="BTest" time="0">
          <skipped message="etcd is not on the PATH"/>
        </testcase>
      </testsuite>
      """;

  @TempDir Path directory;
  private Checkout checkout;

  @BeforeEach
  void writeMaven() throws IOException {
    checkout = Checkout.make(directory.resolve("a checkout"));
    Checkout.write(checkout.root.resolve("log"), LOG);
    Checkout.write(checkout.root.resolve("report"), REPORT);
    Path reports = checkout.root.resolve("a/target/surefire-reports");
    Path stale = Checkout.write(reports.resolve("TEST-Stale.xml"), REPORT);
    Files.setLastModifiedTime(stale, FileTime.fromMillis(0));
    // Unlike a real test run, this one could finish within one clock tick.
    String maven =
        """
        #!/bin/sh
        cat log
        touch started
        until [ -n "$(find a -name TEST-BTest.xml -newer started)" ]; do
          cp report a/target/surefire-reports/TEST-BTest.xml
        done
        exit 1
        """;
    Checkout.executable(Checkout.write(checkout.root.resolve("mvn"), maven));
  }

  @Test
  void buildKeepsProblemsAndExitCodeAndPrintsTotals() throws Exception {
    List<String> lines = maven("verify");
    assertThat(lines)
        .startsWith(
            "[INFO] Building Balsa a 1.0    [2/3]",
            "[WARNING] A.java:[3,1] deprecated",
            "[ERROR] Tests run: 3, Failures: 1, Errors: 1, Skipped: 1, Time elapsed: 1 s"
                + " <<< FAILURE! -- in BTest",
            "\tat BTest.fails(BTest.java:7)",
            "[ERROR] a: Tests run: 5, Failures: 1, Errors: 1, Skipped: 1",
            "[ERROR] BUILD FAILURE",
            "",
            "Skipped BTest needsEtcd: etcd is not on the PATH",
            "2 passed, 2 failed, 1 skipped")
        .endsWith("exit code 1");
    assertThat(lines.get(lines.size() - 2))
        .contains("-Plint", "-Psystem", "-Pbrowser", "-Pfaults", "bin/campaign");
  }

  @Test
  void otherGoalsAndVerboseBuildsAreUnchanged() throws Exception {
    List<String> unchanged = (LOG + "exit code 1").lines().toList();
    assertThat(maven("dependency:tree")).isEqualTo(unchanged);
    checkout.with("MAVEN_VERBOSE", "true");
    assertThat(maven("verify")).isEqualTo(unchanged);
  }

  private List<String> maven(String goal) throws IOException, InterruptedException {
    checkout.with("PATH", "/usr/bin:/bin");
    return checkout.run(checkout.root, "sh", ".mvn/run-maven.sh", "./mvn", goal);
  }
}
