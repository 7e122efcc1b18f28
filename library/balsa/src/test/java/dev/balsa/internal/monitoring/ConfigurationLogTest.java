package dev.balsa.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Configuration.Address;
import dev.balsa.core.ConfigurationAt;
import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.Recovered;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.core.TermRun;
import dev.balsa.node.NodeEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfigurationLogTest {
  private static final Configuration INITIAL = of("12", "", "", "");

  private final List<String> lines = new ArrayList<>();
  private ConfigurationLog log = new ConfigurationLog(INITIAL, Recovered.NOTHING, lines::add);
  private long index;

  /** Each argument lists one-digit members. */
  private static Configuration of(String voters, String outgoing, String learners, String next) {
    List<Address> addresses =
        ids(voters + outgoing + learners + next).stream()
            .map(id -> new Address(id, "h:" + id))
            .toList();
    return new Configuration(ids(voters), ids(outgoing), ids(learners), ids(next), addresses);
  }

  private static List<Long> ids(String digits) {
    return digits.chars().distinct().sorted().mapToObj(each -> (long) each - '0').toList();
  }

  private void apply(Configuration... configurations) {
    for (Configuration each : configurations) {
      log.on(new NodeEvent.Applied(Entry.of(++index, 1, each), Bytes.EMPTY));
    }
  }

  @Test
  void logsEachChangeOnceWhateverItsPhases() {
    apply(INITIAL, of("12", "", "3", ""));
    apply(of("12", "", "", "123"), of("123", "12", "", ""), of("123", "", "", ""));
    apply(of("123", "", "", "124"), of("124", "123", "", ""), of("124", "", "", ""));
    apply(of("14", "124", "", ""), of("14", "", "", ""));
    apply(of("1", "14", "4", ""), of("1", "", "4", ""));
    List<Address> moved = List.of(new Address(1, "h:1"), new Address(4, "a:4,b:4"));
    apply(new Configuration(ids("1"), ids(""), ids("4"), ids(""), moved));
    assertThat(lines)
        .containsExactly(
            "member 3 was added at h:3 as a learner",
            "member 3 was promoted to voter",
            "member 4 was added at h:4 as a future voter",
            "member 4 was promoted to voter",
            "member 3 was replaced by member 4",
            "member 2 was removed",
            "member 4 was demoted to learner",
            "member 4 was moved from h:4 to a:4,b:4");
  }

  @Test
  void logsChangesThatArriveInSnapshot() {
    log.on(new NodeEvent.Restored(new SnapshotMeta(9, 1, of("13", "", "", ""))));
    assertThat(lines)
        .containsExactly("member 3 was added at h:3 as a voter", "member 2 was removed");
  }

  @Test
  void skipsReplayedChangeButNotOneThatOverwritesIt() {
    List<ConfigurationAt> stored =
        List.of(
            new ConfigurationAt(1, of("12", "", "3", "")),
            new ConfigurationAt(2, of("12", "", "34", "")));
    Recovered recovered =
        new Recovered(
            new HardState(1, HardState.NONE),
            null,
            new LogId(0, 0),
            List.of(new TermRun(1, 1)),
            2,
            stored,
            List.of());
    log = new ConfigurationLog(INITIAL, recovered, lines::add);
    apply(of("12", "", "3", ""), of("12", "", "35", ""));
    assertThat(lines).containsExactly("member 5 was added at h:5 as a learner");
  }
}
