package dev.balsa.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the event lines and the parts of {@link World} that support them. */
final class EventLinesTest {
  private final QuietWorld quiet = new QuietWorld(1);
  private final EventLines lines = new EventLines(quiet.world);

  @Test
  void firstLinesReportInitialState() {
    String first = lines.write(quiet.world.seen());
    assertThat(first.lines())
        .hasSize(6)
        .first()
        .isEqualTo("{\"seq\":1,\"nanos\":0,\"kind\":\"started\",\"node\":1,\"entries\":[]}");
    assertThat(first)
        .contains(
            "\"kind\":\"state\",\"node\":3,\"running\":true,\"role\":\"follower\",\"term\":0,\"vote\":0");
  }

  @Test
  void stateIsReportedOnlyWhenItChanges() {
    lines.write(quiet.world.seen());
    assertThat(lines.write(List.of())).isEmpty();
    quiet.world.kill(2);
    assertThat(lines.write(quiet.world.seen()).lines())
        .hasSize(2)
        .last()
        .asString()
        .contains("\"node\":2,\"running\":false");
  }

  @Test
  void commandsAreEscaped() {
    long leader = quiet.leader();
    quiet.propose(leader, "\"<img>\\\n");
    StringBuilder all = new StringBuilder();
    quiet.until(() -> {
      all.append(lines.write(quiet.world.step()));
      return all.indexOf("\"kind\":\"persist\"") >= 0;
    });
    assertThat(all).contains(",1,\"\\\"<img>\\\\\\u000a\"]]}");
  }

  @Test
  void requestAndOutcomeHaveSameId() {
    long leader = quiet.leader();
    long id = quiet.world.read(leader);
    StringBuilder all = new StringBuilder();
    quiet.until(() -> {
      all.append(lines.write(quiet.world.step()));
      return all.indexOf("\"kind\":\"read-ready\"") >= 0;
    });
    String fields = "\",\"node\":" + leader + ",\"id\":" + id;
    assertThat(all).containsSubsequence("\"read" + fields, "\"read-ready" + fields);
  }

  @Test
  void linkDirectionsCanBeRestoredSeparately() {
    long leader = quiet.leader();
    long other = leader % 3 + 1;
    quiet.world.cut(leader, other);
    quiet.world.cut(other, leader);
    quiet.world.restore(leader, other);
    quiet.world.restore(other, leader);
    quiet.propose(leader, "hello");
    quiet.seen.clear();
    quiet.until(() -> QuietWorld.commands(quiet.world.committed()).contains("hello"));
    quiet.until(quiet.world::isSettled);
    assertThat(quiet.seen(WorldEvent.Lost.class)).isEmpty();
  }

  @Test
  void deadlineUsesWorldTime() {
    assertThat(quiet.world.members().get(0).deadlineNanos()).isPositive();
    quiet.world.kill(1);
    assertThat(quiet.world.members().get(0).deadlineNanos()).isEqualTo(-1);
  }

  @Test
  void cannotIdlePastScheduledAction() {
    quiet.until(() -> quiet.world.nextNanos() > quiet.world.nowNanos() + 1);
    long nextNanos = quiet.world.nextNanos();
    quiet.world.idleUntil(nextNanos - 1);
    assertThat(quiet.world.nowNanos()).isEqualTo(nextNanos - 1);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> quiet.world.idleUntil(nextNanos))
        .withMessageContaining("an action is due at " + nextNanos);
  }
}
