package dev.balsa.playground;

import dev.balsa.core.ConfigurationAt;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.Event;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.Message;
import dev.balsa.core.Recovered;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.core.TermRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A simulated disk that has latency, syncs writes in batches and loses unsynced writes.
 *
 * <p>As in the real log writer, queued writes form one batch when the disk becomes idle. The
 * batch's messages are sent, and the core is notified, only after the sync. If the process is
 * killed, the operating system still completes the current batch. A power failure leaves a prefix
 * of it, possibly ending in a partial write: the term and vote, followed by some of the entries.
 */
final class DelayedDisk {
  private static final long NANOS_PER_MICRO = 1_000;
  private static final int ENTRIES_READ_AT_START_MAX = 24;

  private final World world;
  private final Machine machine;
  private final Plan.Disks disks;
  private final SplitMix64 chance;

  private HardState hardState = HardState.INITIAL;
  private final List<Entry> log = new ArrayList<>();
  private LogId start = LogId.ORIGIN;
  private @Nullable Snapshot snapshot;
  private @Nullable Snapshot received;
  private List<Effect.ToLog> waiting = new ArrayList<>();
  private List<Effect.ToLog> group = new ArrayList<>();
  private long hangsUntilNanos;
  private int incarnation;

  DelayedDisk(World world, Machine machine, Plan.Disks disks, SplitMix64 chance) {
    this.world = world;
    this.machine = machine;
    this.disks = disks;
    this.chance = chance;
  }

  /**
   * Returns the synced entries; entry i is at position i - 1. Compacted entries are included so
   * that they can be checked, but the core can no longer read them.
   */
  List<Entry> log() {
    return log;
  }

  /** Returns the synced term and vote. */
  HardState hardState() {
    return hardState;
  }

  /** Returns the last compacted entry. */
  LogId start() {
    return start;
  }

  /** Returns the latest synced snapshot, or null if there is none. */
  @Nullable Snapshot snapshot() {
    return snapshot;
  }

  /** Writes a snapshot and notifies the core once it is synced. */
  void takeSnapshot(SnapshotMeta meta) {
    Snapshot taken = new Snapshot(meta, List.copyOf(log.subList(0, (int) meta.index())));
    afterSync(() -> {
      snapshot = taken;
      machine.enqueue(new Event.SnapshotTaken(meta, meta.index(), /* needsSpace= */ true));
    });
  }

  /** Stores a snapshot from another member and notifies the core once it is synced. */
  void receive(Snapshot sent) {
    afterSync(() -> {
      received = sent;
      machine.enqueue(new Event.SnapshotReceived(sent.meta()));
    });
  }

  private void afterSync(Runnable action) {
    int began = incarnation;
    world.at(
        Math.max(syncedNanos(), hangsUntilNanos),
        () -> {
          if (incarnation == began) {
            action.run();
          }
        });
  }

  private long syncedNanos() {
    return world.nowNanos()
        + chance.between(disks.syncMicrosMin(), disks.syncMicrosMax()) * NANOS_PER_MICRO;
  }

  void take(Effect.ToLog order) {
    waiting.add(order);
    if (group.isEmpty()) {
      beginGroup();
    }
  }

  void hangUntil(long nanos) {
    hangsUntilNanos = nanos;
  }

  private void beginGroup() {
    List<Effect.ToLog> taken = waiting;
    waiting = group;
    group = taken;
    finishAt(syncedNanos());
  }

  private void finishAt(long nanos) {
    int began = incarnation;
    world.at(
        nanos,
        () -> {
          if (incarnation != began) {
            return;
          }
          if (hangsUntilNanos > world.nowNanos()) {
            finishAt(hangsUntilNanos);
          } else {
            finishGroup();
          }
        });
  }

  private void finishGroup() {
    long synced = 0;
    List<Message> attested = new ArrayList<>();
    for (Effect.ToLog order : group) {
      switch (order) {
        case Effect.Persist write -> {
          store(write, write.entries().size());
          attested.addAll(write.thenSend());
          synced = write.sequence();
        }
        case Effect.ReadLog read -> machine.enqueue(read(read));
      }
    }
    group.clear();
    if (synced > 0) {
      world.emit(new WorldEvent.Synced(machine.id(), synced));
      for (Message message : attested) {
        machine.send(message);
      }
      machine.enqueue(new Event.Persisted(synced));
    }
    if (!waiting.isEmpty()) {
      beginGroup();
    }
  }

  private void store(Effect.Persist write, int entries) {
    if (write.hardState() != null) {
      hardState = write.hardState();
    }
    if (write.start() != null) {
      begin(write.start());
    }
    for (int i = 0; i < entries; i++) {
      Logs.put(log, write.entries().get(i));
    }
  }

  private void begin(LogId newStart) {
    start = newStart;
    boolean isKnown =
        log.size() >= start.index() && Logs.at(log, start.index()).term() == start.term();
    if (!isKnown) {
      snapshot = Objects.requireNonNull(received);
      log.clear();
      log.addAll(snapshot.entries());
    }
  }

  private Event read(Effect.ReadLog order) {
    List<Entry> entries = new ArrayList<>();
    if (order.fromIndex() <= start.index()) {
      return new Event.LogRead(order.to(), order.fromIndex(), entries);
    }
    long bytes = 0;
    for (long index = order.fromIndex(); index <= log.size(); index++) {
      Entry entry = Logs.at(log, index);
      bytes += entry.sizeBytes();
      if (bytes > order.bytesMax() && !entries.isEmpty()) {
        break;
      }
      entries.add(entry);
    }
    return new Event.LogRead(order.to(), order.fromIndex(), entries);
  }

  /** Simulates a process crash and returns the number of lost writes. */
  int kill() {
    for (Effect.ToLog order : group) {
      if (order instanceof Effect.Persist write) {
        store(write, write.entries().size());
      }
    }
    int lost = writes(waiting);
    discardPending();
    return lost;
  }

  /**
   * Simulates a power failure and returns the number of writes that are partly or entirely lost.
   */
  int powerOff() {
    int kept = chance.below(writes(group) + 1);
    int lost = writes(waiting) + writes(group) - kept;
    for (Effect.ToLog order : group) {
      if (order instanceof Effect.Persist write) {
        int entries = write.entries().size();
        if (kept > 0) {
          store(write, entries);
        } else if (kept == 0 && chance.perMille(500)) {
          store(write, chance.below(entries + 1));
        }
        kept--;
      }
    }
    discardPending();
    return lost;
  }

  private static int writes(List<Effect.ToLog> orders) {
    int count = 0;
    for (Effect.ToLog order : orders) {
      count += order instanceof Effect.Persist ? 1 : 0;
    }
    return count;
  }

  private void discardPending() {
    incarnation++;
    waiting.clear();
    group.clear();
    hangsUntilNanos = 0;
  }

  /** Returns the state that a starting member recovers from this disk. */
  Recovered recovered() {
    List<TermRun> terms = new ArrayList<>();
    List<ConfigurationAt> configurations = new ArrayList<>();
    List<Entry> held = log.subList((int) start.index(), log.size());
    long term = 0;
    for (Entry entry : held) {
      if (entry.term() != term) {
        term = entry.term();
        terms.add(new TermRun(term, entry.index()));
      }
      if (entry.kind() == EntryKind.CONFIGURATION) {
        configurations.add(new ConfigurationAt(entry.index(), entry.configuration()));
      }
    }
    int recent = Math.min(chance.below(ENTRIES_READ_AT_START_MAX + 1), held.size());
    List<Entry> last = new ArrayList<>(held.subList(held.size() - recent, held.size()));
    SnapshotMeta meta = snapshot == null ? null : snapshot.meta();
    return new Recovered(hardState, meta, start, terms, log.size(), configurations, last);
  }
}
