package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.BrowserTest;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that screen readers receive the same information that the picture shows. */
@BrowserTest
final class ScreenReaderTest {
  private static final int MOMENTS = 10;

  /** Node 5 becomes leader, writes and crashes; another node takes over, and node 5 restarts. */
  private static final String RUN =
      """
      balsa.visit('free-play');
      balsa.playback.open(23, 5, [
        { micros: 400000, what: 'propose', one: 5, text: '{"lunch":"soup"}' },
        { micros: 500000, what: 'kill', one: 5 },
        { micros: 900000, what: 'start', one: 5 },
      ], 1000000);
      balsa.playback.goTo(0);
      """;

  /**
   * An announcement and the condition that it implies.
   *
   * @param truth an expression over {@code members}; each {@code %s} is a number from the sentence
   */
  private record Claim(Pattern sentence, String truth) {}

  private static final List<Claim> CLAIMS =
      List.of(
          claim(
              "Node (\\d) becomes the leader of term (\\d)",
              "(({ role, term }) => role + term)(members[%s]) === 'leader%s'"),
          claim(
              "Entry (\\d) is committed",
              "Math.max(...members.slice(1).map(each => each.commit)) === %s"),
          claim("Node (\\d) has crashed", "!members[%s].running"),
          claim("Node (\\d) restarts", "members[%s].running"));

  private static Claim claim(String sentence, String truth) {
    return new Claim(Pattern.compile(sentence), truth);
  }

  private Chromium chromium;

  @BeforeEach
  void open() throws IOException, InterruptedException {
    chromium = OpenPage.reload();
    chromium.value("(() => {" + RUN + "})()");
  }

  @Test
  void announcementsMatchModel() throws InterruptedException {
    Set<String> heard = new TreeSet<>();
    for (int moment = 0; moment < MOMENTS || heard.size() < CLAIMS.size(); moment++) {
      assertThat(moment).as("steps; announced so far: %s", heard).isLessThan(3 * MOMENTS);
      chromium.value("balsa.playback.step(1)");
      String tree = chromium.call("Accessibility.getFullAXTree", "");
      assertThat(tree).contains(members());
      String spoken = chromium.value("document.getElementById('spoken').textContent");
      assertThat(tree).contains("\"value\":\"" + spoken);
      for (Claim claim : CLAIMS) {
        Matcher said = claim.sentence.matcher(spoken);
        if (said.find()) {
          heard.add(claim.truth);
          Object[] numbers =
              IntStream.rangeClosed(1, said.groupCount()).mapToObj(said::group).toArray();
          assertThat(
                  chromium.value(
                      "(({ members }) => "
                          + claim.truth.formatted(numbers)
                          + ")(balsa.playback.state)"))
              .as(spoken)
              .isEqualTo("true");
        }
      }
    }
  }

  @Test
  void logCellsHaveAccessibleText() throws InterruptedException {
    chromium.emulateMedia("prefers-reduced-motion: reduce");
    chromium.value("balsa.playback.goTo(490000)");
    assertThat(chromium.call("Accessibility.getFullAXTree", ""))
        .contains("\"value\":\"soup 1\"", "\"value\":\"5 leader\"");
  }

  /** Returns the expected accessible label of each member. */
  private String[] members() throws InterruptedException {
    return chromium
        .value(
            """
            balsa.playback.state.members.slice(1).map(({ id, running, role, term, commit, last }) =>
              `Node ${id}, ${running ? role : 'stopped'}, term ${term}, ${commit} of ${last} entries committed`
            ).join(';')
            """)
        .split(";", -1);
  }
}
