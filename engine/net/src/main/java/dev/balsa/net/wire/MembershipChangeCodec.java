package dev.balsa.net.wire;

import dev.balsa.core.ByteReader;
import dev.balsa.node.PeerMessage.ForwardedChange;
import dev.balsa.node.PeerMessage.ForwardedChange.Kind;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse.Outcome;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.List;

/** Encodes and decodes forwarded membership changes and their responses. */
final class MembershipChangeCodec {
  /** The position in these lists is the wire number, so only append to them. */
  private static final List<Kind> KINDS =
      List.of(
          Kind.ADD_VOTER, Kind.ADD_LEARNER, Kind.REMOVE, Kind.TRANSFER_LEADERSHIP, Kind.UPGRADE);

  private static final List<Outcome> OUTCOMES =
      List.of(Outcome.DONE, Outcome.RETRY, Outcome.REJECTED, Outcome.UNKNOWN);

  private MembershipChangeCodec() {}

  static long measure(ForwardedChange m) {
    return 8L + 1 + 8 + 4 + ByteBufUtil.utf8Bytes(m.address()) + 8 + 1;
  }

  static long measure(ForwardedChangeResponse m) {
    return 8L + 1 + 4 + ByteBufUtil.utf8Bytes(m.text());
  }

  static void encode(ForwardedChange m, ByteBuf out) {
    out.writeLong(m.id());
    out.writeByte(KINDS.indexOf(m.kind()));
    out.writeLong(m.member());
    encode(m.address(), out);
    out.writeLong(m.knownIndex());
    out.writeByte(m.levelMax());
  }

  static void encode(ForwardedChangeResponse m, ByteBuf out) {
    out.writeLong(m.id());
    out.writeByte(OUTCOMES.indexOf(m.outcome()));
    encode(m.text(), out);
  }

  private static void encode(String text, ByteBuf out) {
    int length = ByteBufUtil.utf8Bytes(text);
    out.writeInt(length);
    ByteBufUtil.reserveAndWriteUtf8(out, text, length);
  }

  static ForwardedChange request(ByteReader in) {
    return new ForwardedChange(
        in.anyLong("id"),
        kind(in),
        in.member("member"),
        in.text("address", in.size("address")),
        in.count("knownIndex"),
        in.octet("levelMax"));
  }

  static ForwardedChangeResponse response(ByteReader in) {
    long id = in.anyLong("id");
    int number = in.octet("outcome");
    Outcome outcome = number < OUTCOMES.size() ? OUTCOMES.get(number) : Outcome.UNKNOWN;
    return new ForwardedChangeResponse(id, outcome, in.text("text", in.size("text")));
  }

  private static Kind kind(ByteReader in) {
    int number = in.octet("change");
    if (number >= KINDS.size()) {
      throw in.malformed("change " + number + " is unknown to this version");
    }
    return KINDS.get(number);
  }
}
