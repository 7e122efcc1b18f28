package dev.balsa.lab.check;

import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;

/** Checks of leader election and of the leader lines in the console logs. */
public final class Leadership {
  private Leadership() {}

  /**
   * Checks that the highest term has exactly one leader and that every console log names it.
   *
   * @param views the status of the running nodes
   * @param files the files of those nodes
   * @param address maps a node number to the expected address
   */
  public record OneLeader(List<NodeView> views, List<NodeFiles> files, LongFunction<String> address)
      implements Criterion {
    @Override
    public Requirement requirement() {
      return Requirement.LC_24;
    }

    @Override
    public Outcome evaluate() {
      long highest = views.stream().mapToLong(NodeView::term).max().orElse(0);
      List<NodeView> leaders =
          views.stream().filter(view -> view.isLeader() && view.term() == highest).toList();
      if (leaders.size() != 1) {
        return Outcome.fail("one leader in term " + highest, leaders.size() + " among " + views);
      }
      String name = address.apply(leaders.getFirst().node());
      for (NodeFiles each : files) {
        if (!each.leader().equals(name)) {
          return Outcome.fail(
              "'"
                  + NodeFiles.LEADER_LINE
                  + name
                  + "' last in the console log of node "
                  + each.node(),
              "'" + each.leader() + "'");
        }
      }
      return Outcome.pass("node " + leaders.getFirst().node() + ", term " + highest);
    }
  }

  /** Checks that none of the queried nodes has a leader. */
  public record NoLeader(Requirement requirement, List<NodeView> views, long windowMillis)
      implements Criterion {
    @Override
    public Outcome evaluate() {
      for (NodeView view : views) {
        if (view.isLeader() || view.leader() != 0) {
          return Outcome.fail("no leader", view);
        }
      }
      return Outcome.pass("a single node has no leader after " + windowMillis + " ms");
    }
  }

  /** Checks that the term and the leader did not change during an interval. */
  public record Quiet(List<NodeView> before, List<NodeView> after, double seconds)
      implements Criterion {
    @Override
    public Requirement requirement() {
      return Requirement.LC_10;
    }

    @Override
    public Outcome evaluate() {
      for (NodeView view : before) {
        NodeView then =
            after.stream().filter(each -> each.node() == view.node()).findFirst().orElse(view);
        if (then.term() != view.term() || then.leader() != view.leader()) {
          return Outcome.fail(view.toString(), then);
        }
      }
      return Outcome.pass(
          String.format(
              Locale.ROOT,
              "term %d, leader node %d, observed for %.1f s",
              before.getFirst().term(),
              before.getFirst().leader(),
              seconds));
    }
  }

  /**
   * Checks that each surviving node logged the loss of the leader, then the new leader, and no
   * other change.
   *
   * @param lines each survivor's console lines since the leader was stopped, including those of the
   *     demo client
   * @param oldTerm the term before the failover
   * @param newTerm the term after the failover
   * @param millis the time from the stop until all survivors had logged the new leader
   */
  public record Failover(
      List<List<String>> lines, String newLeader, long oldTerm, long newTerm, long millis)
      implements Criterion {
    private static final long MILLIS_MAX = 2_000;
    private static final long TERMS_MAX = 3;

    @Override
    public Requirement requirement() {
      return Requirement.LC_27;
    }

    @Override
    public Outcome evaluate() {
      List<String> expected =
          List.of(NodeFiles.LEADER_LINE + "None", NodeFiles.LEADER_LINE + newLeader);
      for (List<String> each : lines) {
        List<String> leaders =
            each.stream().filter(line -> line.startsWith(NodeFiles.LEADER_LINE)).toList();
        if (!leaders.equals(expected)) {
          return Outcome.fail(expected.toString(), leaders);
        }
      }
      if (newTerm <= oldTerm || newTerm > oldTerm + TERMS_MAX) {
        return Outcome.fail("a term 1 to 3 above " + oldTerm, newTerm);
      }
      if (millis > MILLIS_MAX) {
        return Outcome.fail("at most 2000 ms", millis + " ms");
      }
      return Outcome.pass(
          newLeader + " after " + millis + " ms; the term rose from " + oldTerm + " to " + newTerm);
    }
  }

  /**
   * Checks that no console log reports the loss of the leader twice in a row. The same leader may
   * appear twice, because a restarted node logs the current leader again.
   */
  public record LossOnce(List<NodeFiles> files) implements Criterion {
    @Override
    public Requirement requirement() {
      return Requirement.LC_20;
    }

    @Override
    public Outcome evaluate() {
      String loss = NodeFiles.LEADER_LINE + "None";
      int losses = 0;
      for (NodeFiles each : files) {
        String before = "";
        for (String line : each.consoleLines()) {
          if (line.equals(loss) && before.equals(loss)) {
            return Outcome.fail(
                "each loss once at node " + each.node(), "'" + loss + "' twice in a row");
          }
          losses += line.equals(loss) ? 1 : 0;
          before = line.startsWith(NodeFiles.LEADER_LINE) ? line : before;
        }
      }
      return Outcome.pass(losses + " losses in " + files.size() + " console logs");
    }
  }
}
