package dev.balsa.lab.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests each check with passing and failing input. */
class ChecksTest {
  private static final String FIRST = "{\"term\": 1, \"command\": {\"VARIABLE\": \"a\"}}\n";
  private static final String SECOND = "{\"term\": 2, \"command\": {\"VARIABLE\": \"b\"}}\n";
  private static final String NAMED = "Leader is now: 127.0.0.1:8000\n";

  private static NodeFiles files(long node, String log, long term, String state, String console) {
    String storage = "{\"term\": " + term + ", \"voted_for\": null}\n";
    return new NodeFiles(node, log, storage, state, console);
  }

  private static NodeFiles good(long node) {
    return files(node, FIRST, 1, "{\"VARIABLE\": \"a\"}\n", NAMED);
  }

  private static NodeFiles second(long node) {
    return files(node, FIRST + SECOND, 2, "{\"VARIABLE\": \"b\"}\n", NAMED);
  }

  private static NodeView view(long node, String role, long term, long leader) {
    return new NodeView(node, role, term, leader, 2, 2, 2, 10);
  }

  private static void passes(Criterion criterion) {
    Outcome outcome = criterion.evaluate();
    assertThat(outcome.passed()).as(outcome.text()).isTrue();
    assertThat(outcome.text()).isNotBlank();
  }

  private static void fails(Criterion criterion, String... words) {
    Outcome outcome = criterion.evaluate();
    assertThat(outcome.passed()).as(outcome.text()).isFalse();
    assertThat(outcome.text()).contains("expected ", ", found ");
    for (String word : words) {
      assertThat(outcome.text()).contains(word);
    }
  }

  @Test
  void oneLeader() {
    List<NodeView> views = List.of(view(1, "leader", 1, 1), view(2, "follower", 1, 1));
    List<NodeFiles> files = List.of(good(1), good(2));
    passes(new LeadershipChecks.OneLeader(views, files, node -> "127.0.0.1:" + (7999 + node)));
    fails(new LeadershipChecks.OneLeader(views, files, node -> "another"), "another");
    List<NodeView> two = List.of(view(1, "leader", 1, 1), view(2, "leader", 1, 2));
    fails(
        new LeadershipChecks.OneLeader(two, files, node -> "127.0.0.1:8000"),
        "one leader in term 1");
    List<NodeView> deposed = List.of(view(1, "leader", 1, 1), view(2, "follower", 2, 0));
    fails(new LeadershipChecks.OneLeader(deposed, files, node -> "127.0.0.1:8000"), "term 2");
  }

  @Test
  void noLeader() {
    passes(
        new LeadershipChecks.NoLeader(Requirement.LC_09, List.of(view(1, "follower", 0, 0)), 10));
    fails(new LeadershipChecks.NoLeader(Requirement.LC_09, List.of(view(1, "leader", 1, 1)), 10));
    fails(new LeadershipChecks.NoLeader(Requirement.LC_29, List.of(view(1, "follower", 1, 2)), 10));
  }

  @Test
  void lossOnce() {
    String lost = "Leader is now: None\n";
    passes(
        new LeadershipChecks.LossOnce(
            List.of(files(1, "", 1, "{}\n", NAMED + lost + NAMED + lost))));
    passes(new LeadershipChecks.LossOnce(List.of(files(1, "", 1, "{}\n", NAMED + NAMED))));
    NodeFiles repeated = files(1, "", 1, "{}\n", NAMED + lost + "Done writing V\n" + lost);
    fails(new LeadershipChecks.LossOnce(List.of(repeated)), "twice");
  }

  @Test
  void pythonStyle() {
    passes(new FileFormatChecks.PythonStyle(List.of(good(1))));
    fails(
        new FileFormatChecks.PythonStyle(
            List.of(files(1, FIRST.replace(": ", ":"), 1, "{}\n", ""))));
    fails(new FileFormatChecks.PythonStyle(List.of(files(1, "{\"x\": 1}\n", 1, "{}\n", ""))));
  }

  @Test
  void storage() {
    passes(new FileFormatChecks.Storage(List.of(good(1)), Map.of(1L, 1L)));
    fails(new FileFormatChecks.Storage(List.of(good(1)), Map.of(1L, 2L)), "at least 2");
    fails(
        new FileFormatChecks.Storage(
            List.of(new NodeFiles(1, "", "{\"term\":1}\n", "", "")), Map.of()));
  }

  @Test
  void stateIsFold() {
    passes(new FileFormatChecks.StateIsFold(List.of(good(1), second(2))));
    fails(
        new FileFormatChecks.StateIsFold(
            List.of(files(1, FIRST + SECOND, 2, "{\"VARIABLE\": \"a\"}\n", ""))));
    String deleted = FIRST + "{\"term\": 1, \"command\": {\"VARIABLE\": null}}\n";
    passes(new FileFormatChecks.StateIsFold(List.of(files(1, deleted, 1, "{}\n", ""))));
  }

  @Test
  void parse() {
    passes(new FileFormatChecks.Parse(List.of(good(1))));
    fails(
        new FileFormatChecks.Parse(List.of(files(1, "{\"term\": 1", 1, "{}\n", ""))), "line feed");
    fails(new FileFormatChecks.Parse(List.of(files(1, "{\"term\": 1\n", 1, "{}\n", ""))), "node 1");
    fails(new FileFormatChecks.Parse(List.of(files(1, "", 1, "{\"a\": \n", ""))));
  }

  @Test
  void facts() {
    passes(Fact.equal(Requirement.LC_02, "x", "x"));
    fails(Fact.equal(Requirement.LC_02, "x", "y"), "x", "y");
  }

  @Test
  void requirementsHaveContractIdsAndDistinctTitles() {
    Set<String> titles = new TreeSet<>();
    for (Requirement requirement : Requirement.values()) {
      assertThat(requirement.id()).matches("LC-\\d\\d");
      titles.add(requirement.title());
    }
    assertThat(titles).hasSize(Requirement.values().length);
  }
}
