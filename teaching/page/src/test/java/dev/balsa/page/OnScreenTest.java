package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.BrowserTest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that every node and every log is on the screen together with the text about them. */
@BrowserTest
final class OnScreenTest {
  @ParameterizedTest
  @CsvSource({"1366, 657", "1280, 600", "1024, 700", "390, 664"})
  void nodesAndLogsStayInView(int width, int height) throws IOException, InterruptedException {
    Chromium chromium = OpenPage.reload();
    chromium.emulateMedia("prefers-reduced-motion: reduce");
    chromium.resize(width, height);
    defineChecks(chromium);
    for (String part : List.of("opening", "story", "quiz", "exercises", "recording")) {
      assertThat(chromium.value("onScreen.violations('%s')".formatted(part))).as(part).isEmpty();
    }
  }

  /** Defines {@code onScreen} in the open page. */
  static void defineChecks(Chromium chromium) throws IOException, InterruptedException {
    chromium.define("screen.js");
  }
}
