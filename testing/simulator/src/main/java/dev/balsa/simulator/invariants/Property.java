package dev.balsa.simulator.invariants;

import dev.balsa.core.Configuration;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.Event;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.Message;
import dev.balsa.core.SnapshotMeta;
import java.util.List;

/**
 * A property that must hold after every step of a run. Its methods get each event, after the facts
 * about the member were updated unless they say otherwise, and throw {@link BrokenProperty}.
 */
interface Property {
  /**
   * A member's core receives a message. Called before its effects.
   *
   * @param nowNanos the member's own time
   */
  default void hearing(Member member, Message message, long nowNanos) {}

  /** A member's core receives a proposal or a read. Called before its effects. */
  default void asking(Member member, Event request) {}

  /** A member's core took a turn. Called after all other methods for this turn. */
  default void turned(Member member, long nowNanos, List<Effect> effects) {}

  /** After a turn of its core a member goes by a configuration. */
  default void knowing(Member member, Configuration inForce) {}

  /** A member's term or role changed. */
  default void changed(Member member) {}

  /**
   * A member's core appended an entry; the old entries from there on are cut. Called before that.
   */
  default void appending(Member member, Entry entry) {}

  /** A member's core handed term and vote to the disk. */
  default void voting(Member member, HardState state) {}

  /** A member's disk holds an entry; the old entries from there on are cut. Called before that. */
  default void storing(Member member, Entry entry) {}

  /**
   * A member reports that everything up to an index is committed. Called before the facts change.
   *
   * @param isNews whether no member has reported this index before
   */
  default void committing(Member member, long index, boolean isNews) {}

  /** A member applied an entry. Called before the facts change. */
  default void applying(Member member, Entry entry, long stateHash) {}

  /** A member restored the state of a snapshot. Called before the facts change. */
  default void restoring(Member member, SnapshotMeta meta, long stateHash) {}

  /** A member's disk has a new snapshot. Called before the facts change. */
  default void keeping(Member member, SnapshotMeta meta) {}

  /** A message leaves a member. */
  default void sending(Member member, Message message) {}

  /**
   * A member starts again with the data on its disk. Called before the facts change.
   *
   * @param state term and vote it found
   * @param found the log it found, with the entries that its snapshot covers
   * @param snapshot the last entry of its snapshot, {@link LogId#ORIGIN} if it has none
   */
  default void starting(Member member, HardState state, LogFacts found, LogId snapshot) {
    starting(member, state, found);
  }

  /** As above, for properties that do not depend on snapshots. */
  default void starting(Member member, HardState state, LogFacts found) {}

  /**
   * A new process of a member begins, also one on an old directory, for which {@code starting} is
   * not called: no work of its earlier process goes on.
   */
  default void beginning(Member member) {}

  /** The core of a member learns that the transfer of a snapshot has ended. */
  default void snapshotSent(Member member, Event.SnapshotSent sent) {}

  /** A leader is about to give the place of a member that it takes for gone to another one. */
  default void readmitting(Member leader, long former, long nowNanos) {}

  /** Durable data of a member have changed on its disk. */
  default void damaged(Member member) {}
}
