package dev.balsa.core;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the effects of one turn and emits them in a fixed order: observers, clients, log, peers,
 * state machine.
 */
final class EffectCollector {
  private final List<Effect> observed = new ArrayList<>();
  private final List<Effect> responses = new ArrayList<>();
  private final List<Effect> logReads = new ArrayList<>();
  private final List<Message> deferredMessages = new ArrayList<>();
  private final List<Effect> sent = new ArrayList<>();
  private final List<Effect> reads = new ArrayList<>();
  private Effect.@Nullable RestoreSnapshot restore;
  private Effect.@Nullable Commit commit;

  /** Sends a message immediately. It must acknowledge only durable entries. */
  void send(Message message) {
    sent.add(new Effect.Send(message));
  }

  /**
   * Sends a message after all writes up to this turn are durable (invariant 1 of
   * docs/design/consensus.md). Used for granted votes, vote requests and acknowledgments of
   * entries.
   */
  void sendWhenDurable(Message message) {
    deferredMessages.add(message);
  }

  void observe(Effect.ToObserver effect) {
    observed.add(effect);
  }

  void respond(Effect.ToClient effect) {
    responses.add(effect);
  }

  void sendSnapshot(long to, SnapshotMeta meta) {
    sent.add(new Effect.SendSnapshot(to, meta));
  }

  void restore(SnapshotMeta meta) {
    restore = new Effect.RestoreSnapshot(meta);
  }

  void commit(long index) {
    commit = new Effect.Commit(index);
  }

  void readReady(long id, long readIndex) {
    reads.add(new Effect.ReadReady(id, readIndex));
  }

  void readLog(Effect.ReadLog effect) {
    logReads.add(effect);
  }

  /**
   * Returns the effects of the turn.
   *
   * @param hardState the term and vote, if they changed in this turn
   */
  List<Effect> endTurn(@Nullable HardState hardState, RaftLog log, long nowNanos) {
    List<Effect> effects =
        new ArrayList<>(
            observed.size()
                + responses.size()
                + deferredMessages.size()
                + logReads.size()
                + sent.size()
                + reads.size()
                + 3);
    move(observed, effects);
    move(responses, effects);
    boolean writes = hardState != null || log.hasUnwritten() || log.startChanged();
    if (writes || (!deferredMessages.isEmpty() && log.durableWrite() < log.lastWrite())) {
      LogId start = log.startChanged() ? log.start() : null;
      List<Entry> entries = log.submitWrite(nowNanos);
      effects.add(new Effect.Persist(log.lastWrite(), hardState, start, entries, deferredMessages));
    } else {
      for (Message message : deferredMessages) {
        effects.add(new Effect.Send(message));
      }
    }
    move(logReads, effects);
    move(sent, effects);
    if (restore != null) {
      effects.add(restore);
      restore = null;
    }
    if (commit != null) {
      effects.add(commit);
      commit = null;
    }
    move(reads, effects);
    deferredMessages.clear();
    return effects;
  }

  /**
   * Avoids {@code addAll}, which would allocate an array even though most lists are usually empty.
   */
  private static void move(List<Effect> from, List<Effect> to) {
    for (int i = 0; i < from.size(); i++) {
      to.add(from.get(i));
    }
    from.clear();
  }
}
