package dev.balsa.core.world;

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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A disk that writes in order and loses all unsynced writes in a crash.
 *
 * <p>It retains discarded entries so that tests can compare entire histories, but servers cannot
 * read them.
 */
public final class SimStorage {
  private HardState hardState = HardState.INITIAL;
  private final List<Entry> entries = new ArrayList<>();
  private LogId start = LogId.ORIGIN;
  private @Nullable SnapshotMeta snapshot;
  private List<Entry> snapshotEntries = List.of();
  private final Deque<Effect.ToLog> queue = new ArrayDeque<>();

  /** The result of syncing a group of requests. */
  public record Synced(List<Message> thenSend, List<Event> events) {}

  public HardState hardState() {
    return hardState;
  }

  /**
   * Returns the history that survives a crash: the log, or the snapshot if the log does not
   * continue it.
   */
  public List<Entry> entries() {
    SnapshotMeta meta = snapshot;
    return meta == null || holds(entries, meta.logStart()) ? entries : snapshotEntries;
  }

  public boolean holds(Entry entry) {
    List<Entry> survives = entries();
    return survives.size() >= entry.index() && survives.get((int) entry.index() - 1).equals(entry);
  }

  static boolean holds(List<Entry> log, LogId at) {
    return at.index() == 0
        || (log.size() >= at.index() && log.get((int) at.index() - 1).term() == at.term());
  }

  public @Nullable SnapshotMeta snapshot() {
    return snapshot;
  }

  /** Returns the entries that the snapshot includes. */
  List<Entry> snapshotEntries() {
    return snapshotEntries;
  }

  /** Makes a snapshot durable, unless there is a newer one. */
  public void save(SnapshotMeta meta, List<Entry> history) {
    SnapshotMeta old = snapshot;
    if (old == null || meta.index() > old.index()) {
      snapshot = meta;
      snapshotEntries = List.copyOf(history.subList(0, (int) meta.index()));
    }
  }

  /** Sets the state, as if left by a previous run. */
  public void preset(HardState state, List<Entry> log) {
    hardState = state;
    entries.clear();
    entries.addAll(log);
  }

  public int waiting() {
    return queue.size();
  }

  public void take(Effect.ToLog request) {
    queue.add(request);
  }

  /** Executes the oldest requests as one group. All are durable before any message is sent. */
  public Synced sync(int count) {
    List<Message> thenSend = new ArrayList<>();
    List<Event> events = new ArrayList<>();
    long sequence = 0;
    for (int i = 0; i < count; i++) {
      switch (queue.remove()) {
        case Effect.Persist persist -> {
          write(persist);
          thenSend.addAll(persist.thenSend());
          sequence = persist.sequence();
        }
        case Effect.ReadLog read ->
            events.add(new Event.LogRead(read.to(), read.fromIndex(), read(read)));
      }
    }
    if (sequence > 0) {
      events.add(0, new Event.Persisted(sequence));
    }
    return new Synced(thenSend, events);
  }

  /**
   * Drops all pending requests except the oldest {@code surviving}, which become durable without
   * being reported.
   */
  public void crash(int surviving) {
    sync(surviving);
    queue.clear();
  }

  /** Returns the recovered state, with the last {@code recentCount} entries in memory. */
  public Recovered recovered(int recentCount) {
    SnapshotMeta meta = snapshot;
    if (meta != null && !holds(entries, meta.logStart())) {
      begin(meta.logStart());
      if (meta.term() > hardState.term()) {
        // The crash occurred before the snapshot's term was durable.
        hardState = new HardState(meta.term(), HardState.NONE);
      }
    }
    List<TermRun> runs = new ArrayList<>();
    List<Entry> kept = entries.subList((int) start.index(), entries.size());
    for (Entry entry : kept) {
      if (runs.isEmpty() || runs.get(runs.size() - 1).term() != entry.term()) {
        runs.add(new TermRun(entry.term(), entry.index()));
      }
    }
    List<ConfigurationAt> configurations = new ArrayList<>();
    for (Entry entry : kept) {
      if (entry.kind() == EntryKind.CONFIGURATION) {
        configurations.add(new ConfigurationAt(entry.index(), entry.configuration()));
      }
    }
    int from = Math.max(0, kept.size() - recentCount);
    return new Recovered(
        hardState,
        meta,
        start,
        runs,
        entries.size(),
        configurations,
        kept.subList(from, kept.size()));
  }

  private void begin(LogId newStart) {
    if (!holds(entries, newStart)) {
      entries.clear();
      entries.addAll(snapshotEntries.subList(0, (int) newStart.index()));
    }
    start = newStart;
  }

  private void write(Effect.Persist persist) {
    HardState state = persist.hardState();
    if (state != null) {
      hardState = state;
    }
    LogId newStart = persist.start();
    if (newStart != null) {
      begin(newStart);
    }
    if (!persist.entries().isEmpty()) {
      int keep = (int) persist.entries().get(0).index() - 1;
      if (keep > entries.size()) {
        throw new IllegalStateException("gap in the log before " + persist.entries().get(0));
      }
      entries.subList(keep, entries.size()).clear();
      entries.addAll(persist.entries());
    }
  }

  private List<Entry> read(Effect.ReadLog read) {
    List<Entry> result = new ArrayList<>();
    if (read.fromIndex() <= start.index()) {
      return result;
    }
    long bytes = 0;
    for (int i = (int) read.fromIndex() - 1; i < entries.size(); i++) {
      bytes += entries.get(i).sizeBytes();
      if (!result.isEmpty() && bytes > read.bytesMax()) {
        break;
      }
      result.add(entries.get(i));
    }
    return result;
  }
}
