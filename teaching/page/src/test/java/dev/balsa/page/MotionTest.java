package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.BrowserTest;
import java.awt.image.BufferedImage;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that only the first screen moves without user input, and that nothing flashes. */
@BrowserTest
final class MotionTest {
  /** The area threshold of WCAG 2.3.1: a quarter of the central visual field. */
  private static final int FLASH_POINTS_MIN = 341 * 256 / 4;

  /** As a fraction of the maximum luminance. */
  private static final double FLASH_LIGHT_MIN = 0.1;

  private Chromium chromium;

  @BeforeEach
  void open() throws IOException, InterruptedException {
    chromium = OpenPage.reload();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "balsa.visit('')",
        "balsa.visit('one-server')",
        // Messages are in flight and election timers are running.
        "balsa.visit('replication'), balsa.playback.goTo(230000)",
        "balsa.visit('quiz')",
        "balsa.sources.choose('recorded')"
      })
  void pausedPageIsStillWithReducedMotion(String scene) throws IOException, InterruptedException {
    chromium.emulateMedia("prefers-reduced-motion: reduce");
    chromium.value(scene);
    BufferedImage before = chromium.screenshot();
    framesPass(30);
    assertThat(brighter(before, chromium.screenshot(), 0)).isZero();
  }

  @Test
  void chapterIsStillBeforeUserInput() throws IOException, InterruptedException {
    BufferedImage before = chromium.screenshot();
    framesPass(30);
    assertThat(brighter(before, chromium.screenshot(), 0)).isZero();
    assertThat(chromium.value("balsa.playback.now")).isEqualTo("0");
  }

  @Test
  void firstScreenMovesUntilItIsPaused() throws IOException, InterruptedException {
    chromium.open(BuiltPage.address());
    BufferedImage running = chromium.screenshot();
    framesPass(10);
    assertThat(brighter(running, chromium.screenshot(), 0)).isPositive();
    chromium.press(" ");
    BufferedImage paused = chromium.screenshot();
    framesPass(10);
    assertThat(brighter(paused, chromium.screenshot(), 0)).isZero();
  }

  /** Plays an election, a write, a crash and another election in real time. */
  @Test
  void nothingFlashes() throws IOException, InterruptedException {
    // The one-time layout change for logs and files must not be animated.
    chromium.emulateMedia("prefers-reduced-motion: reduce");
    chromium.value(
        """
        balsa.playback.open(23, 5, [
          { micros: 300000, what: 'propose', one: 5, text: '{"lunch":"soup"}' },
          { micros: 350000, what: 'kill', one: 5 },
        ], 700000)
        """);
    chromium.value("balsa.freePlay.takeOver()");
    chromium.value("balsa.playback.goTo(150000)");
    chromium.emulateMedia();
    BufferedImage before = chromium.screenshot();
    for (int micros = 150_000; micros < 700_000; micros += 33_333) {
      chromium.value("balsa.playback.goTo(" + micros + ")");
      BufferedImage now = chromium.screenshot();
      assertThat(brighter(before, now, FLASH_LIGHT_MIN))
          .as("at %s µs", micros)
          .isLessThan(FLASH_POINTS_MIN);
      before = now;
    }
  }

  private void framesPass(int count) throws InterruptedException {
    chromium.value(
        """
        new Promise(done => {
          let left = %d;
          const next = () => left-- ? requestAnimationFrame(next) : done();
          next();
        })
        """
            .formatted(count));
  }

  /** Returns the number of pixels whose luminance changed by more than the given fraction. */
  private static int brighter(BufferedImage before, BufferedImage now, double least) {
    int count = 0;
    for (int x = 0; x < now.getWidth(); x++) {
      for (int y = 0; y < now.getHeight(); y++) {
        int one = before.getRGB(x, y);
        int other = now.getRGB(x, y);
        count += one != other && Math.abs(light(one) - light(other)) > least ? 1 : 0;
      }
    }
    return count;
  }

  private static double light(int rgb) {
    return 0.2126 * linear(rgb >> 16 & 255)
        + 0.7152 * linear(rgb >> 8 & 255)
        + 0.0722 * linear(rgb & 255);
  }

  private static double linear(int part) {
    return Math.pow(part / 255.0, 2.2);
  }
}
