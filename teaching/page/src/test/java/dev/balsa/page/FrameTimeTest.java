package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.BrowserTest;
import java.io.IOException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the page's rendering time. It measures CPU time, which other processes barely affect. */
@BrowserTest
final class FrameTimeTest {
  private static final int FRAMES = 41;
  private static final double FRAME_MILLIS_MAX = 8;
  private static final double FIRST_PAINT_MILLIS_MAX = 1000;

  /** Nine nodes with 200 messages in flight and 10,000 entries; each frame adds entries. */
  private static final String BUSY =
      """
      (() => {
        const ids = [1, 2, 3, 4, 5, 6, 7, 8, 9];
        const lines = [{ kind: 'recording', schema: 1, members: ids.map(id => ({ id, address: `${id}` })) }];
        const known = { running: true, role: 'follower', term: 1, vote: 0, leader: 1, commit: 9900 };
        for (const node of ids) lines.push({ kind: 'state', node, nanos: 0, durable: 9900, last: 9900, ...known });
        for (let message = 0; message < 200; message++) {
          const from = ids[message % 9];
          const to = ids[(message + 1 + message % 8) % 9];
          const entries = [[9901, 1, '']];
          lines.push({ kind: 'send', message: 'AppendEntries', from, to, term: 1, entries, nanos: 0, arrives: 1e9 });
        }
        for (let index = 9901; index <= 10000; index++) {
          const entries = [[index, 1, '{"a":1}']];
          const persist = { kind: 'persist', nanos: (index - 9900) * 5e6, sequence: index, entries };
          for (const node of ids) lines.push({ node, ...persist });
        }
        balsa.sources.openText(lines.map(line => JSON.stringify(line)).join('\\n'));
      })()
      """;

  private static final Pattern SCRIPT =
      Pattern.compile("\"name\":\"ScriptDuration\",\"value\":([\\d.e-]+)");
  private static final Pattern TASK =
      Pattern.compile("\"name\":\"TaskDuration\",\"value\":([\\d.e-]+)");

  private Chromium chromium;

  @BeforeEach
  void open() throws IOException, InterruptedException {
    chromium = OpenPage.reload();
    chromium.call("Performance.enable", "\"timeDomain\":\"threadTicks\"");
  }

  @AfterEach
  void stopCounting() throws InterruptedException {
    chromium.call("Performance.disable", "");
  }

  @Test
  void frameWith200MessagesIsWithinBudget() throws InterruptedException {
    chromium.value(BUSY);
    chromium.value("balsa.playback.playing = true");
    double[] millis = new double[FRAMES];
    for (int frame = 0; frame < FRAMES; frame++) {
      double before = millis(SCRIPT);
      chromium.value(
          """
          new Promise(done => requestAnimationFrame(() => {
            balsa.playback.now = %d;
            balsa.playback.draws(false);
            done();
          }))
          """
              .formatted(200_000 + frame * 5000));
      millis[frame] = millis(SCRIPT) - before;
    }
    assertThat(chromium.value("document.querySelectorAll('#ring .message').length"))
        .isEqualTo("200");
    Arrays.sort(millis);
    assertThat(millis[FRAMES / 2]).isBetween(0.1, FRAME_MILLIS_MAX);
  }

  @Test
  void firstPaintIsWithinBudget() throws IOException, InterruptedException {
    double before = millis(TASK);
    chromium.open(BuiltPage.address());
    chromium.value(
        "new Promise(done => new PerformanceObserver(done).observe({ type: 'paint', buffered: true }))");
    assertThat(millis(TASK) - before).isLessThan(FIRST_PAINT_MILLIS_MAX);
  }

  private double millis(Pattern metric) throws InterruptedException {
    Matcher value = metric.matcher(chromium.call("Performance.getMetrics", ""));
    assertThat(value.find()).isTrue();
    return Double.parseDouble(value.group(1)) * 1000;
  }
}
