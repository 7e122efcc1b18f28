package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.cli.output.Faq;
import dev.balsa.server.ExitCode;
import dev.balsa.testing.Sources;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ExitCodeTest {
  static Path docs() {
    return Sources.root().resolve("docs");
  }

  @Test
  void everyCodeHasFaqSection() {
    assertThat(ExitCode.values()).allSatisfy(code -> assertThat(Faq.of(code)).isNotNull());
    assertThat(ExitCode.of(99)).isEqualTo(ExitCode.FAILED);
  }

  @Test
  void everyErrorRefersToBundledFaqSection() throws Exception {
    assertThat(Faq.sections().keySet()).isNotEmpty();
    for (Faq faq : Faq.values()) {
      assertThat(Faq.sections()).containsKey(faq.anchor());
      Run run = Run.of("faq", faq.anchor());
      assertThat(run.code()).isZero();
      assertThat(run.out()).startsWith("## ");
      assertThat(run.out().length()).isGreaterThan(100);
    }
    String page = Files.readString(docs().resolve("faq.md"));
    assertThat(Faq.sections().values()).allSatisfy(section -> assertThat(page).contains(section));
    assertThat(Run.of("faq").out().lines()).containsExactlyElementsOf(Faq.sections().keySet());
  }
}
