package dev.balsa.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.page.challenge.Challenge;
import dev.balsa.testing.Await;
import dev.balsa.testing.BrowserTest;
import dev.balsa.testing.CampaignOnly;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Prerequisites;
import dev.balsa.testing.Seeds;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Makes links in Chromium, and opens them in Firefox through WebDriver BiDi. */
@BrowserTest
@CampaignOnly
@CampaignPart("browsers")
final class FirefoxTest {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Pattern LISTENING = Pattern.compile("BiDi listening on (ws://\\S+)\\s");
  private static final String PICTURE =
      "['clock', 'logs', 'outcome'].map(id => document.getElementById(id)?.textContent).join()";
  private static final BlockingQueue<String> RESPONSES = new LinkedBlockingQueue<>();

  @TempDir private static Path directory;
  private static Process firefox;
  private static HttpClient http;
  private static WebSocket socket;
  private static String tab;

  @BeforeAll
  static void startFirefox() throws IOException, InterruptedException {
    Path program = Prerequisites.program("firefox-esr", "firefox");
    Path log = directory.resolve("firefox.log");
    String profile = Files.createDirectory(directory.resolve("profile")).toString();
    firefox =
        new ProcessBuilder(
                program.toString(),
                "--headless",
                "--profile",
                profile,
                "--remote-debugging-port",
                "0")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Matcher address = LISTENING.matcher("");
    Await.until("Firefox listens", () -> address.reset(Files.readString(log, UTF_8)).find());
    http = HttpClient.newHttpClient();
    socket =
        http.newWebSocketBuilder()
            .buildAsync(
                URI.create(address.group(1) + "/session"), new Chromium.ResponseListener(RESPONSES))
            .join();
    call("session.new", Map.of("capabilities", Map.of()));
    tab = call("browsingContext.create", Map.of("type", "tab")).path("context").asString();
  }

  @AfterAll
  static void stopFirefox() {
    if (socket != null) {
      socket.abort();
      http.close();
    }
    if (firefox != null) {
      List<ProcessHandle> children = firefox.descendants().toList();
      firefox.destroyForcibly().onExit().join();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }

  @Test
  void drawnRunsOfFreePlayAreTheSame() throws IOException, InterruptedException {
    for (long seed : Seeds.take(10).toArray()) {
      Random random = new Random(seed);
      Chromium chromium = OpenPage.reload();
      chromium.value("balsa.visit('free-play')");
      chromium.value("document.getElementById('value').value = 'é, ;%&#🍜'");
      for (int action = 0; action < 20; action++) {
        chromium.press("" + random.nextInt(1, 8));
        chromium.press("" + "ccxxwwwlvsn".charAt(random.nextInt(11)));
        chromium.value(
            "(({ run }) => { run.advanceTo(run.end + %d); balsa.playback.showEnd(); })(balsa.playback)"
                .formatted(random.nextInt(400_000)));
      }
      openLinkOf(chromium);
      assertThat(value("document.querySelector('.proof').textContent")).contains("the same run");
    }
  }

  @Test
  void solutionsAreTheSame() throws IOException, InterruptedException {
    Chromium chromium = OpenPage.reload();
    chromium.define("student.js");
    chromium.value("localStorage.setItem('balsa.student', 'S%d')".formatted(Seeds.FIRST));
    for (Challenge challenge : Challenge.values()) {
      chromium.value("student.solve('%s')".formatted(challenge.id()));
      openLinkOf(chromium);
      assertThat(value(PICTURE)).contains("is violated");
    }
  }

  private static void openLinkOf(Chromium chromium) throws InterruptedException {
    chromium.value("document.getElementById('share').click()");
    String link = chromium.value("location.href");
    for (String url : List.of("about:blank", link)) {
      call("browsingContext.navigate", Map.of("context", tab, "url", url, "wait", "complete"));
    }
    assertThat(value(PICTURE)).as(link).isEqualTo(chromium.value(PICTURE));
  }

  private static String value(String expression) throws InterruptedException {
    Map<String, ?> parameters =
        Map.of("expression", expression, "target", Map.of("context", tab), "awaitPromise", true);
    JsonNode result = call("script.evaluate", parameters);
    assertThat(result.path("type").asString()).as("%s", result).isEqualTo("success");
    return result.path("result").path("value").asString();
  }

  /** The session subscribes to no events, so the next message is the response. */
  private static JsonNode call(String method, Map<String, ?> parameters)
      throws InterruptedException {
    socket
        .sendText(
            JSON.writeValueAsString(Map.of("id", 1, "method", method, "params", parameters)), true)
        .join();
    String response = RESPONSES.poll(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    assertThat(response).as(method).contains("\"type\":\"success\"");
    return JSON.readTree(response).path("result");
  }
}
