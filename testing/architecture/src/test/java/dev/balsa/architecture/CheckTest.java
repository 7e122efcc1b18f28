package dev.balsa.architecture;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import dev.balsa.testing.LintTest;
import dev.balsa.testing.Sources;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code bin/check} on a small table. A check that signals the runner imitates Ctrl-C. */
@LintTest
final class CheckTest {
  private static final String TABLE =
      """
      stop    | -     | -      | Waits  | stop() { echo "$*"; sleep 3600 & echo $! >pid; kill $$; wait; }; stop
      bad     | merge | -      | Fails  | echo 'FAIL ATest#a'; false
      counted | merge | -      | Passes | tests printf '%s passed, 0 failed, 1 skipped\\n' 2 3
      empty   | night | -      | Fails  | tests true
      needy   | night | /none  | Fails  | true
      strict  | night | -      | Fails  | . ./strict.sh
      seeded  | -     | -      | Passes | echo "$seed $MAVEN_ARGS"
      reader  | -     | -      | Waits  | read_pipe() { read -r word <pipe; [ "$word" = ok ]; }; read_pipe &
      early   | -     | -      | Passes | true &
      writer  | -     | -      | Passes | write_pipe() { echo "$1" >pipe; }; write_pipe
      """;

  @TempDir Path root;

  @BeforeEach
  void copyRunner() throws Exception {
    for (String file :
        List.of(
            "bin/check",
            ".mvn/with-verdict",
            "testing/checks/changed.sh",
            "testing/checks/needs.sh",
            "testing/checks/commands.sh")) {
      Files.createDirectories(root.resolve(file).getParent());
      Files.copy(Sources.root().resolve(file), root.resolve(file), COPY_ATTRIBUTES);
    }
    Files.writeString(root.resolve("testing/checks/table.txt"), TABLE);
  }

  @Test
  void groupContinuesAfterAFailureAndNamesIt() throws Exception {
    assertThat(check(1, "merge counted"))
        .containsSubsequence("=== Summary", "FAIL ATest#a", "not passed: bin/check bad\n")
        .endsWith("\n5 passed, 1 failed, 2 skipped\n");
  }

  @Test
  void checkFailsWithoutATestOrItsNeedsOrAtAFailedStep() throws Exception {
    Files.writeString(root.resolve("strict.sh"), "set -e\nfalse\ntrue\n");
    assertThat(check(1, "night")).endsWith("\n0 passed, 3 failed, 0 skipped\n");
  }

  @Test
  void seedAndArgumentsReachTheCommand() throws Exception {
    assertThat(check(0, "--seed 7 seeded -- 'a  b'"))
        .containsPattern("\n7 -Dbalsa.seeds.from=7 .*a  b\n");
  }

  @Test
  void stoppedCheckIsJudgedByItsOutputAndLeavesNoProcess() throws Exception {
    assertThat(check(1, "--json stop -- 'FAIL seed 2'")).contains("\"result\": \"failed\"");
    assertThat(check(130, "stop -- 'ok   9 seeds'")).containsPattern("stopped +\\d+ s  9 seeds");
    assertThat(check(130, "stop counted"))
        .containsPattern("stop +unfinished .*\ncounted +unfinished");
    // A process that has exited has no command, even if no parent has collected it yet.
    long pid = Long.parseLong(Files.readString(root.resolve("pid")).strip());
    Await.until(
        "sleep has exited", () -> ProcessHandle.of(pid).flatMap(p -> p.info().command()).isEmpty());
  }

  @Test
  void checkWithAnAmpersandRunsBesideTheNextAndStillCounts() throws Exception {
    run(0, "mkfifo pipe");
    assertThat(check(0, "reader early writer -- ok")).endsWith("\n3 passed, 0 failed, 0 skipped\n");
    assertThat(check(1, "reader writer -- wrong")).contains("not passed: bin/check reader\n");
  }

  @Test
  void changedRunsTheTestsOfTheChangedModulesAndTheirDependents() throws Exception {
    write("pom.xml", "<module>base</module>\n<module>top</module>\n<module>other</module>\n");
    write(".gitignore", "target\nout\nerr\n");
    write("mvnw", "#!/bin/sh\nprintf '[INFO]   from %s\\n' pom.xml $PWD/top/pom.xml\n");
    write("base/src/test/java/BaseTest.java", "@Test");
    write("top/src/test/java/TopTest.java", "@Test");
    write("other/src/test/java/OtherTest.java", "@Test \"docs/guide.md\"");
    write("base/pom.xml", "");
    write(
        "testing/checks/table.txt",
        """
        quick | merge | -      | Lists  | list() { cat "${1#*=}"; }; tier quick list
        extra | merge | of:top | Passes | echo ran extra
        """);
    run(0, "sh -c 'chmod +x mvnw && git init && git add -A'");
    run(0, "git -c user.name=a -c user.email=a -c commit.gpgSign=false commit -m Start");
    assertThat(check(0, "changed")).doesNotContain("Test.java", "extra");

    write("docs/guide.md", "new");
    assertThat(tests(check(0, "changed"))).containsExactly("OtherTest.java");
    Files.delete(root.resolve("docs/guide.md"));
    write("base/src/test/java/BaseTest.java", "@Test changed");
    assertThat(tests(check(0, "changed HEAD"))).containsExactly("BaseTest.java");
    write("base/src/main/java/Base.java", "new");
    String output = check(0, "changed");
    assertThat(tests(output)).containsExactly("BaseTest.java", "TopTest.java");
    assertThat(output).contains("\nran extra\n");
    assertThat(check(2, "changed no-such-revision")).isEmpty();
  }

  private static List<String> tests(String output) {
    return output.lines().filter(line -> line.endsWith("Test.java")).toList();
  }

  private void write(String file, String text) throws Exception {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  @Test
  void invalidArgumentsRunNothing() throws Exception {
    for (String arguments : List.of("", "merge typo", "merge --minutes 0", "merge ''")) {
      assertThat(check(2, arguments)).isEmpty();
    }
  }

  @Test
  void buildEndsWithItsVerdictAndTheTotalOfItsTests() throws Exception {
    String build =
        ".mvn/with-verdict sh -c 'printf \"2 0 1\\n3 %d 0\\n\" >>$BALSA_TEST_COUNTS; exit %<d'";
    assertThat(run(0, build.formatted(0)))
        .isEqualTo("BUILD SUCCESS\nAll tests: 5 passed, 0 failed, 1 skipped\n");
    assertThat(run(1, build.formatted(1)))
        .isEqualTo("BUILD FAILURE\nAll tests: 5 passed, 1 failed, 1 skipped\n");
    assertThat(run(0, ".mvn/with-verdict echo version")).isEqualTo("version\n");
    // A total would count as a sign that tests have run.
    assertThat(run(0, ".mvn/with-verdict sh -c 'echo 0 0 0 >>$BALSA_TEST_COUNTS'")).isEmpty();
  }

  private String check(int exitCode, String arguments) throws Exception {
    return run(exitCode, "bin/check " + arguments);
  }

  private String run(int exitCode, String command) throws Exception {
    Process process =
        new ProcessBuilder("sh", "-c", "exec " + command + " >out 2>err")
            .directory(root.toFile())
            .start();
    int actual = process.waitFor();
    String out = Files.readString(root.resolve("out"));
    assertThat(actual).as("%s%s", out, Files.readString(root.resolve("err"))).isEqualTo(exitCode);
    return out;
  }
}
