package dev.balsa.internal.monitoring;

import dev.balsa.core.Configuration;
import dev.balsa.core.ConfigurationAt;
import dev.balsa.core.EntryKind;
import dev.balsa.core.Recovered;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.NodeObserver;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.Consumer;

/**
 * Logs each change of the configuration when this member applies it. A change that was in the log
 * at startup is not logged, because a restart cannot tell whether it was applied before.
 */
public final class ConfigurationLog implements NodeObserver {
  private static final System.Logger LOG = AsyncLogger.of(ConfigurationLog.class);

  private final List<ConfigurationAt> replayed;
  private final Consumer<String> lines;

  /** Confined to the applier. */
  private Configuration before;

  public ConfigurationLog(Configuration initial, Recovered recovered) {
    this(initial, recovered, line -> LOG.log(Level.INFO, line));
  }

  /** Creates a log that writes to the given sink. */
  ConfigurationLog(Configuration initial, Recovered recovered, Consumer<String> lines) {
    SnapshotMeta snapshot = recovered.snapshot();
    this.before = snapshot == null ? initial : snapshot.configuration();
    this.replayed = recovered.configurations();
    this.lines = lines;
  }

  @Override
  public void on(NodeEvent event) {
    if (event instanceof NodeEvent.Applied applied
        && applied.entry().kind() == EntryKind.CONFIGURATION) {
      applied(applied.entry().index(), applied.entry().configuration());
    } else if (event instanceof NodeEvent.Restored(SnapshotMeta meta)) {
      applied(meta.index(), meta.configuration());
    }
  }

  private void applied(long index, Configuration after) {
    // A joint configuration already lists the new voters, but the old ones have not left yet.
    if (after.isJoint()) {
      return;
    }
    if (!before.isNone() && !replayed.contains(new ConfigurationAt(index, after))) {
      after.members().forEach(member -> logPresent(member, after));
      logRemoved(after);
    }
    before = after;
  }

  private void logPresent(long member, Configuration after) {
    String address = after.address(member);
    boolean isLearner = after.learners().contains(member) && !after.votes(member);
    if (!before.isMember(member)) {
      String role = after.votes(member) ? "a voter" : "a future voter";
      log(member, "was added at " + address + " as " + (isLearner ? "a learner" : role));
      return;
    }
    if (before.voters().contains(member) != after.votes(member)) {
      log(member, isLearner ? "was demoted to learner" : "was promoted to voter");
    }
    if (!before.address(member).isEmpty() && !before.address(member).equals(address)) {
      log(member, "was moved from " + before.address(member) + " to " + address);
    }
  }

  private void logRemoved(Configuration after) {
    List<Long> removed = before.members().stream().filter(id -> !after.isMember(id)).toList();
    List<Long> promoted =
        after.voters().stream().filter(id -> before.isMember(id) && !before.votes(id)).toList();
    for (long member : removed) {
      // A snapshot may combine unrelated changes, but a replacement is always staged first.
      boolean isReplaced =
          promoted.size() == 1 && before.next().equals(after.voters()) && before.votes(member);
      log(
          member,
          isReplaced
              ? "was replaced by member " + MemberId.text(promoted.getFirst())
              : "was removed");
    }
  }

  private void log(long member, String change) {
    lines.accept("member " + MemberId.text(member) + " " + change);
  }
}
