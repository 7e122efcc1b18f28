package dev.balsa.kv;

import dev.balsa.kv.table.MemoryFiles;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.statefiles.StateFiles;
import dev.balsa.node.FileBackedState;
import dev.balsa.node.FileJob;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A store with tables, whose snapshots and jobs a test runs in place of a node. */
public final class TableMember {
  public final MemoryFiles files = new MemoryFiles();
  public final Store store;
  private byte[] durableStream = {};
  private byte[] frozenStream = {};
  private @Nullable FileJob spill;
  private int restores;

  public TableMember(TableSettings settings) {
    store = new Store(settings);
  }

  /** Begins a snapshot, and abandons an unfinished one. */
  public void freeze() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      store.freeze().writeTo(out);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    frozenStream = out.toByteArray();
    spill = store.fileBackedState().spill();
  }

  /** Completes the unfinished snapshot, if there is one with tables. */
  public void spill() {
    if (spill != null) {
      store.fileBackedState().use(files.run(spill), spill);
      durableStream = frozenStream;
      spill = null;
    }
  }

  /** Runs jobs until none is due. */
  public void maintain() {
    FileBackedState state = store.fileBackedState();
    for (FileJob job; (job = state.maintenance(List.of())) != null; ) {
      state.use(files.run(job), job);
    }
  }

  /** Completes the unfinished snapshot and begins the next one if the store needs it. */
  public void step() {
    // A test may have restored a complete stream, which abandons the jobs and the files.
    if (store.view().discarded().restores() != restores) {
      restores = store.view().discarded().restores();
      spill = null;
      files.install(List.of(), files);
    }
    spill();
    maintain();
    if (store.fileBackedState().need() != FileBackedState.Need.NOTHING) {
      freeze();
    }
  }

  /** Restores the newest durable snapshot of a member, which may be this one. */
  public void restore(TableMember source) throws IOException {
    FileBackedState state = store.fileBackedState();
    List<String> chosen = state.choose(files.list().names(), source.files.list().names());
    StateFiles installed = files.install(chosen, source.files);
    state.open(installed);
    store.restore(new ByteArrayInputStream(source.durableStream));
    durableStream = source.durableStream;
    restores = store.view().discarded().restores();
    spill = null;
  }
}
