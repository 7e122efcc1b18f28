package dev.balsa.kv;

import dev.balsa.core.ByteReader;
import dev.balsa.core.Bytes;
import dev.balsa.kv.codec.PairCodec;
import dev.balsa.kv.codec.SnapshotInput;
import dev.balsa.kv.history.History;
import dev.balsa.kv.keys.KeyIndex;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.BlockMark;
import dev.balsa.kv.table.Table;
import dev.balsa.kv.table.TableName.Kind;
import dev.balsa.kv.table.TableSet;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.kv.tree.Tree;
import dev.balsa.log.statefiles.StateFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Restores a store from a snapshot and tables that may be damaged, so that commands can be applied
 * to it and a {@link ReadableCopy} can be made. Not thread-safe.
 */
public final class StoreSalvage {
  private final Store store = new Store();
  private final StateFiles files;
  private final TableSettings settings;
  private boolean hasHead = true;

  /** Creates a salvage with an empty store. */
  public StoreSalvage(StateFiles files, TableSettings settings) {
    this.files = files;
    this.settings = settings;
  }

  /**
   * Returns the store. A command that needs an unreadable part throws {@link
   * dev.balsa.log.statefiles.CorruptFileException} and changes nothing. The store must not be
   * frozen.
   */
  public Store store() {
    return store;
  }

  /** Returns whether the leases, users and roles are known. */
  public boolean hasHead() {
    return hasHead;
  }

  /**
   * Restores the store from an intact snapshot.
   *
   * @throws IOException if the snapshot is incomplete; the store is then unchanged
   */
  public void restore(InputStream snapshot) throws IOException {
    store.publish(Snapshot.read(snapshot, this::tables, history -> {}, /* isDamaged= */ true));
  }

  private TableSet tables() {
    return TableSet.NONE.with(files, settings.cache());
  }

  /**
   * Restores the pairs, leases, users and roles that remain of a damaged snapshot. No command may
   * be applied afterward, because its outcome could depend on what is lost.
   *
   * @param content bytes that contain the store's snapshot at any position
   */
  public void restoreRemains(BlockMark.Source content, long sizeBytes) throws IOException {
    List<BlockMark> marks = new ArrayList<>();
    BlockMark.scan(content, sizeBytes, Snapshot.FILE_ID, marks::add);
    byte[] bytes =
        marks.isEmpty() || !marks.getFirst().label().isEmpty()
            ? null
            : marks.getFirst().read(content);
    hasHead = bytes != null;
    if (bytes == null) {
      TableSet tables = tables();
      store.publish(
          marks.stream().anyMatch(mark -> !mark.label().isEmpty())
                  || tables.of(Kind.CHANGES).isEmpty()
              ? readGroups(marks, content, 1, ControlState.EMPTY)
              : withoutTotals(tables));
      return;
    }
    SnapshotInput in = new SnapshotInput(new ByteArrayInputStream(bytes));
    Snapshot.Head head = Snapshot.readHead(in);
    store.publish(
        head.hasTables()
            ? Snapshot.readTotals(in, head, this::tables, history -> {}, /* isDamaged= */ true)
            : readGroups(marks, content, head.revision(), head.control()));
  }

  private static StoreView withoutTotals(TableSet tables) {
    long revision =
        Arrays.stream(Kind.values())
            .flatMap(kind -> tables.of(kind).stream())
            .mapToLong(table -> table.name().last())
            .max()
            .orElseThrow();
    return new StoreView(
        KeyIndex.ofDamaged(tables.of(Kind.KEYS)),
        revision,
        /* appliedIndex= */ 0,
        /* pairBytes= */ 0,
        /* hash= */ 0,
        History.of(tables, revision, revision, 0, 0),
        ControlState.EMPTY,
        tables,
        StoreView.Discarded.NONE);
  }

  private StoreView readGroups(
      List<BlockMark> marks, BlockMark.Source content, long revisionMin, ControlState control)
      throws IOException {
    Tree pairs = Tree.EMPTY;
    long revision = revisionMin;
    long hash = 0;
    boolean hasLastGroup = false;
    for (BlockMark mark : marks) {
      byte[] group = mark.label().isEmpty() || hasLastGroup ? null : mark.read(content);
      if (group == null) {
        continue;
      }
      ByteReader label = new ByteReader("the label of a group", mark.label());
      long countBefore = label.varint("count");
      long countThrough = label.varint("count");
      SnapshotInput in = new SnapshotInput(new ByteArrayInputStream(group));
      for (long i = countBefore; i < countThrough; i++) {
        KeyValue pair = PairCodec.read(in, Long.MAX_VALUE, Bytes.EMPTY);
        pairs = pairs.with(pair);
        revision = Math.max(revision, pair.modRevision());
        hash += ContentHash.of(pair);
      }
      hasLastGroup = label.bool("is last");
    }
    return new StoreView(
        KeyIndex.of(pairs),
        revision,
        0,
        0,
        hash,
        History.EMPTY,
        control,
        TableSet.NONE,
        StoreView.Discarded.NONE);
  }

  /**
   * Rebuilds what is damaged in the tables' indexes. If the key tables have lost entries, derives
   * the keys from the change tables, and uses them if they have the hash that the snapshot records.
   *
   * @param scratch an empty builder, whose files must remain until the store has been copied
   */
  public void rebuildIndexes(StoreBuilder scratch, long batchBytesMax) throws IOException {
    StoreView view = store.view();
    boolean isDoubtful = false;
    for (Kind kind : Kind.values()) {
      for (Table table : view.tables().of(kind)) {
        boolean isComplete = table.rebuildIndexIfDamaged();
        isDoubtful |= !isComplete && (kind == Kind.KEYS || kind == Kind.LEASED);
      }
    }
    if (isDoubtful && hasHead) {
      ReadableCopy.make(view, hasHead, scratch, batchBytesMax);
      StoreView copy = scratch.view();
      if (copy.hash() == view.hash()) {
        store.publish(
            view.withTables(
                view.tables(), copy.tree(), copy.leases().attachments(), view.history(), 0));
      }
    }
  }

  /**
   * Copies the store to an empty builder, and compacts that at the store's revision.
   *
   * @param batchBytesMax the memory for sorting keys; less memory needs more scans
   */
  public ReadableCopy.Losses copy(StoreBuilder to, long batchBytesMax) throws IOException {
    return ReadableCopy.make(store.view(), hasHead, to, batchBytesMax);
  }
}
