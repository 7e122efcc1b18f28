package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.BrowserTest;
import java.awt.image.BufferedImage;
import java.awt.image.IndexColorModel;
import java.io.File;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.imageio.ImageIO;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes the screenshots for the README. Copy them to {@code docs} to use them. */
@BrowserTest
final class PictureTest {
  private static final int BYTES_MAX = 150_000;
  private static final int COLORS = 256;

  /** A network partition with two leaders in different terms. */
  private static final String MOMENT =
      """
      (async () => {
        balsa.story.open('partition/9');
        /* New elements are highlighted briefly. */
        await Promise.all(document.getAnimations().map(each => each.finished));
      })()
      """;

  @ParameterizedTest
  @ValueSource(strings = {"light", "dark"})
  void readmeScreenshotIsWithinSizeLimit(String scheme) throws IOException, InterruptedException {
    Chromium chromium = OpenPage.reload();
    chromium.call(
        "Emulation.setDeviceMetricsOverride",
        "\"width\":1280,\"height\":800,\"deviceScaleFactor\":1.5,\"mobile\":false");
    // Otherwise the picture may be taken while the ring moves aside for the logs.
    chromium.emulateMedia("prefers-color-scheme: " + scheme, "prefers-reduced-motion: reduce");
    chromium.value(MOMENT);
    File file = new File("target", scheme.equals("dark") ? "page-dark.png" : "page.png");
    file.getParentFile().mkdirs();
    assertThat(ImageIO.write(withFewColors(chromium.screenshot()), "png", file)).isTrue();
    assertThat(file.length()).isLessThan(BYTES_MAX);
  }

  /** Reduces an image to its most frequent colors, which makes it a third of the size. */
  private static BufferedImage withFewColors(BufferedImage picture) {
    Map<Integer, Integer> counts = new HashMap<>();
    for (int rgb :
        picture.getRGB(
            0, 0, picture.getWidth(), picture.getHeight(), null, 0, picture.getWidth())) {
      counts.merge(rgb, 1, Integer::sum);
    }
    List<Integer> most =
        counts.entrySet().stream()
            .sorted(Map.Entry.<Integer, Integer>comparingByValue().reversed())
            .limit(COLORS)
            .map(Map.Entry::getKey)
            .toList();
    int[] palette = most.stream().mapToInt(Integer::intValue).toArray();
    IndexColorModel colors = new IndexColorModel(8, palette.length, palette, 0, false, -1, 0);
    BufferedImage indexed =
        new BufferedImage(
            picture.getWidth(), picture.getHeight(), BufferedImage.TYPE_BYTE_INDEXED, colors);
    Map<Integer, Integer> places = new HashMap<>();
    for (int x = 0; x < picture.getWidth(); x++) {
      for (int y = 0; y < picture.getHeight(); y++) {
        int place = places.computeIfAbsent(picture.getRGB(x, y), rgb -> nearest(palette, rgb));
        indexed.getRaster().setSample(x, y, 0, place);
      }
    }
    return indexed;
  }

  private static int nearest(int[] palette, int rgb) {
    int nearest = 0;
    for (int place = 1; place < palette.length; place++) {
      nearest = distance(palette[place], rgb) < distance(palette[nearest], rgb) ? place : nearest;
    }
    return nearest;
  }

  private static int distance(int one, int other) {
    int sum = 0;
    for (int shift = 0; shift < 24; shift += 8) {
      int away = (one >> shift & 255) - (other >> shift & 255);
      sum += away * away;
    }
    return sum;
  }
}
