package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.BrowserTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the page shows recordings, which are untrusted input. */
@BrowserTest
final class RecordedTest {
  private static final String HEAD =
      """
      {"kind":"recording","schema":1,"build":"test","files":true,"members":[\
      {"id":1,"address":"127.0.0.1:8000"},{"id":2,"address":"127.0.0.1:8001"},{"id":3,"address":"127.0.0.1:8002"}]}
      """;

  /** Node 1 becomes leader, writes and is killed; node 2 takes over after 600 ms. */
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
    chromium = OpenPage.reload();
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
  void verdictDescribesClusterAtEachMoment() throws InterruptedException {
    show(RUN);
    assertThat(storyAt(250)).contains("All nodes are up", "Node 1 is the leader of term 1");
    assertThat(storyAt(1300)).contains("No leader", "unavailable for 300 ms", "node 1 stopped");
    assertThat(storyAt(1700))
        .contains("Node 1 is unavailable", "one more failure would leave no majority");
    assertThat(text("motto")).isEqualTo("A recording of a real cluster.");
    assertThat(chromium.value("document.querySelector('[aria-pressed=true]').textContent"))
        .isEqualTo("Recorded");
  }

  @Test
  void clickSeeksToOutage() throws InterruptedException {
    show(RUN);
    assertThat(storyAt(1900))
        .contains("800 ms in total", "200 msfirst election", "600 msnode 1 stopped");
    chromium.value("document.querySelectorAll('.outages button')[1].click()");
    assertThat(chromium.value("balsa.playback.playing")).isEqualTo("true");
    assertThat(Double.parseDouble(chromium.value("balsa.playback.now"))).isBetween(9e5, 1.2e6);
  }

  @Test
  void outageOfUnresponsiveLeaderStartsAtItsLastMessage() throws InterruptedException {
    show(
        RUN.replace(
                "{\"kind\":\"stopped\",\"node\":1,\"nanos\":6000000000}",
                """
                {"kind":"send","node":1,"nanos":5900000000,"message":"AppendEntries","from":1,"to":2,"term":1}\
                """)
            + "{\"kind\":\"stopped\",\"node\":1,\"nanos\":7000000000,\"why\":\"silent\"}\n");
    assertThat(storyAt(1900)).contains("900 ms in total", "700 msnode 1 stopped responding");
  }

  /** Each step is a poll, half a second after the previous one: member, role, term and leader. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1 leader 1 1, 2 follower 1 1, 2 pre-candidate 1 0, 1 leader 1 1 | none observed",
        "2 pre-candidate 1 0, 1 leader 1 1, 3 follower 1 1 | none observed",
        "1 leader 1 1, 2 leader 2 2, 1 leader 1 1, 2 leader 2 2 | up to 500 ms in total",
        "1 leader 1 1, 1 follower 1 0, 3 follower 1 1, 3 follower 2 2 | up to 1.5 s in total",
        "1 leader 1 1, 3 follower 1 1, 2 leader 2 2 | up to 1.0 snode 1 was replaced"
      })
  void pollsShowOnlyBoundsOfRealOutages(String polls, String outages) throws InterruptedException {
    StringBuilder recording = new StringBuilder(HEAD);
    long nanos = 0;
    for (String poll : polls.split(", ", -1)) {
      nanos += 500_000_000;
      recording.append(
          """
          {"kind":"state","polled":true,"nanos":%d,"running":true,"commit":1,"durable":1,"last":1,\
          """
              .formatted(nanos));
      recording.append(
          "\"node\":%s,\"role\":\"%s\",\"term\":%s,\"leader\":%s}\n"
              .formatted((Object[]) poll.split(" ", -1)));
    }
    show(recording.toString());
    assertThat(storyAt(9000)).contains(outages);
  }

  @Test
  void leaderThatOnlyThePageCannotReachIsNotCalledAbsent() throws InterruptedException {
    show(RUN + "{\"kind\":\"stopped\",\"node\":2,\"nanos\":7100000000,\"why\":\"silent\"}\n");
    assertThat(storyAt(2100)).contains("cannot reach node 2, but node 3 still follows it");
  }

  @Test
  void lastLineMayBeCutAnywhere() throws InterruptedException {
    String last = "{\"kind\":\"stopped\",\"node\":3,\"nanos\":7100000000}";
    for (int length = 1; length < last.length(); length++) {
      assertThat(
              chromium.value(
                  "balsa.sources.load(`"
                      + RUN.replace("\\", "\\\\")
                      + last.substring(0, length)
                      + "`)"))
          .isEmpty();
    }
    show(RUN + last.substring(0, 9) + "\n" + last);
    assertThat(text("notice")).contains("is not a JSON object");
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0, Node 2 is the leader",
    "0, 9, not a complete gzip file",
    "67108864, 0, larger than 64 MiB"
  })
  void opensCompressedFile(int padding, int cut, String shown) throws InterruptedException {
    chromium.value(
        """
        new Response(new Blob([`%s`, new Uint8Array(%d)]).stream().pipeThrough(new CompressionStream('gzip'))).blob()
          .then(whole => balsa.sources.openFile(new File([whole.slice(0, whole.size - %d)], 'run.ndjson.gz')))\
        """
            .formatted(RUN.replace("\\", "\\\\"), padding, cut));
    assertThat(storyAt(1900) + text("notice")).contains(shown);
  }

  @Test
  void infersLeaderFromFollowers() throws InterruptedException {
    show(
        HEAD
            + """
            {"kind":"state","node":2,"nanos":1,"running":true,"role":"follower","term":4,"vote":1,"leader":1,\
            "commit":2,"durable":2,"last":2}
            {"kind":"state","node":1,"nanos":60000000000,"running":true,"role":"leader","term":4,"vote":1,"leader":1,\
            "commit":2,"durable":2,"last":2}
            {"kind":"stopped","node":3,"nanos":60000000000}
            """);
    assertThat(storyAt(60_000)).contains("none observed");
  }

  private static String rows() throws InterruptedException {
    return chromium.value(
        """
        [...document.querySelectorAll('#logs tr')]
          .map(row => [...row.cells].map(cell => cell.textContent.trim()).join('|')).join('\\n')
        """);
  }

  @Test
  void unobservedStateIsShownAsUnknown() throws InterruptedException {
    show(RUN);
    storyAt(2000);
    assertThat(text("files")).contains("not observed").doesNotContain("$ cat", "empty", "{}");
    assertThat(rows()).contains("node|1|2|3–40", "3|?|?|?");
    assertThat(chromium.value("balsa.playback.lanes.gaps.length")).isEqualTo("1");

    storyAt(250);
    assertThat(rows())
        .as("a follower whose writes were not reported")
        .contains("3|log not observed");

    show(HEAD + state(2, "follower", 0));
    assertThat(storyAt(0)).contains("Nodes 1 and 3 are not observed").doesNotContain("stopped");
    assertThat(rows()).contains("1|log not observed");
  }

  private static String state(int node, String role, int last) {
    return """
    {"kind":"state","node":%d,"nanos":0,"running":true,"role":"%s","term":1,"leader":1,\
    "commit":%3$d,"durable":%3$d,"last":%3$d}
    """
        .formatted(node, role, last);
  }

  @Test
  void fileWithMissedBeginningIsUnknown() throws InterruptedException {
    show(
        HEAD
            + """
            {"kind":"file","node":1,"nanos":0,"name":"a","keep":5,"text":"rest"}
            {"kind":"file","node":1,"nanos":0,"name":"b","error":"missing"}
            {"kind":"file","node":1,"nanos":0,"name":"c","keep":0,"text":"end","tailBytes":3}
            """);
    assertThat(text("files"))
        .startsWith("$ cat a(content not observed)$ cat b(no such file)$ tail -c 3 cendStatus");
  }

  @Test
  void simulatedNodeShowsNoFiles() throws InterruptedException {
    assertThat(text("files")).contains("currentTerm").doesNotContain("$");
  }

  @Test
  void internalEntriesShareOneColumn() throws InterruptedException {
    String ticks =
        IntStream.rangeClosed(2, 100)
            .mapToObj(index -> ",[" + index + ",1,\"(lease tick)\"]")
            .collect(Collectors.joining());
    show(
        HEAD
            + """
            {"kind":"log","node":1,"nanos":0,"entries":[[1,1,"{\\"k\\": {\\"a\\": 1}}"]%s]}
            """
                .formatted(ticks)
            + state(1, "leader", 100)
            + """
            {"kind":"proposed","node":1,"nanos":0,"index":100}
            {"kind":"persist","node":1,"nanos":0,"sequence":1,"entries":[[100,1,"(lease tick)"]]}
            """);
    assertThat(chromium.value("balsa.playback.lanes.marks.length")).isEqualTo("0");
    assertThat(rows()).contains("node|1|2–100", "|{\"a\":1} 1|···");
  }

  /** Each write keeps its column, and whatever lies between two writes takes one, in any terms. */
  @Test
  void foldsEverythingButWrites() throws InterruptedException {
    for (int seed = 0; seed < 10; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<String> entries = new ArrayList<>();
      List<String> cells = new ArrayList<>();
      int term = 1;
      for (int index = 1; index <= 30; index++) {
        term += random.nextInt(2);
        String text = List.of("", "(session)", "(lease tick)", "w" + index).get(random.nextInt(4));
        entries.add("[%d,%d,\"%s\"]".formatted(index, term, text));
        if (text.startsWith("w")) {
          cells.add(text + " " + term);
        } else if (cells.isEmpty() || !cells.getLast().equals("···")) {
          cells.add("···");
        }
      }
      show(HEAD + log(1, String.join(",", entries)) + state(1, "leader", 30));
      assertThat(rows().lines())
          .as("seed %s", seed)
          .contains("1 leader|" + String.join("|", cells));
    }
  }

  @Test
  void conflictingInternalEntriesAreNotFolded() throws InterruptedException {
    show(
        HEAD
            + log(1, "[1,1,\"\"],[2,3,\"\"]")
            + state(1, "leader", 2)
            + log(2, "[1,1,\"\"],[2,2,\"(session)\"]")
            + state(2, "follower", 2));
    assertThat(rows()).contains("1 leader|···|no-op 3", "2|···|internal 2");
  }

  private static String log(int node, String entries) {
    return "{\"kind\":\"log\",\"node\":%d,\"nanos\":0,\"entries\":[%s]}\n".formatted(node, entries);
  }

  @Test
  void olderStatusDoesNotCountAsLag() throws InterruptedException {
    String later = "\"nanos\":3000000000";
    show(
        HEAD
            + state(1, "leader", 100)
            + state(2, "follower", 100)
            + state(3, "follower", 50)
            + state(1, "leader", 130).replace("\"nanos\":0", later));
    assertThat(storyAt(3000)).contains("Node 3 is behind").doesNotContain("30 entries behind");
  }

  @Test
  void partitionedClusterIsNotExpectedToElectLeader() throws InterruptedException {
    show(
        HEAD
            + state(1, "pre-candidate", 0)
            + state(2, "pre-candidate", 0)
            + """
            {"kind":"stopped","node":3,"nanos":0}
            {"kind":"cut","nanos":0,"from":1,"to":2}
            """);
    assertThat(storyAt(0)).contains("the network partition leaves no majority connected");
  }

  @Test
  void continuedRecordingSkipsPauseEvenAfterReboot() throws InterruptedException {
    show(
        RUN
            + """
            {"kind":"continued","nanos":7}
            {"kind":"stopped","node":1,"nanos":7,"why":"killed"}
            {"kind":"stopped","node":2,"nanos":500000007,"why":"killed"}
            """);
    assertThat(chromium.value("balsa.playback.run.end")).isEqualTo("3500000");
    storyAt(3100);
    assertThat(text("sentence")).contains("continues here");
  }

  @Test
  void operatorViewShowsNamesLearnersAndMembershipChanges() throws InterruptedException {
    String a = "{\"id\":1,\"name\":\"infra1\",\"address\":\"a:1\"}";
    String b = "{\"id\":2,\"name\":\"infra2\",\"address\":\"b:1\",\"learner\":%s}";
    String change = "{\"kind\":\"members\",\"nanos\":%d000000,\"members\":[%s]}\n";
    show(
        "{\"kind\":\"recording\",\"schema\":1,\"members\":[%s]}\n".formatted(a)
            + state(1, "leader", 0)
            + change.formatted(1, a + "," + b.formatted(true))
            + state(2, "follower", 0)
            + change.formatted(2, a + "," + b.formatted(false))
            + change.formatted(3, a));
    assertThat(storyAt(1)).contains("infra1 is the leader", "1 voting member and 1 learner");
    assertThat(text("ring")).contains("infra2");
    assertThat(chromium.value("document.querySelector('main').innerText"))
        .doesNotContainIgnoringCase("node")
        .doesNotContain("$ cat", "undefined");
    assertThat(storyAt(2)).contains("has 2 voting members.");
    assertThat(storyAt(3)).doesNotContain("infra2");
    assertThat(text("sentence")).isEqualTo("Member infra2 was removed from the cluster.");
  }

  @ParameterizedTest
  @CsvSource({
    "live, ./balsa lab --page, ./balsa page --endpoints",
    "recorded, ./balsa lab --auto, Choose a recording"
  })
  void emptySourceShowsInstructions(String source, String one, String other)
      throws InterruptedException {
    chromium.value("balsa.sources.choose('" + source + "')");
    assertThat(text("story")).contains("Nothing to show yet", one, other);
  }

  @Test
  void untrustedRecordingIsRenderedAsText() throws InterruptedException {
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
          {"kind":"role"}                                                       | is not a recording
          {"kind":"recording","schema":2}                                       | schema “2”
          {"kind":"recording","schema":1,"members":[]}                          | does not list 1 to 9 nodes
          HEAD no                                                               | Line 2 of this recording is not a JSON
          HEAD {"kind":"role","node":1,"term":1}                                | has no “role”
          HEAD {"kind":"role","node":1,"role":"__proto__","term":1}             | “role” is “__proto__”
          HEAD {"kind":"commit","node":1,"index":"<b>"}                         | “index” is “<b>”
          HEAD {"kind":"persist","node":1,"sequence":1,"entries":[[1]]}         | “entries” is
          """)
  void rejectsMalformedRecordingWithReason(String recording, String reason)
      throws InterruptedException {
    show(recording.replace("HEAD ", HEAD));
    assertThat(text("notice")).contains(reason);
  }

  @Test
  void rejectsOversizedRecordingWithReason() throws InterruptedException {
    String head = "`" + HEAD.strip() + "\\n`";
    chromium.value("balsa.sources.openText(" + head + " + ' '.repeat(4097))");
    assertThat(text("notice")).contains("Line 2 of this recording is longer than 4096 bytes");
    chromium.value("balsa.sources.openText(" + head + " + '\\n'.repeat(1000000))");
    assertThat(text("notice")).contains("more than 1,000,000 lines");
    chromium.value("balsa.sources.openText(' '.repeat(2 ** 26 + 1))");
    assertThat(text("notice")).contains("larger than 64 MiB");
  }
}
