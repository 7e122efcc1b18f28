package dev.balsa.kv.history;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.TableCursor;
import dev.balsa.kv.table.TableWriter;
import dev.balsa.kv.table.TolerantScan.Row;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Converts between a change and an entry of a change table. */
final class ChangeCodec {
  /*
   * An entry consists of:
   * - key: the change's address, which is its revision and sub-revision in big-endian order
   * - weight: Change.sizeBytes()
   * - payload: the kind, the key, the metadata of the new pair if there is one, and the address and
   *   metadata of the replaced pair if there is one
   * - value: the new pair's value
   */

  /** The approximate size of an entry without its key and value, in bytes. */
  private static final int ENTRY_BYTES = 48;

  private static final int REPLACES = 1;
  private static final int PUTS = 2;

  private ChangeCodec() {}

  static Bytes address(long revision, int sub) {
    return Bytes.wrap(
        ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(revision).putInt(sub).array());
  }

  static long revision(Bytes address) {
    return ByteBuffer.wrap(address.sharedArray()).getLong(address.sharedOffset());
  }

  static int sub(Bytes address) {
    return ByteBuffer.wrap(address.sharedArray()).getInt(address.sharedOffset() + Long.BYTES);
  }

  /** Returns the approximate size of an entry in bytes. */
  static long entryBytes(Bytes key, int valueLength) {
    return (long) ENTRY_BYTES + key.length() + valueLength;
  }

  /** Returns the entry of a change. Only its new pair must have a value. */
  static Row row(Change change) {
    KeyValue after = change.after();
    return new Row(
        address(change.revision(), change.sub()),
        change.sizeBytes(),
        payload(change),
        after == null ? Bytes.EMPTY : after.value());
  }

  /** Appends the {@link #row} of a change to a table, without copying its value. */
  static void write(Change change, TableWriter table) throws IOException {
    KeyValue after = change.after();
    if (after == null) {
      table.add(row(change));
    } else {
      table.add(
          address(change.revision(), change.sub()), change.sizeBytes(), payload(change), after);
    }
  }

  private static Bytes payload(Change change) {
    KeyValue before = change.before();
    KeyValue after = change.after();
    ByteWriter payload = new ByteWriter(ENTRY_BYTES + change.key().length());
    payload.octet((before != null ? REPLACES : 0) | (after != null ? PUTS : 0)).bytes(change.key());
    if (after != null) {
      write(after, payload);
    }
    if (before != null) {
      write(before, payload.varint(change.revision() - before.modRevision()).varint(before.sub()));
    }
    return payload.written();
  }

  private static void write(KeyValue pair, ByteWriter out) {
    out.varint(pair.valueLength()).varint(Integer.toUnsignedLong(pair.valueCrc()));
    out.varint(pair.modRevision() - pair.createRevision()).varint(pair.version());
    out.varint(pair.lease());
  }

  /** Returns the change at a cursor, without values. */
  static Change read(TableCursor entry) {
    return read(entry.key(), entry.payload());
  }

  static Change read(Bytes address, Bytes payload) {
    long revision = revision(address);
    int sub = sub(address);
    ByteReader in = new ByteReader("a change", payload);
    int kind = in.octet("kind");
    Bytes key = in.bytes("key");
    KeyValue after = (kind & PUTS) == 0 ? null : read(in, key, revision, sub);
    KeyValue before =
        (kind & REPLACES) == 0
            ? null
            : read(in, key, revision - in.varint("revision"), (int) in.varint("sub-revision"));
    return new Change(revision, sub, key, before, after);
  }

  private static KeyValue read(ByteReader in, Bytes key, long revision, int sub) {
    return KeyValue.unloaded(
        key,
        (int) in.varint("value length"),
        (int) in.varint("value checksum"),
        revision - in.varint("create revision"),
        revision,
        in.varint("version"),
        in.varint("lease"),
        sub);
  }
}
