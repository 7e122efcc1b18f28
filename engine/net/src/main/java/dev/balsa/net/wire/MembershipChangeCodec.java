package dev.balsa.net.wire;

import dev.balsa.core.ByteReader;
import dev.balsa.node.ChangeRequest;
import dev.balsa.node.ChangeRequest.Kind;
import dev.balsa.node.PeerMessage.ForwardedChange;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse.Outcome;
import dev.balsa.node.RequestException.NotDone.Obstacle;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.List;

/** Encodes and decodes forwarded membership changes and their responses. */
final class MembershipChangeCodec {
  /** The position in these lists is the wire number, so only append to them. */
  private static final List<Kind> KINDS = List.of(Kind.values());

  private static final List<Obstacle> OBSTACLES = List.of(Obstacle.values());

  private static final List<Outcome> OUTCOMES =
      List.of(Outcome.DONE, Outcome.RETRY, Outcome.REJECTED, Outcome.UNKNOWN);

  private MembershipChangeCodec() {}

  static long measure(ForwardedChange m) {
    return 8L + 1 + 8 + 4 + ByteBufUtil.utf8Bytes(m.change().address()) + 8 + 8 + 1 + 8 + 1;
  }

  static long measure(ForwardedChangeResponse m) {
    return 8L + 1 + 1 + 4 + ByteBufUtil.utf8Bytes(m.text());
  }

  static void encode(ForwardedChange m, ByteBuf out) {
    out.writeLong(m.id());
    out.writeByte(KINDS.indexOf(m.change().kind()));
    out.writeLong(m.change().member());
    encode(m.change().address(), out);
    out.writeLong(m.change().replaced());
    out.writeLong(m.knownIndex());
    out.writeBoolean(m.mayWait());
    out.writeLong(m.caughtUpIndex());
    out.writeByte(m.levelMax());
  }

  static void encode(ForwardedChangeResponse m, ByteBuf out) {
    out.writeLong(m.id());
    out.writeByte(OUTCOMES.indexOf(m.outcome()));
    out.writeByte(m.obstacle() == null ? 0 : OBSTACLES.indexOf(m.obstacle()) + 1);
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
        new ChangeRequest(
            kind(in),
            in.member("member"),
            in.text("address", in.size("address")),
            in.count("replaced")),
        in.count("knownIndex"),
        in.bool("mayWait"),
        in.count("caughtUpIndex"),
        in.octet("levelMax"));
  }

  static ForwardedChangeResponse response(ByteReader in) {
    long id = in.anyLong("id");
    int number = in.octet("outcome");
    Outcome outcome = number < OUTCOMES.size() ? OUTCOMES.get(number) : Outcome.UNKNOWN;
    int obstacle = in.octet("obstacle");
    if (obstacle > OBSTACLES.size()) {
      throw in.malformed("obstacle " + obstacle + " is unknown to this version");
    }
    return new ForwardedChangeResponse(
        id,
        outcome,
        obstacle == 0 ? null : OBSTACLES.get(obstacle - 1),
        in.text("text", in.size("text")));
  }

  private static Kind kind(ByteReader in) {
    int number = in.octet("change");
    if (number >= KINDS.size()) {
      throw in.malformed("change " + number + " is unknown to this version");
    }
    return KINDS.get(number);
  }
}
