package dev.balsa.lab.guide;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.check.NodeFiles;
import dev.balsa.lab.check.NodeView;
import dev.balsa.lab.screen.ClusterScreen;
import dev.balsa.lab.screen.NodeDisplay;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class GuideTest {
  private static final String STATE = "{\"VARIABLE\": \"HashCode\"}";
  private static final NodeDisplay NODE =
      new NodeDisplay(
          1,
          "127.0.0.1:8000",
          "running, pid 4711",
          new NodeView(1, "follower", 12, 2, 5, 5, 5, 40),
          new NodeFiles(1, "", "", STATE, ""));

  static Stream<Guide.Step> steps() {
    return Stream.of(
        Guide.WELCOME,
        Guide.ALONE,
        Guide.ELECTED,
        Guide.REPLICATED,
        Guide.LOST,
        Guide.RETURNED,
        Guide.FREE);
  }

  @ParameterizedTest
  @MethodSource("steps")
  void smallestTerminalShowsPromptAndAllValues(Guide.Step step) {
    Guide.Leaders leaders = new Guide.Leaders(2, 12, 1);
    String prompt = leaders.fill(step.prompt());
    List<String> screen = draw(List.of(leaders.fill(step.explanation()), prompt), false);
    assertThat(screen).anyMatch(line -> line.startsWith(prompt));
    assertThat(screen).filteredOn(line -> line.startsWith(STATE)).hasSize(3);
    assertThat(String.join("", screen) + leaders.fill(step.during())).doesNotContain("$");
  }

  @Test
  void fileLegendIsNotTruncated() {
    assertThat(draw(List.of(Guide.FILES), true)).anyMatch(line -> line.startsWith(Guide.FILES));
  }

  private static List<String> draw(List<String> text, boolean showFiles) {
    return new ClusterScreen("", text, List.of(NODE, NODE, NODE), 0, showFiles, "")
        .draw(ClusterScreen.COLUMNS_MIN, ClusterScreen.ROWS_MIN);
  }
}
