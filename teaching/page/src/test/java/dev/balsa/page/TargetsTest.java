package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.BrowserTest;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the size of click targets and the visibility of the keyboard focus. */
@BrowserTest
final class TargetsTest {
  private static final int STOPS_MAX = 80;

  /** The maximum distance of a focus outline from its element. */
  private static final int OUTLINE_PIXELS = 8;

  private static final int OUTLINE_POINTS_MIN = 40;

  private Chromium chromium;

  @BeforeEach
  void open() throws IOException, InterruptedException {
    chromium = OpenPage.reload();
    chromium.emulateMedia("prefers-reduced-motion: reduce");
  }

  @AfterEach
  void useAMouse() throws InterruptedException {
    touch(false);
  }

  private void touch(boolean isOn) throws InterruptedException {
    chromium.call("Emulation.setTouchEmulationEnabled", "\"enabled\":" + isOn);
  }

  @ParameterizedTest
  @CsvSource({"1280, false, 24", "360, false, 24", "1024, true, 44", "360, true, 44"})
  void allTargetsAreLargeEnough(int width, boolean hasFingers, int pixels)
      throws InterruptedException {
    touch(hasFingers);
    chromium.resize(width, 800);
    assertThat(chromium.value("matchMedia('(pointer: coarse)').matches"))
        .isEqualTo("" + hasFingers);
    assertThat(
            chromium.value(
                """
                (() => {
                  const small = new Set();
                  const look = () => {
                    for (const each of document.querySelectorAll('button, a, label:has(input), input, .link, .node')) {
                      if (!each.checkVisibility() || each.disabled || each.matches('.unseen, label input')) continue;
                      const wire = each.querySelector('.reach');
                      const { width, height } = each.getBoundingClientRect();
                      const least = wire ? parseFloat(getComputedStyle(wire).strokeWidth) : Math.min(width, height);
                      if (least < %d) small.add(`${each.id || each.textContent}: ${width} × ${height}`);
                    }
                  };
                  const { sources } = balsa;
                  for (const address of ['', 'one-server/4', 'summary/5', 'leader-crash']) {
                    balsa.visit(address); look();
                  }
                  document.getElementById('contents').showModal(); look();
                  document.getElementById('contents').close();
                  balsa.visit('quiz'); look();
                  document.querySelector('.answers button').click(); look();
                  balsa.visit('free-play'); look();
                  document.getElementById('help').click(); look();
                  document.getElementById('keys').close();
                  balsa.visit('break-raft'); look();
                  balsa.visit('break-raft/current-term-commit');
                  for (const id of [1, 2]) balsa.challenges.play(`timeout-${id}`);
                  document.querySelector('.flights .name').click(); look();
                  sources.choose('recorded'); look();
                  return [...small].join(', ');
                })()
                """
                    .formatted(pixels)))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1280, 800", "360, 640"})
  void keyboardFocusIsAlwaysVisible(int width, int height)
      throws IOException, InterruptedException {
    chromium.resize(width, height);
    chromium.value("balsa.visit('leader-crash/2')");
    BufferedImage before = chromium.screenshot();
    for (int stop = 1; stop < STOPS_MAX; stop++) {
      chromium.press("Tab");
      String focused =
          chromium.value(
              """
              (() => {
                const { activeElement: one } = document;
                const { x, y, width, height } = one.getBoundingClientRect();
                const footer = document.querySelector('footer');
                const bottom = footer.contains(one) ? innerHeight : footer.getBoundingClientRect().top;
                const seen = Math.min(bottom, y + height) - Math.max(0, y);
                const name = one === document.body ? 'body' : one.id || one.ariaLabel || one.textContent;
                return [name.replaceAll(',', ''), seen > Math.min(height, 24) - 1, x, y, width, height].join();
              })()
              """);
      if (focused.startsWith("body")) {
        assertThat(stop).isGreaterThan(20);
        return;
      }
      String[] parts = focused.split(",", -1);
      assertThat(parts[1]).as("%s is not hidden", parts[0]).isEqualTo("true");
      int[] box =
          Stream.of(parts).skip(2).mapToInt(part -> (int) Double.parseDouble(part)).toArray();
      BufferedImage now = chromium.screenshot();
      assertThat(changed(before, now, box))
          .as("the outline of %s", parts[0])
          .isGreaterThan(OUTLINE_POINTS_MIN);
      before = now;
    }
    throw new AssertionError("Tab never leaves the page");
  }

  /** Returns the number of changed pixels in and around a box. */
  private static int changed(BufferedImage before, BufferedImage now, int[] box) {
    int changed = 0;
    int right = Math.min(now.getWidth(), box[0] + box[2] + OUTLINE_PIXELS);
    int bottom = Math.min(now.getHeight(), box[1] + box[3] + OUTLINE_PIXELS);
    for (int x = Math.max(0, box[0] - OUTLINE_PIXELS); x < right; x++) {
      for (int y = Math.max(0, box[1] - OUTLINE_PIXELS); y < bottom; y++) {
        changed += before.getRGB(x, y) == now.getRGB(x, y) ? 0 : 1;
      }
    }
    return changed;
  }
}
