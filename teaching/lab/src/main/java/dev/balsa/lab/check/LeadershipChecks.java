package dev.balsa.lab.check;

import java.util.List;
import java.util.function.LongFunction;

/** Checks of leader election and of the leader lines in the console logs. */
public final class LeadershipChecks {
  private LeadershipChecks() {}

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
      return Requirement.LC_19;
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
      return Outcome.pass("losses in the console logs: " + losses);
    }
  }
}
