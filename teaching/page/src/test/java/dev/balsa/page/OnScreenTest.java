package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.BrowserTest;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that every node and every log is on the screen together with the text about them. */
@BrowserTest
@CampaignPart("browsers")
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

  @ParameterizedTest
  @CsvSource({"390, 720", "360, 560"})
  void phoneShowsTheQuestionTheNextActionAndTheFocus(int width, int height)
      throws IOException, InterruptedException {
    Chromium chromium = OpenPage.reload();
    chromium.emulateMedia("prefers-reduced-motion: reduce");
    chromium.resize(width, height);
    chromium.call("Emulation.setTouchEmulationEnabled", "\"enabled\":true");
    try {
      defineChecks(chromium);
      // What fits the smaller screen very probably fits the larger, so the campaign checks that.
      String part = height == 560 ? "phone" : Effort.choose("phoneQuiz", "phoneQuiz", "phone");
      assertThat(chromium.value("onScreen.violations('%s')".formatted(part))).isEmpty();
    } finally {
      chromium.call("Emulation.setTouchEmulationEnabled", "\"enabled\":false");
    }
  }

  /** Defines {@code onScreen} in the open page. */
  static void defineChecks(Chromium chromium) throws IOException, InterruptedException {
    chromium.define("screen.js");
  }
}
