package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.BrowserTest;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the page makes of recordings, which strangers may have written. */
@BrowserTest
final class RecordedTest {
  private static final String HEAD =
      """
      {"kind":"recording","schema":1,"build":"test","files":true,"members":[\
      {"id":1,"address":"127.0.0.1:8000"},{"id":2,"address":"127.0.0.1:8001"},{"id":3,"address":"127.0.0.1:8002"}]}
      """;

  /** Node 1 leads, writes, and is killed; after 600 ms node 2 leads. */
  private static final String RUN =
      HEAD
          + """
          {"kind":"started","node":1,"nanos":5000000000,"entries":[]}
          {"kind":"started","node":2,"nanos":5000000000,"entries":[]}
          {"kind":"started","node":3,"nanos":5000000000,"entries":[]}
          {"kind":"role","node":1,"nanos":5200000000,"role":"leader","term":1}
          {"kind":"leader","node":2,"nanos":5201000000,"leader":1,"term":1}
          {"kind":"leader","node":3,"nanos":5201000000,"leader":1,"term":1}
          {"kind":"persist","node":1,"nanos":5300000000,"sequence":1,\
          "entries":[[1,1,""],[2,1,"{\\"lunch\\": \\"soup\\"}"]]}
          {"kind":"persist","node":2,"nanos":5301000000,"sequence":1,\
          "entries":[[1,1,""],[2,1,"{\\"lunch\\": \\"soup\\"}"]]}
          {"kind":"persisted","node":1,"nanos":5302000000,"sequence":1}
          {"kind":"persisted","node":2,"nanos":5303000000,"sequence":1}
          {"kind":"commit","node":1,"nanos":5304000000,"index":2}
          {"kind":"dropped","node":3,"nanos":5400000000,"since":5310000000,"count":12}
          {"kind":"stopped","node":1,"nanos":6000000000}
          {"kind":"role","node":2,"nanos":6600000000,"role":"leader","term":2}
          {"kind":"leader","node":3,"nanos":6601000000,"leader":2,"term":2}
          {"kind":"state","node":3,"nanos":7000000000,"running":true,"role":"follower","term":2,"vote":2,"leader":2,\
          "commit":40,"durable":40,"last":40}
          """;

  private static Chromium chromium;

  @BeforeEach
  void open() throws IOException, InterruptedException {
    chromium = OpenPage.anew();
  }

  private static void show(String recording) throws InterruptedException {
    chromium.value("balsa.sources.openText(`" + recording.replace("\\", "\\\\") + "`)");
  }

  private static String storyAt(int millis) throws InterruptedException {
    chromium.value("balsa.playback.goTo(" + millis + " * 1000)");
    return text("story");
  }

  private static String text(String id) throws InterruptedException {
    return chromium.value("document.getElementById('" + id + "').textContent");
  }

  @Test
  void aVerdictSaysHowTheClusterWasAtEachMoment() throws InterruptedException {
    show(RUN);
    assertThat(storyAt(250)).contains("All is well", "Node 1 leads term 1");
    assertThat(storyAt(1300))
        .contains("Nobody can write", "No leader for 300 ms", "node 1 stopped");
    assertThat(storyAt(1700)).contains("One more would be too many", "without node 1");
    assertThat(text("motto")).isEqualTo("What real processes did, from their own events.");
    assertThat(chromium.value("document.querySelector('[aria-pressed=true]').textContent"))
        .isEqualTo("Recorded");
  }

  @Test
  void oneClickGoesToATimeWithoutALeader() throws InterruptedException {
    show(RUN);
    assertThat(storyAt(1900))
        .contains("800 ms in all", "200 msfirst election", "600 msnode 1 stopped");
    chromium.value("document.querySelectorAll('.outages button')[1].click()");
    assertThat(chromium.value("balsa.playback.playing")).isEqualTo("true");
    assertThat(Double.parseDouble(chromium.value("balsa.playback.now"))).isBetween(9e5, 1.2e6);
  }

  @Test
  void aLeaderThatFellSilentWasGoneSinceItsLastWord() throws InterruptedException {
    show(
        RUN.replace(
                "{\"kind\":\"stopped\",\"node\":1,\"nanos\":6000000000}",
                """
                {"kind":"send","node":1,"nanos":5900000000,"message":"AppendEntries","from":1,"to":2,"term":1}\
                """)
            + "{\"kind\":\"stopped\",\"node\":1,\"nanos\":7000000000,\"why\":\"silent\"}\n");
    assertThat(storyAt(1900)).contains("900 ms in all", "700 msnode 1 fell silent");
  }

  @Test
  void whomFollowersFollowLeadsAlsoIfItsOwnLinesBeginLater() throws InterruptedException {
    show(
        HEAD
            + """
            {"kind":"state","node":2,"nanos":1,"running":true,"role":"follower","term":4,"vote":1,"leader":1,\
            "commit":2,"durable":2,"last":2}
            {"kind":"state","node":1,"nanos":60000000000,"running":true,"role":"leader","term":4,"vote":1,"leader":1,\
            "commit":2,"durable":2,"last":2}
            {"kind":"stopped","node":3,"nanos":60000000000}
            """);
    assertThat(storyAt(60_000)).contains("never yet");
  }

  @Test
  void logsAndFilesAreThoseThatTheLinesTellAndTheRestIsMarkedAsUnknown()
      throws InterruptedException {
    show(RUN);
    chromium.value("balsa.playback.goTo(900000)");
    assertThat(text("files"))
        .contains("127.0.0.1_8000.log", "{\"term\": 1, \"command\": {\"lunch\": \"soup\"}}");
    assertThat(chromium.value("document.querySelectorAll('#logs td.committed').length"))
        .isEqualTo("2");
    chromium.value("balsa.playback.goTo(2000000)");
    assertThat(chromium.value("document.querySelectorAll('#logs td.unknown').length"))
        .isEqualTo("40");
    assertThat(chromium.value("balsa.playback.lanes.gaps.length")).isEqualTo("1");
  }

  @ParameterizedTest
  @CsvSource({
    "live, ./balsa lab --page, ./balsa page --endpoints",
    "recorded, ./balsa lab --auto, Choose a recording"
  })
  void anEmptySourceSaysHowToFillIt(String source, String one, String other)
      throws InterruptedException {
    chromium.value("balsa.sources.choose('" + source + "')");
    assertThat(text("story")).contains("Nothing to show yet", one, other);
  }

  @Test
  void whatStrangersRecordedIsTextOnly() throws InterruptedException {
    String evil = "<img src=x onerror=document.title=666>";
    show(
        RUN.replace("127.0.0.1:8000", evil)
                .replace("soup", evil)
                .replace("\"kind\":\"stopped\"", "\"kind\":\"stopped\",\"why\":\"constructor\"")
            + "{\"kind\":\"explained\",\"node\":2,\"nanos\":7000000000,\"lines\":[\""
            + evil
            + "\"]}\n");
    for (int millis : new int[] {900, 1300, 2000}) {
      chromium.value("balsa.playback.goTo(" + millis + " * 1000)");
      assertThat(chromium.value("document.body.textContent")).contains(evil);
      assertThat(chromium.value("document.querySelectorAll('img').length")).isEqualTo("0");
    }
    assertThat(chromium.value("document.title")).doesNotContain("666");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                                                    | This file is empty
          {"kind":"role"}                                                       | is no recording
          {"kind":"recording","schema":2}                                       | schema “2”
          {"kind":"recording","schema":1,"members":[]}                          | does not name its nodes
          HEAD no                                                               | Line 2 of this recording is no JSON
          HEAD {"kind":"role","node":1,"term":1}                                | has no “role”
          HEAD {"kind":"role","node":1,"role":"__proto__","term":1}             | “role” is “__proto__”
          HEAD {"kind":"commit","node":1,"index":"<b>"}                         | “index” is “<b>”
          HEAD {"kind":"persist","node":1,"sequence":1,"entries":[[1]]}         | “entries” is
          """)
  void aRecordingThatCannotBeReadIsRefusedByName(String recording, String why)
      throws InterruptedException {
    show(recording.replace("HEAD ", HEAD));
    assertThat(text("notice")).contains(why);
  }

  @Test
  void aRecordingAboveTheLimitsIsRefusedByName() throws InterruptedException {
    String head = "`" + HEAD.strip() + "\\n`";
    chromium.value("balsa.sources.openText(" + head + " + ' '.repeat(1025))");
    assertThat(text("notice")).contains("Line 2 of this recording is longer than 1024 bytes");
    chromium.value("balsa.sources.openText(" + head + " + '\\n'.repeat(1000000))");
    assertThat(text("notice")).contains("more than 1,000,000 lines");
    chromium.value("balsa.sources.openText(' '.repeat(2 ** 26 + 1))");
    assertThat(text("notice")).contains("larger than 64 MiB");
  }
}
