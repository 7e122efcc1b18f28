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

/** One member's disk: it is slow, syncs in groups, and loses unsynced writes. */
final class DelayedDisk {
  /*
   * Waiting writes form one group when the disk is free, as in the log writer of a real node; only
   * when the group is synced do its messages leave, and the core gets the event. A killed process
   * leaves its present group to the operating system, which completes it without telling any
   * process. A power cut leaves a prefix, perhaps half a write: its term and vote, then some of its
   * entries.
   */
  private static final long NANOS_PER_MICRO = 1_000;
  private static final int ENTRIES_READ_AT_START_MAX = 24;

  private final World world;
  private final Machine machine;
  private final Plan.Disks disks;
  private final Chance chance;

  private HardState hardState = HardState.INITIAL;
  private final List<Entry> log = new ArrayList<>();
  private LogId start = LogId.ORIGIN;
  private @Nullable Snapshot snapshot;
  private @Nullable Snapshot received;
  private List<Effect.ToLog> waiting = new ArrayList<>();
  private List<Effect.ToLog> group = new ArrayList<>();
  private long hangsUntilNanos;
  private int life;

  DelayedDisk(World world, Machine machine, Plan.Disks disks, Chance chance) {
    this.world = world;
    this.machine = machine;
    this.disks = disks;
    this.chance = chance;
  }

  /**
   * The synced entries; entry i stands at position i - 1. The state in a snapshot is kept as the
   * entries that led to it, so that it can be checked; the core cannot read those any more.
   */
  List<Entry> log() {
    return log;
  }

  /** The term and vote that are synced. */
  HardState hardState() {
    return hardState;
  }

  /** The last entry that only the snapshot includes. */
  LogId start() {
    return start;
  }

  /** The newest snapshot that is synced, null if there is none. */
  @Nullable Snapshot snapshot() {
    return snapshot;
  }

  /** Syncs the state after an entry, and reports it to the core. */
  void takeSnapshot(SnapshotMeta meta) {
    Snapshot taken = new Snapshot(meta, List.copyOf(log.subList(0, (int) meta.index())));
    afterSync(() -> {
      snapshot = taken;
      machine.hear(new Event.SnapshotTaken(meta, meta.index()));
    });
  }

  /** Syncs a snapshot from another member, and reports it to the core, which may use it. */
  void receive(Snapshot sent) {
    afterSync(() -> {
      received = sent;
      machine.hear(new Event.SnapshotReceived(sent.meta()));
    });
  }

  private void afterSync(Runnable action) {
    int began = life;
    world.at(
        Math.max(syncedNanos(), hangsUntilNanos),
        () -> {
          if (life == began) {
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
    int began = life;
    world.at(
        nanos,
        () -> {
          if (life != began) {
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
        case Effect.ReadLog read -> machine.hear(read(read));
      }
    }
    group.clear();
    if (synced > 0) {
      world.saw(new WorldEvent.Synced(machine.id(), synced));
      for (Message message : attested) {
        machine.send(message);
      }
      machine.hear(new Event.Persisted(synced));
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

  /** The process is gone. Returns the number of lost writes. */
  int kill() {
    for (Effect.ToLog order : group) {
      if (order instanceof Effect.Persist write) {
        store(write, write.entries().size());
      }
    }
    int lost = writes(waiting);
    forget();
    return lost;
  }

  /** The power is gone. Returns the number of writes that are lost, whole or in part. */
  int cutPower() {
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
    forget();
    return lost;
  }

  private static int writes(List<Effect.ToLog> orders) {
    int count = 0;
    for (Effect.ToLog order : orders) {
      count += order instanceof Effect.Persist ? 1 : 0;
    }
    return count;
  }

  private void forget() {
    life++;
    waiting.clear();
    group.clear();
    hangsUntilNanos = 0;
  }

  /** The contents of the disk, for a member that starts. */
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
