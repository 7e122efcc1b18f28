package dev.balsa.bench.store;

import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.faults.FileTrees;
import dev.balsa.kv.Commands;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.table.BlockCache;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.files.FileDrafts;
import dev.balsa.log.files.FileList;
import dev.balsa.log.files.StateDirectory;
import dev.balsa.node.FileJob;
import dev.balsa.node.FileState;
import dev.balsa.node.FrozenState;
import dev.balsa.node.SnapshotLimits;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Applies commands to a store, and runs its snapshots and jobs whenever a member would, but on the
 * calling thread and without a log. Not thread-safe.
 */
final class StoreDriver implements AutoCloseable {
  private static final StoreLimits LIMITS = StoreLimits.DEFAULT.withStoreBytes(1L << 50);
  private static final long CACHE_BYTES = 32 << 20;

  private final Path directory;
  private final long memoryBytes;
  private StateDirectory files;
  private FileList list = FileList.EMPTY;
  private Store store;
  private long logBytes;
  private long streamBytes;
  private Totals totals = new Totals(0, 0, 0);

  /** The work of all snapshots so far, including their merges and cleaning. */
  record Totals(long snapshots, long cpuNanos, long writtenBytes) {}

  /** Creates an empty store in a new directory, which {@link #close} deletes. */
  StoreDriver(Path directory, boolean tables) throws IOException {
    this.directory = Files.createDirectory(directory);
    memoryBytes = tables ? 0 : Long.MAX_VALUE;
    files = new StateDirectory(FileDisk.at(directory));
    store = newStore(memoryBytes);
  }

  private static Store newStore(long memoryBytes) {
    return new Store(TableSettings.of(memoryBytes, new BlockCache(CACHE_BYTES)));
  }

  Store store() {
    return store;
  }

  Totals totals() {
    return totals;
  }

  private FileState fileState() {
    return Objects.requireNonNull(store.fileState());
  }

  void apply(Request request) throws IOException {
    Bytes command = Commands.encode(request, LIMITS);
    store.apply(new Entry(store.appliedIndex() + 1, 1, EntryKind.COMMAND, command));
    logBytes += command.length();
    FileState.Need need = fileState().need();
    if (need == FileState.Need.SNAPSHOT
        || need == FileState.Need.PAUSE
        || logBytes >= SnapshotLimits.DEFAULT.everyBytesAfter(streamBytes)) {
      snapshot();
    }
  }

  /** Takes a snapshot, and runs all maintenance that is then due. */
  void snapshot() throws IOException {
    long start = threadCpuNanos();
    long written = files.writtenBytes();
    FrozenState frozen = store.freeze();
    FileJob job = fileState().spill();
    // This syncs and reads back the stream as a member does, and then deletes it.
    try (FileDrafts drafts = files.newFiles()) {
      frozen.writeTo(drafts.create("stream"));
      streamBytes = drafts.finish().getFirst().sizeBytes();
    }
    for (; job != null; job = fileState().maintenance(List.of())) {
      run(job);
    }
    logBytes = 0;
    totals =
        new Totals(
            totals.snapshots + 1,
            totals.cpuNanos + threadCpuNanos() - start,
            totals.writtenBytes + files.writtenBytes() - written);
  }

  private void run(FileJob job) throws IOException {
    try (FileDrafts drafts = files.newFiles()) {
      boolean more = true;
      while (more) {
        more = job.step(drafts);
      }
      list = list.replace(job.replaced(), drafts.finish());
      files.setListed(list);
    }
    fileState().use(files.open(list), job);
    for (String name : job.replaced()) {
      files.deleteUnlessNeeded(name);
    }
  }

  /** Replaces the store with one restored from a new snapshot, and returns the seconds needed. */
  double reopen() throws IOException {
    snapshot();
    Path stream = directory.resolve("snapshot");
    try (OutputStream out = Files.newOutputStream(stream)) {
      store.freeze().writeTo(out);
    }
    long hash = store.stateHash();
    files.close();
    store = newStore(memoryBytes);
    long start = System.nanoTime();
    files = new StateDirectory(FileDisk.at(directory));
    files.sweep(list);
    fileState().open(files.open(list));
    try (InputStream in = Files.newInputStream(stream)) {
      store.restore(in);
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    Check.that(store.stateHash() == hash, "the restored store differs");
    return seconds;
  }

  static long threadCpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  @Override
  public void close() throws IOException {
    files.close();
    FileTrees.delete(directory);
  }
}
