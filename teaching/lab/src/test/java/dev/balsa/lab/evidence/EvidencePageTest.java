package dev.balsa.lab.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.submission.Inspection;
import dev.balsa.lab.submission.LabFixtures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EvidencePageTest {
  private static final String NAME = "CC_E4_<b>&\"PES1UG20CS001\"";

  @TempDir private Path directory;
  private String page = "";

  @BeforeEach
  void makeIt() throws Exception {
    Path done = LabFixtures.directory(directory, LabFixtures.ASHA, 0);
    Files.writeString(done.resolve("answers.txt"), "1. <script>\r\n");
    page = EvidencePage.html(Inspection.ofDirectory(done), NAME, List.of("Java 25"));
  }

  @Test
  void everyStepIsLabeledWithDirectoryName() {
    String escaped = "CC_E4_&lt;b&gt;&amp;&quot;PES1UG20CS001&quot;";
    for (String step : List.of("2a", "2b", "2c")) {
      assertThat(page)
          .contains("<text class=\"title\" x=\"0.0\" y=\"16.0\">" + escaped + " · step " + step);
    }
    assertThat(page)
        .contains("1a. The machine</h2>\n<p class=\"soft\">" + escaped)
        .doesNotContain(NAME);
  }

  @Test
  void showsLeadersAndTheirWrites() {
    assertThat(page)
        .contains(">leader, term 1<", ">leader, term 2<", ">stopped<")
        .contains("{&quot;VARIABLE&quot;: &quot;somerandomhack-mfbuy&quot;}")
        .contains("{&quot;VARIABLE&quot;: &quot;HashCode-a5rbm&quot;}");
  }

  @Test
  void showsTheAnswers() {
    assertThat(page).contains("answers.txt</h2><pre>1. &lt;script&gt;\n");
  }

  @Test
  void requirementsAreShownInWords() {
    assertThat(page).contains("became leader in term 1").doesNotContain("LC-");
  }

  @Test
  void isSelfContainedAndHasNoScripts() {
    assertThat(page)
        .contains("default-src 'none'")
        .doesNotContain("<script", "http://", "https://", "url(", "src=", "href=");
  }
}
