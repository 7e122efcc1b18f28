package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import dev.balsa.testing.BrowserTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Reads the story as a student does. With {@code -Dbalsa.screenshots=true} it also saves a
 * screenshot of every step in {@code target/screenshots}.
 */
@BrowserTest
final class StoryTest {
  private static final boolean SAVES_SCREENSHOTS = Boolean.getBoolean("balsa.screenshots");

  private Chromium chromium;

  @BeforeEach
  void open() throws IOException, InterruptedException {
    chromium = OpenPage.reload();
    chromium.emulateMedia("prefers-reduced-motion: reduce");
  }

  @AfterEach
  void useAMouse() throws InterruptedException {
    chromium.call("Emulation.setTouchEmulationEnabled", "\"enabled\":false");
  }

  @ParameterizedTest
  @CsvSource({"desktop, 1280, 600, false", "phone, 390, 664, true"})
  void everyStepIsSoundAndLooksTheSameInSequenceAsByItsLink(
      String device, int width, int height, boolean isPhone)
      throws IOException, InterruptedException {
    chromium.call("Emulation.setTouchEmulationEnabled", "\"enabled\":" + isPhone);
    chromium.call(
        "Emulation.setDeviceMetricsOverride",
        "\"width\":%d,\"height\":%d,\"deviceScaleFactor\":1,\"mobile\":%s"
            .formatted(width, height, isPhone));
    Map<String, String> views = readToTheEnd(device);
    assertThat(views)
        .hasSize(
            Integer.parseInt(
                chromium.value("balsa.chapters.flatMap(c => Object.keys(c.sentences)).length")));

    // Backward, so that no step inherits anything from the one before it.
    load("#one-server");
    for (String address : new ArrayList<>(views.keySet()).reversed()) {
      // Loading the page is slow, so that is done once per chapter and on one device.
      if (isPhone || address.contains("/")) {
        chromium.value("reader.follow('%s')".formatted(address));
      } else {
        load(address);
      }
      assertThat(chromium.value("reader.view()")).as(address).isEqualTo(views.get(address));
    }
  }

  /** Clicks through the story, checks each step, and returns what it showed by its address. */
  private Map<String, String> readToTheEnd(String device) throws IOException, InterruptedException {
    load("#one-server");
    chromium.value("balsa.playback.slower = 0.01");
    Map<String, String> views = new LinkedHashMap<>();
    List<String> violations = new ArrayList<>();
    String begin = "0";
    while (true) {
      chromium.value("reader.settled()");
      String address = chromium.value("location.hash");
      assertThat(views.put(address, chromium.value("reader.view()"))).as(address).isNull();
      if (SAVES_SCREENSHOTS) {
        saveScreenshot("%s-%03d-%s".formatted(device, views.size(), address.substring(1)));
      }
      // The moments within a step are drawn alike on both devices, so one check is enough.
      boolean rewinds = address.contains("/") && device.equals("desktop");
      String since = rewinds ? begin : "balsa.playback.now";
      String found = chromium.value("reader.violations(%s)".formatted(since));
      if (!found.isEmpty()) {
        violations.add(address + ": " + found);
      }
      begin = chromium.value("balsa.playback.now");
      String button = chromium.value("reader.nextButton(%d)".formatted(views.size()));
      if (button.isEmpty()) {
        assertThat(violations).isEmpty();
        return views;
      }
      click(button);
    }
  }

  @Test
  void firstScreenFollowsTheClusterAndLeadsToTheFirstChapter()
      throws IOException, InterruptedException {
    load("");
    chromium.value("balsa.playback.slower = 0.1");
    assertThat(chromium.value("document.getElementById('story').innerText"))
        .contains("Click the leader");
    assertThat(List.of(count(".node.leader"), count(".node.follower"))).containsExactly("1", "4");

    clickNode(".leader");
    awaitSentence("elected a new leader");
    assertThat(List.of(count(".node.leader"), count(".node.stopped"))).containsOnly("1");
    assertThat(chromium.value("document.getElementById('story').innerText"))
        .contains("click the old leader to restart it");
    chromium.value("balsa.playback.slower = 1000");
    clickNode(".stopped");
    awaitSentence("is behind");
    chromium.value("balsa.playback.slower = 0.1");
    awaitSentence("has caught up");
    clickNode(".follower");
    clickNode(".follower");
    chromium.value("document.querySelector('.node.leader').focus()");
    chromium.press("Enter");
    awaitSentence("Without a majority");
    clickNode(".stopped");
    awaitSentence("elected a new leader");

    click(chromium.value("reader.center('#story .go')"));
    assertThat(chromium.value("location.hash")).isEqualTo("#one-server");
    chromium.value("history.back()");
    awaitSentence("five servers act as one");
    assertThat(count(".node.stopped")).isEqualTo("0");
    chromium.press("ArrowRight");
    assertThat(chromium.value("location.hash")).isEqualTo("#one-server");
  }

  private String count(String selector) throws InterruptedException {
    return chromium.value("document.querySelectorAll('%s').length".formatted(selector));
  }

  private void clickNode(String role) throws InterruptedException {
    click(chromium.value("reader.center('.node%s .disc')".formatted(role)));
  }

  private void awaitSentence(String part) {
    Await.until(
        "the sentence says: " + part,
        () -> chromium.value("document.querySelector('#story h2').textContent").contains(part));
  }

  @Test
  void timelineAppearsWithTheChapterThatExplainsIt() throws InterruptedException {
    for (String address : List.of("", "one-server", "replication", "leader-crash", "free-play")) {
      chromium.value("balsa.visit('%s')".formatted(address));
      assertThat(chromium.value("document.getElementById('lanes').checkVisibility()"))
          .as("#" + address)
          .isEqualTo("" + List.of("leader-crash", "free-play").contains(address));
    }
  }

  @Test
  void everySentenceIsTrueOfItsRun() throws InterruptedException {
    assertThat(
            chromium.value(
                """
                balsa.chapters.flatMap(chapter => balsa.scriptOf(chapter, balsa.core).steps
                  .filter(step => !step.holds || !chapter.sentences[step.name])
                  .map(step => `${chapter.id}: ${step.name}`))
                """))
        .as("if a change to the core altered the runs, choose another SEED in scenario.js")
        .isEmpty();
  }

  @Test
  void everyTermIsDefinedOnce() throws InterruptedException {
    String terms =
        chromium.value(
            """
            balsa.chapters.flatMap(chapter => Object.values(chapter.sentences))
              .flatMap(sentence => `${sentence}`.match(/\\*[^*]+\\*/g) ?? []).map(term => term.slice(1, -1))
            """);
    assertThat(terms.split(",", -1))
        .doesNotHaveDuplicates()
        .contains("Raft", "leader", "followers", "candidate", "term", "election timeout", "quorum")
        .contains("RequestVote", "AppendEntries", "commit index", "state machine")
        .contains("log replication", "network partition");
  }

  @ParameterizedTest
  @CsvSource({"Three, Correct. Three of five", "All five, Not quite. Three of five"})
  void answerIsCheckedAndExplained(String response, String feedback)
      throws IOException, InterruptedException {
    load("#election/7");
    chromium.value(
        "[...document.querySelectorAll('.answers button')].find(b => b.textContent === '%s').click()"
            .formatted(response));
    assertThat(chromium.value("document.getElementById('step').textContent")).startsWith(feedback);
  }

  @Test
  void canGoBackByStepAndThroughBrowserHistory() throws IOException, InterruptedException {
    load("#restart/6");
    String view = chromium.value("reader.view()");
    chromium.press("ArrowRight");
    assertThat(chromium.value("location.hash")).isEqualTo("#partition");
    chromium.press("ArrowLeft");
    assertThat(chromium.value("reader.view()")).isEqualTo(view);
    chromium.press("c");
    assertThat(chromium.value("location.hash")).isEqualTo("#free-play");
    chromium.value("history.back()");
    Await.until("the step is shown again", () -> chromium.value("reader.view()").equals(view));
  }

  @Test
  void lastStepLeadsToExercises() throws IOException, InterruptedException {
    load("#summary/99");
    assertThat(chromium.value("[...document.querySelectorAll('.controls a')].map(a => a.hash)"))
        .isEqualTo("#quiz,#free-play,#break-raft");
  }

  @ParameterizedTest
  @CsvSource({"#quiz", "#free-play"})
  void exercisesRunRaftEvenAfterChapterWithoutIt(String address)
      throws IOException, InterruptedException {
    load("#one-server");
    chromium.value("reader.follow('%s')".formatted(address));
    assertThat(chromium.value("document.querySelectorAll('.node.leader').length")).isEqualTo("1");
  }

  private void load(String address) throws IOException, InterruptedException {
    chromium.open(BuiltPage.address() + address);
    chromium.define("reader.js");
  }

  /** Clicks at a position given as "x,y", so the click misses a button that is covered. */
  private void click(String position) throws InterruptedException {
    chromium.click(position, 1);
  }

  private void saveScreenshot(String name) throws IOException, InterruptedException {
    Path directory = Files.createDirectories(Path.of("target", "screenshots"));
    Path file = directory.resolve(name.replace('/', '-') + ".png");
    ImageIO.write(chromium.screenshot(), "png", file.toFile());
  }
}
