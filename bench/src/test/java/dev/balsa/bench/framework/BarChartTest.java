package dev.balsa.bench.framework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import picocli.CommandLine;

class BarChartTest {
  private final BarChart chart = new BarChart("A & B", "Warm, p99 < 1 s");

  private List<Element> elements(String tag) throws Exception {
    NodeList nodes =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(chart.svg())))
            .getElementsByTagName(tag);
    return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element) nodes.item(i)).toList();
  }

  private static int number(Element element, String attribute) {
    return Integer.parseInt(element.getAttribute(attribute));
  }

  @Test
  void eachPanelHasItsOwnScaleAndEachSeriesOneColor() throws Exception {
    chart.panel("Rate", "1/s").bar("1", "A", 1000).bar("1", "B", 500);
    chart.panel("Time", "ms").bar("1", "B", 2).bar("1", "A", 0).reference("limit", 4);
    // The background and the legend come first.
    List<Element> bars = elements("rect").subList(3, 7);
    int full = number(bars.getFirst(), "width");
    assertThat(full).isGreaterThan(400);
    assertThat(bars)
        .extracting(bar -> number(bar, "width"))
        .containsExactly(full, (full + 1) / 2, (full + 1) / 2, 0);
    assertThat(number(elements("line").getLast(), "x1"))
        .isEqualTo(number(bars.getFirst(), "x") + full);
    assertThat(bars.getFirst().getAttribute("fill"))
        .isEqualTo(bars.getLast().getAttribute("fill"))
        .isNotEqualTo(bars.get(1).getAttribute("fill"));
  }

  @Test
  void descriptionContainsEveryValue() throws Exception {
    chart
        .panel("Rate", "1/s")
        .bar("few", "A", 0.12345)
        .bar("many", "A", 123_456)
        .bar("few", "B", Double.NaN)
        .reference("limit", 1);
    assertThat(elements("title").getFirst().getTextContent()).isEqualTo("A & B");
    assertThat(elements("desc").getFirst().getTextContent().lines())
        .containsExactly(
            "Warm, p99 < 1 s",
            "Rate (1/s). few: A 0.123; B no result. many: A 123,000. Line at 1: limit.");
    assertThat(chart.svg()).doesNotContain("NaN");
  }

  @Test
  void rejectsWhatItCannotDraw() {
    BarChart.Panel panel = chart.panel("Rate", "1/s");
    assertThatIllegalArgumentException().isThrownBy(() -> panel.bar("1", "A", -1));
    IntStream.range(0, 6).forEach(i -> panel.bar("1", "series " + i, i));
    assertThatIllegalArgumentException().isThrownBy(() -> panel.bar("1", "seventh", 1));
  }

  @Test
  void optionCreatesDirectoriesAndFile(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("charts/rate.svg");
    CommandLine.populateCommand(new ChartOption(), "--chart=" + file).write(chart);
    assertThat(file).hasContent(chart.svg());
  }
}
