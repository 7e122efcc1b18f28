package dev.balsa.log.segments;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.LogSettings;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A seeded log workload: appends, truncations, votes, batched syncs, and mixed entry sizes across
 * many segments, optionally with snapshots and compaction. Records each disk operation and the
 * states that a crash at that point may leave.
 */
public final class Workload {
  /** Small segments, batches, and cache, so that every code path runs often. */
  public static final LogSettings SETTINGS = new LogSettings(4096, 1800, 1024, 400, 7, 512);

  /** The content size of each snapshot: two chunks. */
  static final int SNAPSHOT_BYTES = 700;

  public final MemoryDisk disk = new MemoryDisk();
  final List<Operation> operations = new ArrayList<>();
  final List<State> states = new ArrayList<>(List.of(State.EMPTY));
  private final List<Integer> ackedAt = new ArrayList<>();
  private final List<Integer> attemptedAt = new ArrayList<>();
  private final Random random;
  private final boolean snapshots;
  private final boolean delegates;
  private int steps;
  private int acked;

  private Workload(long seed, boolean snapshots) {
    this.random = new Random(seed);
    this.snapshots = snapshots;
    this.delegates = seed % 2 == 0;
  }

  /** Runs a workload on a healthy disk, without snapshots. */
  public static Workload run(long seed, int syncs) throws IOException {
    return run(seed, syncs, false);
  }

  /** Runs a workload on a healthy disk. */
  public static Workload run(long seed, int syncs, boolean snapshots) throws IOException {
    Workload workload = new Workload(seed, snapshots);
    workload.disk.listen(workload::note);
    try (SegmentedLog log = SegmentedLog.open(workload.disk, SETTINGS)) {
      for (int i = 0; i < syncs; i++) {
        workload.step(log);
      }
      log.oldSegments().finishSealing();
    }
    return workload;
  }

  /**
   * Creates a workload that the caller drives with {@link #step}, for example on a failing disk.
   */
  public static Workload on(long seed, boolean snapshots) {
    return new Workload(seed, snapshots);
  }

  /**
   * Performs several appends and one sync. For even seeds, it also does the work of a background
   * thread that sometimes falls behind.
   */
  public void step(SegmentedLog log) throws IOException {
    if (delegates) {
      log.delegate(() -> {});
    }
    if (snapshots && states.getLast().hardState().term() > 0) {
      switch (random.nextInt(5)) {
        case 0 -> take(log);
        case 1 -> discard(log);
        case 2 -> install(log);
        default -> {}
      }
    }
    int appends = 1 + random.nextInt(3);
    for (int i = 0; i < appends; i++) {
      append(log);
    }
    log.sync();
    acked = states.size() - 1;
    if (delegates && steps % 5 > 1) {
      log.oldSegments().step();
    }
    if (delegates && steps % 4 > 0) {
      log.nextSegment().preallocateChunk();
    }
    steps++;
  }

  /** Returns the last acknowledged state. */
  public State acked() {
    return states.get(acked);
  }

  /** Returns whether the log may currently be in the given state. */
  public boolean allowed(State state) {
    return states.subList(acked, states.size()).contains(state);
  }

  /** Returns whether the log may currently contain the given entries. */
  public boolean allowed(List<Entry> entries) {
    return states.subList(acked, states.size()).stream()
        .anyMatch(state -> state.entries().equals(entries));
  }

  /** Returns whether a crash during the given operation may leave the log in the given state. */
  public boolean allowed(State state, int operation) {
    int from = operation < ackedAt.size() ? ackedAt.get(operation) : acked;
    int to = operation < ackedAt.size() ? attemptedAt.get(operation) : states.size() - 1;
    for (int i = to; i >= from; i--) {
      if (states.get(i).equals(state)) {
        return true;
      }
    }
    return false;
  }

  /** Records a disk operation. */
  public void note(Operation operation) {
    if (operation.changes()) {
      operations.add(operation);
      ackedAt.add(acked);
      attemptedAt.add(states.size() - 1);
    }
  }

  private void append(SegmentedLog log) throws IOException {
    State state = states.getLast();
    boolean first = state.hardState().term() == 0;
    HardState hardState = first || random.nextInt(4) == 0 ? nextHardState(state.hardState()) : null;
    if (hardState != null) {
      state = state.with(hardState);
      states.add(state);
    }
    List<Entry> entries = nextEntries(state);
    for (Entry entry : entries) {
      state = state.with(entry);
      states.add(state);
    }
    log.append(hardState, entries);
  }

  /** Takes a local snapshot. */
  private void take(SegmentedLog log) throws IOException {
    State state = states.getLast();
    long before = Math.max(state.start().index(), state.snapshotIndex());
    if (before < state.lastIndex()) {
      long index = before + 1 + random.nextLong(state.lastIndex() - before);
      write(log, SnapshotsTest.meta(index, state.termAt(index)));
    }
  }

  /** Compacts the log up to an entry that the snapshot covers. */
  private void discard(SegmentedLog log) throws IOException {
    State state = states.getLast();
    long most = state.snapshotIndex() - state.start().index();
    if (most > 0) {
      long index = state.snapshotIndex() - random.nextLong(most);
      begin(log, null, new LogId(index, state.termAt(index)));
    }
  }

  /** Installs a received snapshot that is ahead of the log or conflicts with it. */
  private void install(SegmentedLog log) throws IOException {
    State state = states.getLast();
    HardState hardState = state.hardState();
    long before = Math.max(state.start().index(), state.snapshotIndex());
    long index = before + 1 + random.nextLong(state.lastIndex() - before + 3);
    long term = hardState.term() + random.nextInt(2);
    write(log, SnapshotsTest.meta(index, term));
    State after = states.getLast();
    if (!after.start().equals(state.start())) {
      begin(log, after.hardState().equals(hardState) ? null : after.hardState(), after.start());
    }
  }

  private void write(SegmentedLog log, SnapshotMeta meta) throws IOException {
    states.add(states.getLast().with(meta));
    SnapshotsTest.take(log, meta, SnapshotsTest.content(meta.index(), SNAPSHOT_BYTES));
    // The snapshot is now durable.
    acked = states.size() - 1;
  }

  private void begin(SegmentedLog log, HardState hardState, LogId start) throws IOException {
    State state = states.getLast();
    if (!start.equals(state.start())) {
      states.add(state.with(start));
    }
    log.append(hardState, start, List.of());
  }

  private HardState nextHardState(HardState before) {
    boolean votes =
        before.term() > 0 && before.votedFor() == HardState.NONE && random.nextBoolean();
    return votes
        ? new HardState(before.term(), 1 + random.nextInt(5))
        : new HardState(before.term() + 1, random.nextInt(3));
  }

  private List<Entry> nextEntries(State state) {
    int size = (int) (state.lastIndex() - Math.max(state.start().index(), state.snapshotIndex()));
    long term = state.hardState().term();
    long first = state.lastIndex() + 1;
    if (size > 0 && term > state.entries().getLast().term() && random.nextInt(3) == 0) {
      first -= random.nextInt(Math.min(size, 12));
    }
    List<Entry> entries = new ArrayList<>();
    int count = random.nextInt(4);
    for (int i = 0; i < count; i++) {
      entries.add(entry(first + i, term));
    }
    return entries;
  }

  private Entry entry(long index, long term) {
    if (random.nextInt(10) == 0) {
      return index % 2 == 0
          ? Entry.of(index, term, new Configuration(List.of(1 + index % 9)))
          : new Entry(index, term, EntryKind.NO_OP, Bytes.EMPTY);
    }
    int length =
        switch (random.nextInt(12)) {
          case 0 -> 1200 + random.nextInt(600);
          case 1 -> random.nextInt(600);
          default -> random.nextInt(60);
        };
    byte[] payload = new byte[length];
    random.nextBytes(payload);
    return new Entry(index, term, EntryKind.COMMAND, Bytes.wrap(payload));
  }
}
