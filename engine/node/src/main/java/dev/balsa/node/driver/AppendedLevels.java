package dev.balsa.node.driver;

import dev.balsa.core.ClusterLevel;
import dev.balsa.core.ConfigurationAt;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.node.StateMachine;
import java.util.List;

/**
 * Records a cluster level before the first command of that level is written to the log, which on a
 * follower can precede the applier. Such a command proves that the raise is committed, because
 * members propose only at the level in force. Confined to the log writer's thread.
 */
final class AppendedLevels {
  private final StateMachine stateMachine;
  private final LevelInForce level;

  /** The highest level of any configuration that was in the log, committed or not. */
  private int appended = ClusterLevel.FIRST;

  AppendedLevels(List<ConfigurationAt> recovered, StateMachine stateMachine, LevelInForce level) {
    this.stateMachine = stateMachine;
    this.level = level;
    recovered.forEach(each -> appended = Math.max(appended, each.configuration().level()));
  }

  /**
   * Called before entries are written.
   *
   * @throws java.io.UncheckedIOException see {@link LevelInForce#record}
   */
  void check(List<Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (entry.kind() == EntryKind.CONFIGURATION) {
        appended = Math.max(appended, entry.configuration().level());
      } else if (entry.kind() == EntryKind.COMMAND && appended > level.get()) {
        int required = stateMachine.level(entry.payload());
        if (required > level.get() && required <= appended) {
          level.record(required);
        }
      }
    }
  }
}
