package dev.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Checks that the examples in docs/library/testing.md match tests of this module. */
class TestingPageTest {
  @Test
  void pageMatchesExampleTests() throws IOException {
    assertThat(Files.readString(Path.of("../../docs/library/testing.md")))
        .contains(shown("OrderNumbersTest", "@BalsaTest", "example"))
        .contains(shown("BankTest", "class BankTest", "seeds"));
  }

  private static String shown(String test, String from, String name) throws IOException {
    String source = Files.readString(Path.of("src/test/java/dev/balsa/testkit/" + test + ".java"));
    return "<!-- %s -->\n```java\n%s```\n<!-- /%s -->\n"
        .formatted(name, source.substring(source.indexOf(from)), name);
  }
}
