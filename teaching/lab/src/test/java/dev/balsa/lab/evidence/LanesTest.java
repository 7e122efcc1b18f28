package dev.balsa.lab.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.lab.transcript.Moment;
import dev.balsa.testing.Seeds;
import java.awt.geom.Rectangle2D;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class LanesTest {
  private static final Pattern TEXT =
      Pattern.compile("<text class=\"(?:value|ended|on )[^\"]*\" x=\"(.+?)\" y=\"(.+?)\">(.+?)<");

  @Test
  void labelsNeverOverlap() {
    Random random = new Random(Seeds.FIRST);
    for (int run = 0; run < 100; run++) {
      List<Moment> moments = new ArrayList<>();
      for (long nanos = 0; nanos < 1_000; nanos += random.nextInt(1 << random.nextInt(9))) {
        long node = 1 + random.nextInt(3);
        moments.add(
            switch (random.nextInt(4)) {
              case 0 -> new Moment.Elected(node, nanos, 1);
              case 1 -> new Moment.Exited(node, nanos, false);
              default ->
                  new Moment.Committed(node, nanos, 1, 1, "x".repeat(1 + random.nextInt(80)));
            });
      }
      String svg = new Lanes(new Layout(Path.of(""), 3, 8000), moments, 0, 1_000).svg("");
      List<Rectangle2D> boxes = new ArrayList<>();
      for (var label : TEXT.matcher(svg).results().toList()) {
        Rectangle2D box =
            new Rectangle2D.Double(
                Double.parseDouble(label.group(1)),
                Double.parseDouble(label.group(2)),
                6.6 * label.group(3).length(),
                12);
        assertThat(boxes).as(svg).noneMatch(box::intersects);
        assertThat(box.getMaxX()).isLessThanOrEqualTo(960);
        boxes.add(box);
      }
      assertThat(boxes).hasSizeGreaterThan(3);
    }
  }
}
