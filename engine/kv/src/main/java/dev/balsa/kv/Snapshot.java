package dev.balsa.kv;

import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.kv.codec.PairCodec;
import dev.balsa.kv.codec.SnapshotInput;
import dev.balsa.kv.codec.SnapshotOutput;
import dev.balsa.kv.history.HistorySnapshot;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.tree.TreeBuilder;
import dev.balsa.log.UnsupportedFormatException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * The serialized form of a {@link StoreView}. Equal states produce identical bytes on every member.
 */
public final class Snapshot {
  /*
   * Format, with numbers encoded by ByteWriter:
   * - "balsakv" and a one-byte format version
   * - applied index and revision
   * - log time, leases, alarms, members and quotas (ControlState)
   * - history (HistorySnapshot)
   * - number of pairs
   * - each pair, in key order: length-prefixed key and value, create revision, mod revision,
   *   version, lease and sub-revision
   * - state hash
   * - CRC32C of all preceding bytes
   *
   * The checksum detects corruption after writing. The state hash is recomputed from the decoded
   * pairs, so it also detects a field that the format or the reader omits.
   */

  /** The format version. Everything after it may differ between versions. */
  static final int FORMAT = 5;

  /** The maximum number of pairs in a store. */
  static final int PAIRS_MAX = Integer.MAX_VALUE;

  private static final Bytes MAGIC = Bytes.utf8("balsakv");

  private Snapshot() {}

  static void write(StoreView view, OutputStream to) throws IOException {
    SnapshotOutput out = new SnapshotOutput(to);
    for (int i = 0; i < MAGIC.length(); i++) {
      out.buffer().octet(MAGIC.at(i));
    }
    out.buffer().octet(FORMAT);
    out.buffer().varint(view.appliedIndex());
    out.buffer().varint(view.revision());
    view.control().write(out);
    try {
      HistorySnapshot.write(view.history(), out);
      out.buffer().varint(view.keyCount());
      view.tree().scan(KeyRange.ALL, pair -> PairCodec.write(pair, out));
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
    out.buffer().varint(view.stateHash());
    out.end();
  }

  /**
   * Reads a view, consuming the entire stream.
   *
   * @throws IOException if the stream cannot be read or does not contain exactly one view
   */
  static StoreView read(InputStream from) throws IOException {
    SnapshotInput in = new SnapshotInput(from);
    readFormat(in);
    long appliedIndex = in.varint("the applied index", 0, Long.MAX_VALUE);
    long revision = in.varint("the revision", 1, Long.MAX_VALUE);
    ControlState control = readControl(in);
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
    long written = in.varint();
    in.end();
    StoreView view =
        new StoreView(
            tree.build(),
            revision,
            appliedIndex,
            sizeBytes,
            hash,
            history.linked(),
            control.withLeases(leases));
    if (view.stateHash() != written) {
      throw in.malformed(
          "has state hash %016x, but the computed hash is %016x"
              .formatted(written, view.stateHash()));
    }
    return view;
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
    int format = in.octet();
    if (format != FORMAT) {
      throw new UnsupportedFormatException("the snapshot of the key-value store", format, FORMAT);
    }
  }
}
