package dev.balsa.lab;

import dev.balsa.lab.check.NodeView;
import dev.balsa.lab.process.Shell;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Describes a node's replication progress relative to the other nodes. */
final class NodeProgress {
  private static final long SILENCE_MILLIS = 1_000;

  private NodeProgress() {}

  /** Returns one line per fact, followed by a conclusion. */
  static List<String> of(long node, Map<Long, NodeView> views, Path directory) {
    NodeView self = views.get(node);
    if (self == null) {
      return List.of(
          "Node "
              + node
              + " is not responding: it may be stopped or paused. Check with: balsa lab ps --dir "
              + Shell.quote(directory));
    }
    List<String> lines = new ArrayList<>();
    lines.add("role          " + self.role() + " in term " + self.term());
    lines.add(
        "applied       " + self.appliedIndex() + "  (the last entry applied to its state machine)");
    lines.add(
        "commit        " + self.commitIndex() + "  (the last entry that it knows to be committed)");
    lines.add("last index    " + self.lastIndex() + "  (the last entry in its log)");
    lines.add("last contact  " + contact(self));
    NodeView leader = leader(views);
    if (leader != null) {
      lines.add(
          "leader        node "
              + leader.node()
              + ", term "
              + leader.term()
              + ", last index "
              + leader.lastIndex()
              + ", commit "
              + leader.commitIndex());
    }
    lines.add(verdict(self, leader));
    return List.copyOf(lines);
  }

  private static String contact(NodeView self) {
    if (self.isLeader()) {
      return "it is the leader";
    }
    return self.lastContactMillis() < 0
        ? "never heard from a leader"
        : self.lastContactMillis() + " ms ago";
  }

  private static @Nullable NodeView leader(Map<Long, NodeView> views) {
    NodeView leader = null;
    for (NodeView view : views.values()) {
      if (view.isLeader() && (leader == null || view.term() > leader.term())) {
        leader = view;
      }
    }
    return leader;
  }

  private static String verdict(NodeView self, @Nullable NodeView leader) {
    if (leader == null) {
      return "There is no leader: an election is in progress, or no majority of the nodes can"
          + " communicate.";
    }
    if (leader.node() == self.node()) {
      return "It is the leader of the latest term among the nodes that responded.";
    }
    if (self.isLeader()) {
      return "It acts as the leader of an earlier term: it has not yet learned of term "
          + leader.term()
          + ".";
    }
    if (self.lastContactMillis() < 0 || self.lastContactMillis() > SILENCE_MILLIS) {
      return "It receives no heartbeats: it may be partitioned, or use other ports.";
    }
    long behind = leader.commitIndex() - self.appliedIndex();
    return behind <= 0
        ? "It is not behind: it has applied everything the leader knows to be committed."
        : "It is "
            + behind
            + (behind == 1 ? " entry" : " entries")
            + " behind; check again in a moment.";
  }
}
