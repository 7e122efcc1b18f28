package dev.balsa.lab.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests that event streams are merged in chronological order. */
class EventMergerTest {
  private static final long NOW = TimeUnit.HOURS.toNanos(1);
  private static final long NOW_MILLIS = 1_800_000_000_000L;
  private static final long MILLI = 1_000_000;
  private static final long LATER = NOW + EventMerger.HOLD_NANOS;

  private final EventMerger merger = new EventMerger(new NodeNumbers());

  @BeforeEach
  void begin() {
    for (long member = 1; member <= 3; member++) {
      merger.streamStarted(member);
    }
  }

  /**
   * Adds a line from a member whose monotonic clock is {@code aheadMillis} ahead of the local
   * clock.
   */
  private void take(long member, long atMillis, long aheadMillis, String rest) {
    String line =
        "{\"seq\":1,\"nanos\":%d,\"millis\":%d,\"node\":%d,%s}"
            .formatted(NOW + (atMillis + aheadMillis) * MILLI, NOW_MILLIS + atMillis, member, rest);
    merger.take(member, line, NOW, NOW_MILLIS);
  }

  private void take(long member, long atMillis, String rest) {
    take(member, atMillis, 0, rest);
  }

  private static String message(String kind, String more) {
    return """
    "kind":"%s","text":"%s AppendEntries 1->2 round=7",\
    "message":"AppendEntries","from":1,"to":2,"term":1%s\
    """
        .formatted(kind, kind, more);
  }

  private static List<String> kinds(List<String> lines) {
    return lines.stream()
        .map(line -> Recording.JSON.readTree(line).path("kind").asString())
        .toList();
  }

  @Test
  void ordersEventsByTimeNotByArrival() {
    take(1, -10, "\"kind\":\"role\",\"role\":\"leader\",\"term\":2");
    take(2, -20, "\"kind\":\"role\",\"role\":\"candidate\",\"term\":1");
    assertThat(merger.release(NOW)).as("delayed for members that report late").isEmpty();
    assertThat(merger.release(LATER))
        .extracting(line -> Recording.JSON.readTree(line).path("role").asString())
        .containsExactly("candidate", "leader");
  }

  @Test
  void lateEventDoesNotMoveTimeBackward() {
    take(1, 0, "\"kind\":\"commit\",\"index\":5");
    merger.release(LATER);
    take(2, -200, "\"kind\":\"commit\",\"index\":4");
    JsonNode late = Recording.JSON.readTree(merger.release(LATER).getFirst());
    assertThat(late.path("nanos").asLong()).isEqualTo(NOW);
  }

  @Test
  void historyIsDroppedInsteadOfShownInThePresent() {
    take(1, 0, "\"kind\":\"commit\",\"index\":5");
    merger.release(LATER);
    take(2, -9_000, "\"kind\":\"started\"");
    take(2, -8_000, "\"kind\":\"role\",\"role\":\"leader\",\"term\":2");
    take(2, 0, "\"kind\":\"commit\",\"index\":5");
    assertThat(kinds(merger.release(LATER))).containsExactly("started", "dropped", "commit");
  }

  @Test
  void memberWhoseEventsAreLateIsPolledUntilTheyCatchUp() {
    take(2, -9_000, "\"kind\":\"state\",\"term\":1");
    take(1, -9, "\"kind\":\"commit\",\"index\":5");
    merger.release(LATER);
    take(2, -8_000, "\"kind\":\"state\",\"term\":2");
    take(1, -8, message("send", ""));
    assertThat(merger.fallBackToPolls(2)).isTrue();
    assertThat(kinds(merger.release(LATER))).containsExactly("send");

    take(2, 0, "\"kind\":\"state\",\"term\":2");
    assertThat(merger.fallBackToPolls(2)).isFalse();
  }

  @Test
  void memberThatReturnsWithoutEventsIsPolledAndLosesNoMessages() {
    take(2, -9, "\"kind\":\"state\",\"term\":1");
    assertThat(merger.fallBackToPolls(2)).isFalse();
    merger.streamEnded(2);
    take(1, -8, message("send", ""));
    assertThat(kinds(merger.release(LATER))).containsExactly("state", "lost");

    assertThat(merger.fallBackToPolls(2)).isTrue();
    merger.streamEnded(2);
    take(1, 0, message("send", ""));
    assertThat(kinds(merger.release(LATER))).containsExactly("send");
  }

  @Test
  void messageHasArrivalTimeOrIsLost() {
    take(1, -9, message("send", ",\"entries\":[]"));
    take(2, -4, message("received", ""));
    take(1, -3, message("send", ",\"entries\":[]"));
    List<String> lines = merger.release(LATER);
    assertThat(kinds(lines)).containsExactly("send", "lost");
    assertThat(Recording.JSON.readTree(lines.getFirst()).path("arrives").asLong())
        .isEqualTo(NOW - 4 * MILLI);
    assertThat(Recording.JSON.readTree(lines.getLast()).path("why").asString()).isEqualTo("unseen");
  }

  @Test
  void matchesArrivalReportedBeforeSend() {
    take(1, -4, message("send", ""));
    take(2, -5, message("received", ""));
    assertThat(kinds(merger.release(LATER))).containsExactly("send");
  }

  @Test
  void omitsArrivalForUnobservedReceiver() {
    EventMerger alone = new EventMerger(new NodeNumbers());
    alone.streamStarted(1);
    String heard =
        message("received", "")
            .replace("round=7", "round=6")
            .replace("\"from\":1,\"to\":2", "\"from\":2,\"to\":1");
    for (String line : List.of(heard, message("send", ""))) {
      alone.take(
          1, "{\"nanos\":%d,\"millis\":%d,%s}".formatted(NOW, NOW_MILLIS, line), NOW, NOW_MILLIS);
    }
    assertThat(alone.release(LATER).getFirst()).contains("\"send\"").doesNotContain("arrives");
  }

  @Test
  void shiftsRemoteClockUntilNoMessageArrivesEarly() {
    take(1, -10, message("send", ""));
    // Its wall clock is 3 ms behind, so the message seems to arrive before it was sent.
    take(2, -13, 50_000, message("received", ""));
    JsonNode sent = Recording.JSON.readTree(merger.release(LATER).getFirst());
    assertThat(sent.path("arrives").asLong()).isEqualTo(sent.path("nanos").asLong());
    assertThat(merger.shiftNanos(1)).isZero();
    assertThat(merger.shiftNanos(2)).isEqualTo((3 - 50_000) * MILLI);
  }

  @Test
  void reportsDroppedLinesWithTheirInterval() {
    take(1, -90, "\"kind\":\"commit\",\"index\":1");
    merger.take(1, "{\"seq\":9,\"kind\":\"dropped\",\"count\":40}", NOW, NOW_MILLIS);
    take(1, -20, "\"kind\":\"commit\",\"index\":9");
    List<String> lines = merger.release(LATER);
    assertThat(kinds(lines)).containsExactly("commit", "dropped", "commit");
    JsonNode gap = Recording.JSON.readTree(lines.get(1));
    assertThat(gap.path("count").asLong()).isEqualTo(40);
    assertThat(gap.path("since").asLong()).isEqualTo(NOW - 90 * MILLI);
  }

  @Test
  void rateLimitDropsCommitsButKeepsElections() {
    for (int i = 0; i < EventMerger.LINES_PER_SECOND_MAX + 100; i++) {
      take(1, 0, "\"kind\":\"commit\",\"index\":1");
    }
    take(1, 0, "\"kind\":\"role\",\"role\":\"follower\",\"term\":2");
    List<String> lines = merger.release(LATER);
    assertThat(lines).hasSize(EventMerger.LINES_PER_SECOND_MAX + 2);
    assertThat(lines).anyMatch(line -> line.contains("\"dropped\"") && line.contains("100"));
    assertThat(lines.getLast()).contains("\"role\"");
  }

  @Test
  void unchangedStateIsReportedOncePerSecond() {
    for (int millis = -3_000; millis < 0; millis += 50) {
      take(1, millis, "\"kind\":\"state\",\"term\":1,\"deadline\":" + millis);
    }
    take(1, 0, "\"kind\":\"state\",\"term\":2,\"deadline\":0");
    List<String> lines = merger.release(LATER);
    assertThat(lines).hasSize(4);
    assertThat(lines.getLast()).contains("\"term\":2");
  }

  @Test
  void skipsDuplicatesAfterReconnect() {
    take(1, -5, "\"kind\":\"commit\",\"index\":1");
    merger.streamStarted(1);
    take(1, -5, "\"kind\":\"commit\",\"index\":1");
    take(1, -2, "\"kind\":\"commit\",\"index\":2");
    assertThat(merger.release(LATER)).hasSize(2);
  }

  @Test
  void splitsLargeWriteIntoLinesWithinLimit() {
    String entry = "[1,1,\"" + "\\u0001".repeat(64) + "\"]";
    take(
        1,
        0,
        "\"kind\":\"persist\",\"sequence\":3,\"entries\":["
            + String.join(",", java.util.Collections.nCopies(16, entry))
            + "]");
    List<String> lines = merger.release(LATER);
    assertThat(lines).allMatch(line -> line.length() <= Recording.LINE_BYTES_MAX);
    assertThat(
            lines.stream()
                .mapToInt(line -> Recording.JSON.readTree(line).path("entries").size())
                .sum())
        .isEqualTo(16);
  }

  @Test
  void ordersExternalEventsWithMemberEvents() {
    take(1, 10, "\"kind\":\"commit\",\"index\":1");
    merger.add("stopped", 1, Recording.JSON.createObjectNode().put("why", "killed"), NOW + 1);
    assertThat(kinds(merger.release(LATER + 1))).containsExactly("commit", "stopped");
  }

  @Test
  void forwardsLogOfPreviouslyUnobservedMember() {
    take(1, 0, "\"kind\":\"state\",\"last\":7,\"entries\":[[7,2,\"x\"]]");
    List<String> lines = merger.release(LATER);
    assertThat(kinds(lines)).containsExactly("log", "state");
    assertThat(lines.getFirst()).contains("[[7,2,\"x\"]]");
  }

  @Test
  void skipsEventsAlreadyRecorded() {
    merger.skipUntil(NOW - 5 * MILLI);
    take(1, -5, "\"kind\":\"commit\",\"index\":1");
    take(1, -2, "\"kind\":\"commit\",\"index\":2");
    assertThat(merger.release(LATER)).singleElement().asString().contains("\"index\":2");
  }

  @Test
  void randomMemberIdGetsFirstFreeNumber() {
    long random = 1L << 30;
    take(1, -2, "\"kind\":\"leader\",\"leader\":2");
    take(random, -1, "\"kind\":\"leader\",\"leader\":" + random);
    assertThat(merger.release(LATER).getLast()).contains("\"node\":3,\"leader\":3");
  }

  @Test
  void messageKeepsFieldsAndCountsOmittedEntries() {
    String entries = "[1,1,\"\"],".repeat(5) + "[1,1,\"\"]";
    take(1, 0, message("send", ",\"prevTerm\":7,\"omitted\":10,\"entries\":[" + entries + "]"));
    take(2, 0, message("received", ""));
    assertThat(merger.release(LATER).getFirst()).contains("\"prevTerm\":7", "\"omitted\":12");
  }
}
