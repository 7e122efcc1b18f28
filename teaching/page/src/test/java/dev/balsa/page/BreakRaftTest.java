package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.page.challenge.Challenge;
import dev.balsa.page.challenge.LinkReplay;
import dev.balsa.testing.BrowserTest;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Plays the challenges with the page's buttons. With {@code -Dbalsa.screenshots=true} it also saves
 * screenshots in {@code target/screenshots}.
 */
@BrowserTest
final class BreakRaftTest {
  private static final String STUDENT = "2021/CS.045";
  private static final Map<Challenge, String> PROPERTIES =
      Map.of(
          Challenge.ONE_VOTE, "Election Safety",
          Challenge.PERSISTED_VOTE, "Election Safety",
          Challenge.ELECTION_RESTRICTION, "Leader Completeness",
          Challenge.CONSISTENCY_CHECK, "State Machine Safety",
          Challenge.CURRENT_TERM_COMMIT, "Leader Completeness",
          Challenge.READ_CONFIRMATION, "Linearizability",
          Challenge.PRE_VOTE, "Leader stability");

  private Chromium chromium;

  @BeforeEach
  void enterStudentNumber() throws IOException, InterruptedException {
    chromium = OpenPage.reload();
    chromium.value("localStorage.clear()");
    chromium.open(BuiltPage.address() + "#break-raft");
    chromium.value("document.getElementById('student').focus()");
    chromium.call("Input.insertText", "\"text\":\"" + STUDENT + "\"");
  }

  @ParameterizedTest
  @CsvSource({"desktop, 1280, 800", "phone, 390, 664"})
  void graderAcceptsSolutionsToAllChallenges(String device, int width, int height)
      throws Exception {
    chromium.resize(width, height);
    for (Challenge challenge : Challenge.values()) {
      visit("break-raft/" + challenge.id());
      look(device, challenge, "1-task");
      for (String move : challenge.solution(STUDENT).split(",", -1)) {
        assertThat(text("#outcome")).as("%s before %s", challenge, move).isEmpty();
        play(move);
      }
      assertThat(text("#outcome")).startsWith(PROPERTIES.get(challenge) + " is violated.");
      look(device, challenge, "2-broken");
      click("#restore");
      click("#next-move");
      click("#all-moves");
      assertThat(text("#outcome")).startsWith("With the rule, the same moves do no harm.");
      look(device, challenge, "3-restored");
    }

    chromium.open(BuiltPage.address() + "#break-raft");
    String address = chromium.value("document.getElementById('save').href");
    String file = URLDecoder.decode(address.split(",", 2)[1], StandardCharsets.UTF_8);
    assertThat(grade(file))
        .containsExactlyElementsOf(
            Stream.of(Challenge.values()).map(each -> List.of(each.id(), "")).toList());

    chromium.value("localStorage.clear()");
    chromium.open(BuiltPage.address() + "#break-raft");
    assertThat(text("#save")).isEmpty();
    chromium.value(
        """
        new Promise(resolve => {
          new MutationObserver(resolve).observe(document.getElementById('story'), { childList: true });
          const chosen = new DataTransfer();
          chosen.items.add(new File([`%s`], 'challenges.txt'));
          Object.assign(document.getElementById('load'), { files: chosen.files }).dispatchEvent(new Event('change'));
        })\
        """
            .formatted(file));
    assertThat(text("#save")).contains("7 solved");
  }

  @Test
  void savedSolutionKeepsItsCoreVersion() throws Exception {
    String link =
        "#break-raft/pre-vote?student=%s&start=%d&core=00000000&moves=heal"
            .formatted(STUDENT, Challenge.PRE_VOTE.startId(STUDENT));
    chromium.value("localStorage.setItem('balsa.challenges', '%s')".formatted(link));
    chromium.open(BuiltPage.address() + "#break-raft");
    assertThat(chromium.value("decodeURIComponent(document.getElementById('save').href)"))
        .contains(link);
  }

  @Test
  void lastHintPlaysSolutionWithoutCredit() throws InterruptedException {
    visit("break-raft/read-confirmation");
    click("#hint");
    click("#hint");
    assertThat(text("#hint")).isEqualTo("Watch a solution");
    click("#hint");
    click("#all-moves");
    assertThat(text("#outcome")).startsWith("Linearizability is violated.");
    assertThat(text("#ring")).containsSubsequence("write ramen", "OK", "read lunch", "pizza");
    assertThat(chromium.value("localStorage.getItem('balsa.challenges')")).isEqualTo("null");
    click("#back-to-own");
    assertThat(chromium.value("document.getElementById('undo').disabled")).isEqualTo("true");
  }

  @Test
  void anotherStudentsLinkIsReplayedButNotCredited() throws InterruptedException {
    String link =
        "break-raft/one-vote?student=B2&start=%d&core=00000000&moves="
            .formatted(Challenge.ONE_VOTE.startId("B2"));
    visit(link + Challenge.ONE_VOTE.solution("B2"));
    assertThat(text("#story"))
        .contains("Election Safety is violated.", "They do not count for you.");
    assertThat(text("#save")).isEmpty();
    click("#undo");
    assertThat(text("#outcome")).isEmpty();

    visit(link + "step,crash-9");
    assertThat(text("#notice")).contains("move 2 is malformed");
    visit(link.replace("B2", STUDENT) + "step");
    assertThat(text("#notice")).contains("starting state does not belong");
  }

  @Test
  void controlsAreCurrentDuringAnAnimationAndMovesSurviveAReload() throws InterruptedException {
    visit("break-raft/one-vote");
    chromium.press("t");
    chromium.value(
        "['deliver-all', 'choose-2', 'power'].forEach(id => document.getElementById(id).click())");
    chromium.press("x");
    String moves = "timeout-1,run,crash-2,isolate-2";
    assertThat(chromium.value("location.hash")).endsWith("moves=" + moves);
    chromium.open(chromium.value("location.href"));
    visit("break-raft/pre-vote");
    visit("break-raft/one-vote");
    assertThat(chromium.value("balsa.challenges.attempt.moves")).isEqualTo(moves);
  }

  private void play(String move) throws InterruptedException {
    if (move.contains("-")) {
      click("#choose-" + move.split("-", -1)[1]);
    }
    click("[data-move=%s]".formatted(move));
  }

  /** Clicks an enabled control, and skips the animation that follows. */
  private void click(String selector) throws InterruptedException {
    chromium.value(
        "(document.querySelector('%s:enabled').click(), balsa.playback.showEnd())"
            .formatted(selector));
    assertThat(text("body")).doesNotContainPattern("\\b(undefined|NaN|null)\\b");
  }

  private void visit(String address) throws InterruptedException {
    chromium.value(
        "new Promise(resolve => { addEventListener('hashchange', resolve); location.hash = '%s'; })"
            .formatted(address));
  }

  private String text(String selector) throws InterruptedException {
    return chromium.value(
        "(one => one?.innerText ?? one?.textContent ?? '')(document.querySelector('%s'))"
            .formatted(selector));
  }

  private void look(String device, Challenge challenge, String moment)
      throws IOException, InterruptedException {
    assertThat(chromium.value("document.documentElement.scrollWidth <= innerWidth"))
        .isEqualTo("true");
    if (Boolean.getBoolean("balsa.screenshots")) {
      Path directory = Files.createDirectories(Path.of("target/screenshots"));
      String name = "challenge-%s-%s-%s.png".formatted(device, challenge.id(), moment);
      ImageIO.write(chromium.screenshot(), "png", directory.resolve(name).toFile());
    }
  }

  @SuppressWarnings("unchecked") // LinkReplay declares these type arguments.
  private static List<List<String>> grade(String file) throws Exception {
    URL jar = URI.create(BuiltPage.address()).resolve("challenges.jar").toURL();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {jar}, null)) {
      var replay =
          (BiFunction<String, String, List<String>>)
              loader.loadClass(LinkReplay.class.getName()).getConstructor().newInstance();
      return file.lines().map(link -> replay.apply(link, STUDENT)).toList();
    }
  }
}
