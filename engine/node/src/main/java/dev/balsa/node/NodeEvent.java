package dev.balsa.node;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.Event;
import dev.balsa.core.MemberState;
import dev.balsa.core.Recovered;
import dev.balsa.core.Settings;
import dev.balsa.core.SnapshotMeta;
import java.util.List;

/** An event that a {@link NodeObserver} receives. */
public sealed interface NodeEvent {
  /**
   * The core was created. A second core with the same arguments and the same events does exactly
   * the same. This event comes first, from the thread that starts the node.
   *
   * @param configuration the members with which the cluster began
   * @param seed the source of all random numbers of the core
   * @param recovered the state that the disk held
   * @param nowNanos time, by the node's clock
   */
  record Started(
      long member,
      Configuration configuration,
      Settings settings,
      long seed,
      Recovered recovered,
      long nowNanos)
      implements NodeEvent {}

  /**
   * One turn of the core ended. From the thread that turns the core, after it handed on the
   * effects.
   *
   * @param nowNanos time of the turn, by the node's clock
   * @param state the state of the member after the turn
   */
  record TurnEnded(long nowNanos, MemberState state, List<Event> events, List<Effect> effects)
      implements NodeEvent {}

  /**
   * A write is durable. From the log writer's thread, in order, before the messages that wait for
   * the write are sent.
   */
  record Persisted(Effect.Persist write) implements NodeEvent {}

  /**
   * An entry of any kind was applied. From the applier's thread, in order, before the client is
   * answered.
   */
  record Applied(Entry entry, Bytes result) implements NodeEvent {}

  /**
   * A snapshot replaced the state; the entries up to the snapshot's are not applied any more. From
   * the applier's thread, in order.
   */
  record Restored(SnapshotMeta meta) implements NodeEvent {}

  /**
   * A snapshot from another member is complete on the disk, and was checked (§7). From the thread
   * that sends and receives snapshots.
   *
   * @param sentBytes bytes that came over the network
   * @param reusedBytes bytes that came from this member's older snapshot
   * @param whole whether the checksum is right; if not, the snapshot was deleted and is sent again
   */
  record SnapshotArrived(SnapshotMeta meta, long sentBytes, long reusedBytes, boolean whole)
      implements NodeEvent {}

  /**
   * The disk has become full, or has room again. With a full disk a leader refuses writes and a
   * follower accepts no entries; reads go on. The member continues by itself when there is room.
   * From the log writer's thread, at each change.
   */
  record DiskFull(boolean full) implements NodeEvent {}

  /**
   * Members have different states: a state machine is not deterministic, or memory failed. If a
   * majority agrees, the other members stop. From the consensus thread of each member that learns
   * of it, once for each pair of members and each leader.
   */
  record Diverged(Divergence divergence) implements NodeEvent {}

  /**
   * The node has stopped because of an error, or with a {@link RemovedException} because the
   * cluster has removed it. Comes once, from any thread.
   */
  record Failed(Throwable cause) implements NodeEvent {}
}
