package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.page.challenge.Challenge;
import dev.balsa.testing.Await;
import dev.balsa.testing.BrowserTest;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Draws clicks, keys, reloads, Back and Forward in two tabs of one browser. */
@BrowserTest
@CampaignPart("browsers")
final class TwoTabsTest {
  private static final List<String> CONTROLS =
      List.of(
          ".parts button",
          ".parts button",
          "#sources button",
          "#sources button:first-child, #share",
          "#story button:not(#new-attempt), #story a:not([download], [target])",
          ".answers button, #story .go:not(label)",
          ".answers button, #story .go:not(label)",
          "#node button, #moves button, footer button",
          "#node button, #moves button, #ring .disc");

  private static final List<String> KEYS =
      List.of(" ", "ArrowLeft", "ArrowRight", "1", "2", "3", "c", "x", "w", "t", "d", "n", "v");

  private final Set<String> solved = new TreeSet<>();

  /** For each tab, the actions of its runs of free play, by address. */
  private final Map<Chromium, Map<String, String>> runs = new HashMap<>();

  private Random random;

  static LongStream seeds() {
    return Seeds.take(Effort.choose(1, 1, 8));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void addressMatchesTheViewAndNoWorkIsLost(long seed, @TempDir Path profile) throws Exception {
    random = new Random(seed);
    try (Chromium first = new Chromium(Chromium.program(), profile);
        Chromium second = new Chromium(first)) {
      List<Chromium> tabs = List.of(first, second);
      for (Chromium tab : tabs) {
        tab.resize(1280, 800);
        tab.emulateMedia("prefers-reduced-motion: reduce");
        tab.open(BuiltPage.address() + "#replication");
        prepare(tab);
        runs.put(tab, new HashMap<>());
      }
      for (int turn = 0; turn < Effort.choose(6, 6, 30); turn++) {
        Chromium tab = tabs.get(turn % 2);
        switchTo(tab, tabs.get(1 - turn % 2));
        for (int action = 0; action < 12; action++) {
          actAndCheck(tab);
        }
      }
      switchTo(first, second);
      assertWorkIsKept(first);
      switchTo(second, first);
      assertWorkIsKept(second);
    }
  }

  private void prepare(Chromium tab) throws IOException, InterruptedException {
    tab.define("student.js");
    tab.value(
        "(seed => Math.random = () => (seed = seed * 48271 %% 2147483647) / 2147483647)(%d)"
            .formatted(random.nextInt(1, Integer.MAX_VALUE)));
  }

  /** A browser passes changes of the storage to its other tabs asynchronously. */
  private static void switchTo(Chromium tab, Chromium from) throws InterruptedException {
    tab.call("Page.bringToFront", "");
    Await.until(
        "both tabs have the same storage",
        () -> tab.value("student.storage()").equals(from.value("student.storage()")));
    tab.value("new Promise(requestAnimationFrame)");
  }

  private void actAndCheck(Chromium tab) throws IOException, InterruptedException {
    String answers = tab.value("student.answers()");
    String run = tab.value("student.run()");
    switch (random.nextInt(20)) {
      case 0, 1 -> {
        String view = tab.value("student.view()");
        tab.reload();
        prepare(tab);
        assertThat(tab.value("student.view()")).as("the view after a reload").isEqualTo(view);
      }
      case 2, 3 -> traverse(tab, -1);
      case 4 -> traverse(tab, 1);
      case 5 -> {
        String id = Challenge.values()[random.nextInt(Challenge.values().length)].id();
        tab.value("student.solve('%s')".formatted(id));
        solved.add(id);
      }
      case 6, 7, 8, 9 -> tab.press(KEYS.get(random.nextInt(KEYS.size())));
      default -> {
        String selector = CONTROLS.get(random.nextInt(CONTROLS.size()));
        String point =
            tab.value("student.point('%s', %d)".formatted(selector, random.nextInt(840)));
        if (!point.isEmpty()) {
          tab.click(point, 1);
        }
      }
    }
    Await.until(
        "the page has followed its address",
        () -> tab.value("balsa.router.address === location.hash.slice(1)").equals("true"));
    assertThat(tab.value("student.faults()")).isEmpty();
    // Only a complete attempt can be replaced.
    if (answers.chars().filter(letter -> letter == ';').count() < 10) {
      assertThat(tab.value("student.answers()")).startsWith(answers);
    }
    noteRun(tab, run.split(" ", 2)[0]);
  }

  /** A run changes only while it is shown. */
  private void noteRun(Chromium tab, String addressBefore) throws InterruptedException {
    String[] run = tab.value("student.run()").split(" ", 2);
    if (run.length == 2) {
      String known = runs.get(tab).put(run[0], run[1]);
      if (known != null && !run[0].equals(addressBefore)) {
        assertThat(run[1]).as("the return to %s", run[0]).isEqualTo(known);
      }
    }
  }

  private static void traverse(Chromium tab, int way) throws InterruptedException {
    JsonNode history =
        new JsonMapper().readTree(tab.call("Page.getNavigationHistory", "")).path("result");
    JsonNode entry = history.path("entries").path(history.path("currentIndex").asInt() + way);
    if (entry.path("url").asString("").startsWith("file:")) {
      tab.value(
          "new Promise(done => { addEventListener('popstate', done); history.go(%d); })"
              .formatted(way));
    }
  }

  private void assertWorkIsKept(Chromium tab) throws IOException, InterruptedException {
    tab.reload();
    prepare(tab);
    for (String address : Set.copyOf(runs.get(tab).keySet())) {
      tab.value("balsa.visit('%s')".formatted(address));
      noteRun(tab, "");
    }
    tab.value("balsa.visit('break-raft')");
    String done =
        tab.value(
            "[...document.querySelectorAll('.goals .done a')].map(a => a.hash.split('/')[1])");
    assertThat(done.split(",", -1)).containsAll(solved);
  }
}
