package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.BrowserTest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the page fits every screen, even with nine nodes and long logs. */
@BrowserTest
final class WidthsTest {
  private static final int NODES = 9;
  private static final int ENTRIES = 10_000;

  /** Per log; more than fit on the widest screen. */
  private static final int COLUMNS_MAX = 70;

  private static final String NINE_NODES =
      "balsa.freePlay.takeOver(), balsa.playback.open(7, 9, [], 600000), balsa.playback.goTo(600000)";

  private Chromium chromium;

  @BeforeEach
  void open() throws IOException, InterruptedException {
    chromium = OpenPage.reload();
    // During a layout transition, the browser also draws the picture over the scroll bar.
    chromium.emulateMedia("prefers-reduced-motion: reduce");
  }

  /** A width of 640 corresponds to a 1280-pixel screen at 200% zoom. */
  @ParameterizedTest
  @ValueSource(ints = {360, 390, 640, 768, 1024, 1280, 1920, 3840})
  void nothingScrollsSideways(int width) throws InterruptedException {
    chromium.resize(width, 800);
    for (String scene :
        List.of(
            "balsa.visit('')",
            "balsa.visit('one-server')",
            "balsa.visit('leader-crash')",
            "balsa.visit('quiz')",
            NINE_NODES,
            "balsa.sources.choose('recorded')")) {
      chromium.value(scene);
      assertThat(
              chromium.value(
                  "document.documentElement.scrollWidth - document.documentElement.clientWidth"))
          .as(scene)
          .isEqualTo("0");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {360, 1280})
  void nodesDoNotOverlapLabels(int width) throws InterruptedException {
    chromium.resize(width, 800);
    chromium.value(NINE_NODES);
    assertThat(
            chromium.value(
                """
                (() => {
                  const nodes = [...document.querySelectorAll('.node')];
                  const boxOf = (node, part) => node.querySelector(part).getBoundingClientRect();
                  const covers = (node, { left, right, top, bottom }) => {
                    const disc = boxOf(node, '.disc');
                    const [x, y] = [disc.x + disc.width / 2, disc.y + disc.height / 2];
                    const awayX = Math.max(left - x, x - right, 0);
                    const awayY = Math.max(top - y, y - bottom, 0);
                    return Math.hypot(awayX, awayY) < disc.width / 2;
                  };
                  return nodes.flatMap(one => nodes.filter(other => covers(other, boxOf(one, '.role')))
                    .map(other => `${other.ariaLabel} covers ${one.ariaLabel}`)).join();
                })()
                """))
        .isEmpty();
  }

  /** The size of the picture does not grow with the log. */
  @ParameterizedTest
  @ValueSource(ints = {360, 3840})
  void drawsOnlyTailOfLongLog(int width) throws InterruptedException {
    chromium.resize(width, 800);
    chromium.value(
        """
        (() => {
          const ids = Array.from({ length: %d }, (_, place) => place + 1);
          const last = %d;
          const entries = ids.map(place => [last - ids.length + place, 1, 'write']);
          const state = { running: true, role: 'follower', term: 1, vote: 0, leader: 1, entries };
          balsa.sources.openText([
            { kind: 'recording', schema: 1, members: ids.map(id => ({ id, address: `${id}` })) },
            ...ids.map(node => ({ kind: 'state', node, nanos: 0, commit: last, durable: last, last, ...state })),
          ].map(line => JSON.stringify(line)).join('\\n'));
          balsa.playback.goTo(balsa.playback.run.end);
        })()
        """
            .formatted(NODES, ENTRIES));
    assertThat(chromium.value("document.querySelector('#logs thead th:last-child').textContent"))
        .isEqualTo("" + ENTRIES);
    assertThat(Integer.parseInt(chromium.value("document.querySelectorAll('#logs td').length")))
        .isBetween(NODES, NODES * COLUMNS_MAX);
    assertThat(
            chromium.value(
                "document.documentElement.scrollWidth - document.documentElement.clientWidth"))
        .isEqualTo("0");
  }
}
