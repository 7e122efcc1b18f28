package dev.balsa.net.wire;

import dev.balsa.core.ByteReader;
import dev.balsa.node.PeerMessage.ForwardedRead;
import dev.balsa.node.PeerMessage.ForwardedReadResponse;
import io.netty.buffer.ByteBuf;

/** Encodes and decodes forwarded reads and their responses. */
final class ReadCodec {
  static final int REQUEST_BYTES = 2 * 8;
  static final int RESPONSE_BYTES = 8 + 1 + 3 * 8;

  private ReadCodec() {}

  static void encode(ForwardedRead m, ByteBuf out) {
    out.writeLong(m.id());
    out.writeLong(m.term());
  }

  static void encode(ForwardedReadResponse m, ByteBuf out) {
    out.writeLong(m.id());
    out.writeByte(RejectionCodec.number(m.rejection()));
    out.writeLong(m.readIndex());
    out.writeLong(m.term());
    out.writeLong(m.leader());
  }

  static ForwardedRead request(ByteReader in) {
    return new ForwardedRead(in.anyLong("id"), in.count("term"));
  }

  static ForwardedReadResponse response(ByteReader in) {
    return new ForwardedReadResponse(
        in.anyLong("id"),
        RejectionCodec.read(in),
        in.count("readIndex"),
        in.count("term"),
        in.count("leader"));
  }
}
