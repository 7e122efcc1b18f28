package dev.balsa.simulator.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import dev.balsa.testing.CampaignOnly;
import dev.balsa.testing.Sources;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that each bug of {@link MutantsOfTests} fails its dedicated test. Those tests belong to
 * other modules, so Maven runs them in a copy of the sources. {@code -Dbalsa.mutants=U1,U2} selects
 * some of the bugs.
 */
@SystemTest
@CampaignOnly
class DedicatedTestsCanFailTest {
  @TempDir static Path copy;

  @BeforeAll
  static void copySources() throws Exception {
    String command = "git ls-files -z -co --exclude-standard | tar -c --null -T - | tar -xC \"$0\"";
    assertThat(run(Sources.root(), "sh", "-c", command, copy.toString())).isEmpty();
  }

  static Stream<Named<MutantsOfTests.Tested>> bugs() {
    String wanted = System.getProperty("balsa.mutants", "");
    List<String> ids = List.of(wanted.split(",", -1));
    return MutantsOfTests.ALL.stream()
        .filter(tested -> wanted.isEmpty() || ids.contains(tested.mutant().id()))
        .map(tested -> named(tested.mutant().toString(), tested));
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void testDetectsBug(MutantsOfTests.Tested tested) throws Exception {
    Path file = copy.resolve(tested.mutant().file());
    String original = Files.readString(file);
    Files.writeString(file, tested.mutant().source());
    try {
      String test = "-Dtest=" + tested.testClass() + "#" + tested.method();
      assertThat(run(copy, "./mvnw", "-B", "-q", "-pl", tested.module(), "-am", "test", test))
          .as("the output of Maven with the bug %s", tested.mutant())
          .containsPattern(tested.method() + ".*<<< (FAILURE|ERROR)!");
      System.out.println("ok   " + tested.mutant());
    } finally {
      Files.writeString(file, original);
    }
  }

  private static String run(Path directory, String... command)
      throws IOException, InterruptedException {
    Path output = copy.resolve("output.txt");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      process.waitFor();
      return Files.readString(output);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
