package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.kv.codec.PairCodec;
import dev.balsa.kv.codec.SnapshotInput;
import dev.balsa.kv.codec.SnapshotOutput;
import dev.balsa.kv.history.History;
import dev.balsa.kv.history.HistorySnapshot;
import dev.balsa.kv.keys.KeyIndex;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.Table;
import dev.balsa.kv.table.TableName;
import dev.balsa.kv.table.TableSet;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.kv.tree.TreeBuilder;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.files.StateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The serialized form of a {@link StoreView}. Equal states produce identical bytes on every member.
 */
public final class Snapshot {
  /*
   * Format, with numbers encoded by ByteWriter:
   * - "balsakv" and the cluster level in one byte; everything after it may differ between levels
   * - applied index and revision
   * - log time, leases, alarms, members and quotas (ControlState)
   * - 0, or 1 if the pairs and the history are in tables
   * - history (HistorySnapshot)
   * - number of pairs
   * - each pair, in key order: length-prefixed key and value, create revision, mod revision,
   *   version, lease and sub-revision
   * - state hash
   * - CRC32C of all preceding bytes
   *
   * With tables, totals take the place of the history and the pairs: the leases' totals, the
   * history's totals, and the number, size and hash of the pairs.
   *
   * The checksum detects corruption after writing. The state hash is recomputed from the decoded
   * pairs, so it also detects a field that the format or the reader omits.
   */

  /** The maximum number of pairs in a store. */
  static final int PAIRS_MAX = Integer.MAX_VALUE;

  private static final Bytes MAGIC = Bytes.utf8("balsakv");

  private Snapshot() {}

  private static SnapshotOutput writeHead(int level, StoreView view, OutputStream to)
      throws IOException {
    SnapshotOutput out = new SnapshotOutput(to);
    for (int i = 0; i < MAGIC.length(); i++) {
      out.buffer().octet(MAGIC.at(i));
    }
    out.buffer().octet(level);
    out.buffer().varint(view.appliedIndex());
    out.buffer().varint(view.revision());
    view.control().write(out);
    return out;
  }

  /** Writes what remains of a view after its spill. */
  static void writeWithoutTables(int level, StoreView view, OutputStream to) throws IOException {
    SnapshotOutput out = writeHead(level, view, to);
    out.buffer().octet(1);
    view.leases().writeTotals(out);
    History history = view.history();
    out.buffer().varint(history.compactRevision());
    out.buffer().varint(history.size()).varint(history.sizeBytes());
    out.buffer().varint(view.keyCount()).varint(view.pairBytes()).varint(view.hash());
    out.buffer().varint(view.stateHash());
    out.end();
  }

  /** Writes the entire view. */
  static void write(int level, StoreView view, OutputStream to) throws IOException {
    SnapshotOutput out = writeHead(level, view, to);
    out.buffer().octet(0);
    try {
      HistorySnapshot.write(view.history(), out);
      out.buffer().varint(view.keyCount());
      view.tree().scan(KeyRange.ALL, pair -> PairCodec.write(view.load(pair), out));
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
    out.buffer().varint(view.stateHash());
    out.end();
  }

  /**
   * Reads a view, consuming the entire stream.
   *
   * @param files the files of the snapshot, or null if the caller has none
   * @param beforeKeys receives a history that is in tables, before any key table is read
   * @param isDamaged whether to read no key table, and so accept damaged ones
   * @throws IOException if the stream cannot be read or does not contain exactly one view
   */
  static StoreView read(
      InputStream from,
      @Nullable StateFiles files,
      TableSettings settings,
      Consumer<History> beforeKeys,
      boolean isDamaged)
      throws IOException {
    SnapshotInput in = new SnapshotInput(from);
    readFormat(in);
    long appliedIndex = in.varint("the applied index", 0, Long.MAX_VALUE);
    long revision = in.varint("the revision", 1, Long.MAX_VALUE);
    ControlState control = readControl(in);
    StoreView view;
    if (in.varint("the marker of tables", 0, 1) == 0) {
      view = readPairs(in, appliedIndex, revision, control);
    } else if (files == null) {
      throw in.malformed("cannot be read without its tables");
    } else {
      view =
          readTotals(
              in,
              appliedIndex,
              revision,
              control,
              open(in, files, settings),
              beforeKeys,
              isDamaged);
    }
    long written = in.varint();
    in.end();
    if (view.stateHash() != written) {
      throw in.malformed(
          "has state hash %016x, but the computed hash is %016x"
              .formatted(written, view.stateHash()));
    }
    return view;
  }

  private static TableSet open(SnapshotInput in, StateFiles files, TableSettings settings)
      throws IOException {
    try {
      return TableSet.NONE.with(files, settings.cache());
    } catch (IllegalArgumentException unknown) {
      throw in.malformed("has an unknown file (" + unknown.getMessage() + ")");
    }
  }

  private static StoreView readTotals(
      SnapshotInput in,
      long appliedIndex,
      long revision,
      ControlState control,
      TableSet tables,
      Consumer<History> beforeKeys,
      boolean isDamaged)
      throws IOException {
    Leases leases = control.leases().readTotals(in);
    History history =
        History.of(
            tables,
            revision,
            in.varint("the compact revision", 0, revision),
            in.varint("the number of changes", 0, Long.MAX_VALUE),
            in.varint("the size of the changes", 0, Long.MAX_VALUE));
    beforeKeys.accept(history);
    Function<List<Table>, KeyIndex> index =
        isDamaged ? KeyIndex::ofDamaged : KeyIndex.EMPTY::withTables;
    leases = leases.withAttachments(index.apply(tables.of(TableName.Kind.LEASED)));
    KeyIndex keys = index.apply(tables.of(TableName.Kind.KEYS));
    long count = in.varint("the number of pairs", 0, Long.MAX_VALUE);
    if (!isDamaged && keys.size() != count) {
      throw in.malformed("has " + count + " keys, but its tables have " + keys.size());
    }
    return new StoreView(
        keys,
        revision,
        appliedIndex,
        in.varint("the size of the pairs", 0, Long.MAX_VALUE),
        in.varint(),
        history,
        control.withLeases(leases),
        tables,
        StoreView.Discarded.NONE);
  }

  private static StoreView readPairs(
      SnapshotInput in, long appliedIndex, long revision, ControlState control) throws IOException {
    Leases leases = control.leases();
    HistorySnapshot history = new HistorySnapshot(in, revision);
    int count = (int) in.varint("the number of pairs", 0, PAIRS_MAX);
    TreeBuilder tree = new TreeBuilder(count);
    long sizeBytes = 0;
    long hash = 0;
    Bytes before = Bytes.EMPTY;
    for (int i = 0; i < count; i++) {
      KeyValue pair = PairCodec.read(in, revision, before);
      tree.add(pair);
      history.link(pair);
      if (pair.lease() != 0) {
        if (leases.get(pair.lease()) == null) {
          throw in.malformed("has a key attached to unknown lease " + pair.lease());
        }
        leases = leases.attached(pair);
      }
      sizeBytes += pair.heapBytes();
      hash += ContentHash.of(pair);
      before = pair.key();
    }
    return new StoreView(
        KeyIndex.of(tree.build()),
        revision,
        appliedIndex,
        sizeBytes,
        hash,
        history.linked(),
        control.withLeases(leases));
  }

  private static ControlState readControl(SnapshotInput in) throws IOException {
    try {
      return ControlState.read(in);
    } catch (MalformedBytesException malformed) {
      throw in.malformed("has a malformed section (" + malformed.getMessage() + ")");
    }
  }

  private static void readFormat(SnapshotInput in) throws IOException {
    for (int i = 0; i < MAGIC.length(); i++) {
      if (in.octet() != MAGIC.at(i)) {
        throw in.malformed("does not begin with \"" + MAGIC.utf8() + '"');
      }
    }
    int level = in.octet();
    if (!ClusterLevel.isKnown(level)) {
      throw new UnsupportedFormatException(
          "the snapshot of the key-value store", level, ClusterLevel.LATEST);
    }
  }
}
