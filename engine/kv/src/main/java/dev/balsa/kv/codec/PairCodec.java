package dev.balsa.kv.codec;

import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.kv.requests.KeyValue;
import java.io.IOException;

/** Reads and writes a pair with its value in a snapshot. */
public final class PairCodec {
  private PairCodec() {}

  /** Writes a pair that has its value. */
  public static void write(KeyValue pair, ByteWriter out) {
    Check.that(
        pair.key().length() <= SnapshotInput.BYTES_MAX
            && pair.valueLength() <= SnapshotInput.BYTES_MAX,
        "key or value is too large for a snapshot");
    writeFields(pair, out);
    out.varint(pair.sub());
  }

  /** Writes the fields that snapshots and responses have in common. */
  static void writeFields(KeyValue pair, ByteWriter out) {
    out.bytes(pair.key());
    out.varint(pair.valueLength());
    for (int i = 0; i < pair.valueChunkCount(); i++) {
      out.raw(pair.valueChunk(i));
    }
    out.varint(pair.createRevision());
    out.varint(pair.modRevision());
    out.varint(pair.version());
    out.varint(pair.lease());
  }

  /** Reads a pair whose key follows {@code before} and that was written by a revision. */
  public static KeyValue read(SnapshotInput in, long revision, Bytes before) throws IOException {
    Bytes key = in.key();
    if (key.compareTo(before) <= 0) {
      throw in.malformed("has the key " + key + " after the key " + before);
    }
    Bytes value = in.value();
    long createRevision = in.varint("a create revision", 2, revision);
    long modRevision = in.varint("a mod revision", createRevision, revision);
    long version = in.varint("a version", 1, Long.MAX_VALUE);
    return new KeyValue(
        key,
        value,
        createRevision,
        modRevision,
        version,
        in.varint(),
        (int) in.varint("a sub-revision", 0, Integer.MAX_VALUE));
  }
}
