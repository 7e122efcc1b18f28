package dev.balsa.net.wire;

import dev.balsa.core.ByteReader;
import dev.balsa.core.Bytes;
import dev.balsa.core.ConfigurationCodec;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.disk.ByteRange;
import dev.balsa.node.PeerMessage.SnapshotChunk;
import dev.balsa.node.PeerMessage.SnapshotChunkResponse;
import dev.balsa.node.PeerMessage.SnapshotSizes;
import io.netty.buffer.ByteBuf;
import java.util.List;

/** Encodes and decodes snapshot chunks and their responses. */
final class SnapshotCodec {
  private static final int RANGE_BYTES = 2 * 8;

  private SnapshotCodec() {}

  static long measure(SnapshotChunk chunk) {
    return 3L * 8 + 4 + configuration(chunk).length() + 3 * 8 + 2 * 4 + chunk.bytes().length();
  }

  static long measure(SnapshotChunkResponse response) {
    return 3 * 8 + 1 + 4 + (long) RANGE_BYTES * response.wanted().size();
  }

  static void encode(SnapshotChunk chunk, ByteBuf out) {
    out.writeLong(chunk.term());
    out.writeLong(chunk.meta().index());
    out.writeLong(chunk.meta().term());
    encode(configuration(chunk), out);
    out.writeLong(chunk.sizes().streamBytes());
    out.writeInt(chunk.sizes().listBytes());
    out.writeLong(chunk.sizes().filesBytes());
    out.writeLong(chunk.position());
    encode(chunk.bytes(), out);
  }

  static void encode(SnapshotChunkResponse response, ByteBuf out) {
    out.writeLong(response.index());
    out.writeLong(response.chunkEnd());
    out.writeLong(response.presentBytes());
    out.writeBoolean(response.durable());
    out.writeInt(response.wanted().size());
    for (ByteRange range : response.wanted()) {
      out.writeLong(range.from());
      out.writeLong(range.to());
    }
  }

  static SnapshotChunk chunk(ByteReader in) {
    long senderTerm = in.count("term");
    long index = in.count("lastIncludedIndex");
    long term = in.count("lastIncludedTerm");
    SnapshotMeta meta =
        new SnapshotMeta(
            index,
            term,
            ConfigurationCodec.decode(in.bytes("configuration", in.size("configuration"))));
    return new SnapshotChunk(
        senderTerm,
        meta,
        new SnapshotSizes(in.count("streamBytes"), in.size("listBytes"), in.count("filesBytes")),
        in.count("position"),
        in.bytes("piece", in.size("piece")));
  }

  static SnapshotChunkResponse response(ByteReader in) {
    long index = in.count("index");
    long chunkEnd = in.count("chunkEnd");
    long presentBytes = in.count("presentBytes");
    boolean durable = in.bool("durable");
    ByteRange[] wanted = new ByteRange[in.elements("wanted", RANGE_BYTES)];
    for (int i = 0; i < wanted.length; i++) {
      wanted[i] = new ByteRange(in.count("from"), in.count("to"));
    }
    return new SnapshotChunkResponse(index, chunkEnd, presentBytes, List.of(wanted), durable);
  }

  private static Bytes configuration(SnapshotChunk chunk) {
    return ConfigurationCodec.encode(chunk.meta().configuration());
  }

  private static void encode(Bytes bytes, ByteBuf out) {
    out.writeInt(bytes.length());
    out.writeBytes(bytes.sharedArray(), bytes.sharedOffset(), bytes.length());
  }
}
