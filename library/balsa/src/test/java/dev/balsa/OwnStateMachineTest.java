package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the documented state machines match their source files and run. */
class OwnStateMachineTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"Bank, docs/library/state-machine.md", "Sum, docs/library/low-level.md"})
  void pageMatchesSource(String name, String page) throws Exception {
    String mark = name.toLowerCase(java.util.Locale.ROOT);
    assertThat(ExampleProgram.page(page))
        .contains(
            "<!-- %s -->\n```java\n%s```\n<!-- /%s -->\n"
                .formatted(mark, ExampleProgram.of(name).source(), mark));
  }

  @ParameterizedTest
  @CsvSource({"Bank, true 500, true 1000", "Sum, 42, 84"})
  @SystemTest
  void stateSurvivesRestart(String name, String first, String second) throws Exception {
    ExampleProgram program = ExampleProgram.of(name);
    assertThat(program.run(directory)).endsWith(first + System.lineSeparator());
    assertThat(program.run(directory)).endsWith(second + System.lineSeparator());
  }
}
