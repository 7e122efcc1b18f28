package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.BrowserTest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks for a contrast of 4.5:1 for text and 3:1 for other meaningful elements. Covers the light
 * and dark themes and forced colors, regardless of the previously selected theme.
 */
@BrowserTest
final class ContrastTest {
  private static final String TOOLS =
      """
      const pen = document.createElement('canvas').getContext('2d');
      const paint = color => { pen.fillStyle = color; pen.fillRect(0, 0, 1, 1); };
      const lightOf = (...colors) => {
        colors.forEach(paint);
        const [r, g, b] = [...pen.getImageData(0, 0, 1, 1).data].map(part => part / 255)
          .map(part => part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4);
        return 0.2126 * r + 0.7152 * g + 0.0722 * b;
      };
      const contrastOf = (one, other) => (Math.max(one, other) + 0.05) / (Math.min(one, other) + 0.05);
      const weak = new Set();
      """;

  private Chromium chromium;

  @BeforeEach
  void open() throws IOException, InterruptedException {
    chromium = OpenPage.reload();
  }

  private void prefer(String scheme, String forced, String theme) throws InterruptedException {
    chromium.emulateMedia(
        "prefers-reduced-motion: reduce",
        "prefers-color-scheme: " + scheme,
        "forced-colors: " + forced);
    chromium.value("document.documentElement.dataset.theme = '" + theme + "'");
  }

  @ParameterizedTest
  @CsvSource({
    "light, none, system",
    "dark, none, system",
    "light, none, dark",
    "light, active, system",
    "dark, active, system",
    "light, active, dark",
    "dark, active, light"
  })
  void colorsContrastWithTheirBackgrounds(String scheme, String forced, String theme)
      throws InterruptedException {
    prefer(scheme, forced, theme);
    assertThat(
            chromium.value(
                """
                (() => {
                  %s
                  const probe = document.querySelector('table').appendChild(document.createElement('caption'));
                  const light = name => {
                    probe.style.color = `var(--${name})`;
                    return lightOf(getComputedStyle(probe).color);
                  };
                  const check = (least, one, other) => {
                    const contrast = contrastOf(light(one), light(other));
                    if (contrast < least) weak.add(`${probe.className} ${one} on ${other} ${contrast.toFixed(2)}`);
                  };
                  for (const ground of ['paper', 'sheet']) {
                    for (const text of ['ink', 'soft', 'harm', 'good']) check(4.5, text, ground);
                    for (const sign of ['border', 'focus']) check(3, sign, ground);
                    for (let term = 0; term <= 5; term++) {
                      probe.className = `term-${term}`;
                      check(3, 'edge', ground);
                      check(4.5, 'on', 'fill');
                    }
                    probe.className = '';
                  }
                  return [...weak].join();
                })()
                """
                    .formatted(TOOLS)))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"light, none", "dark, none", "light, active", "dark, active"})
  void allTextHasSufficientContrast(String scheme, String forced) throws InterruptedException {
    prefer(scheme, forced, "system");
    for (String part :
        List.of(
            "visit('')",
            "visit('one-server')",
            "visit('figure-8/7')",
            "story.turn(1, 0)",
            "visit('quiz')",
            "quiz.draw(document.querySelector('.answers button').click())",
            "visit('free-play')",
            "visit('break-raft')",
            "visit('break-raft/one-vote')",
            "challenges.play('timeout-1')",
            "playback.draws(document.querySelector('.flights .name').click())",
            "sources.choose('recorded')")) {
      chromium.value("balsa." + part);
      assertThat(
              chromium.value(
                  """
                  (() => {
                    %s
                    const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
                    while (texts.nextNode()) {
                      const element = texts.currentNode.parentElement;
                      if (!texts.currentNode.data.trim() || !element.checkVisibility()) continue;
                      if (element.matches('svg *, .unseen')) continue;
                      const grounds = [];
                      // With forced colors, the browser draws a backplate behind all text.
                      const hasPlate = matchMedia('(forced-colors: active)').matches
                        && getComputedStyle(element).forcedColorAdjust !== 'none';
                      for (let under = element; under && !hasPlate; under = under.parentElement) {
                        grounds.unshift(getComputedStyle(under).backgroundColor);
                      }
                      const ground = lightOf('Canvas', ...grounds);
                      const contrast = contrastOf(lightOf(getComputedStyle(element).color), ground);
                      if (contrast < 4.5) weak.add(`${texts.currentNode.data} ${contrast.toFixed(2)}`);
                    }
                    return [...weak].join();
                  })()
                  """
                      .formatted(TOOLS)))
          .as(part)
          .isEmpty();
    }
  }
}
