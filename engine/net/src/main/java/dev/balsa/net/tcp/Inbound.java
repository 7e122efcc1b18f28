package dev.balsa.net.tcp;

import dev.balsa.core.ByteReader;
import dev.balsa.core.Bytes;
import dev.balsa.core.Message;
import dev.balsa.log.directory.Identity;
import dev.balsa.net.NetEvent;
import dev.balsa.net.NetEvent.Direction;
import dev.balsa.net.wire.FragmentAssembler;
import dev.balsa.net.wire.Frame;
import dev.balsa.net.wire.FrameType;
import dev.balsa.net.wire.HelloFrame;
import dev.balsa.net.wire.MessageCodec;
import dev.balsa.net.wire.RefusalFrame;
import dev.balsa.net.wire.RefusedException;
import dev.balsa.net.wire.WireFormatException;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.Transport;
import dev.balsa.node.admission.Former;
import dev.balsa.node.admission.Hello;
import dev.balsa.node.admission.RefusalReason;
import dev.balsa.node.admission.Verdict;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An inbound connection, which is unauthenticated until its handshake completes. Confined to the
 * event loop.
 */
final class Inbound implements Connection.Owner {
  private final NetContext net;
  private final Acceptor acceptor;
  private final FragmentAssembler assembler;
  private final Connection connection;
  private final Timer timer;
  private @Nullable Identity member;
  private boolean lost;
  private boolean called;
  private long asked;
  private long askedNanos;
  private boolean sign;

  Inbound(NetContext net, Acceptor acceptor) {
    this.net = net;
    this.acceptor = acceptor;
    this.assembler = new FragmentAssembler(net.limits().sizes().messageBytesMax());
    this.timer = new Timer(net.loop());
    this.connection = net.connection(this);
  }

  Connection connection() {
    return connection;
  }

  /** Returns the remote member, or null until the handshake completes. */
  @Nullable Identity member() {
    return member;
  }

  @Override
  public void opened(Connection opened) {
    int millis = net.limits().times().handshakeMillis();
    timer.set(
        millis,
        () ->
            refuse(
                0,
                new RefusalFrame(RefusalReason.TIMEOUT, "no handshake within " + millis + " ms")));
    acceptor.opened(this);
  }

  @Override
  public void frame(Connection from, Frame frame) throws WireFormatException {
    Identity other = member;
    if (other == null) {
      if (called) {
        throw new WireFormatException("a " + frame.type() + " frame after a CALL");
      }
      if (frame.type() == FrameType.CALL) {
        call(Bytes.wrap(frame.body()));
        return;
      }
      if (frame.type() != FrameType.HELLO) {
        throw new WireFormatException("the first frame is " + frame.type() + "; it must be HELLO");
      }
      hello(frame);
      return;
    }
    switch (frame.type()) {
      case MESSAGE -> deliver(other, frame, frame.body());
      case FRAGMENT -> {
        byte[] whole = assembler.add(frame.body());
        if (whole != null) {
          deliver(other, frame, whole);
        }
      }
      case PING -> {
        if (frame.body().length != 8) {
          throw new WireFormatException(
              "a PING of " + frame.body().length + " bytes; it must have 8");
        }
        connection.send(FrameType.PONG, out -> out.writeBytes(frame.body()));
      }
      case REFUSED -> {
        RefusalFrame refusal = RefusalFrame.decode(frame.body());
        net.refused(Direction.INBOUND, true, other.memberId(), connection, refusal);
        net.heardRefusal(refusal);
        connection.close(refusal.text());
      }
      case PONG -> {
        if (asked == 0) {
          throw new WireFormatException("unsolicited PONG frame");
        }
        sign |= Arrays.equals(frame.body(), question());
      }
      case NO_GROUP -> {
        FrameRules.noGroup(net, frame);
        net.noGroup(frame.groupId(), other.memberId());
      }
      case HELLO, WELCOME, CALL, REPLY ->
          throw new WireFormatException(
              "a " + frame.type() + " frame after the handshake on an inbound connection");
    }
  }

  /** The connection remains pending, so the handshake limits also apply to calls. */
  private void call(Bytes body) throws WireFormatException {
    if (body.length() < Long.BYTES) {
      throw new WireFormatException(
          "a CALL of " + body.length() + " bytes is too short for a caller ID");
    }
    called = true;
    ByteReader in = new ByteReader("a call", body);
    long caller = in.anyLong("caller");
    String objection = net.certified(connection).objection(caller);
    if (objection != null) {
      refuse(0, new RefusalFrame(RefusalReason.WRONG_CERTIFICATE, objection));
      return;
    }
    timer.set(PeerCalls.ANSWER_MILLIS_MAX, () -> connection.close("the call timed out"));
    Bytes request = in.rest();
    if (request.equals(PeerCalls.BOOTSTRAP_ID)) {
      connection.send(FrameType.REPLY, out -> out.writeLong(net.bootstrapId()));
      return;
    }
    acceptor
        .calls()
        .answer(caller, request)
        .whenCompleteAsync(
            (reply, failure) -> {
              if (failure == null) {
                connection.send(FrameType.REPLY, out -> out.writeBytes(reply.toArray()));
              } else {
                connection.closeAfter(
                    new RefusalFrame(RefusalReason.MALFORMED, WireFormatException.text(failure)));
              }
            },
            net::execute);
  }

  private void hello(Frame frame) throws WireFormatException {
    long claimed = 0;
    Identity other;
    Verdict.Admit admitted;
    try {
      Hello hello = HelloFrame.decode(frame.body()).hello();
      other = hello.identity();
      claimed = other.memberId();
      admitted = net.admit(hello, connection);
    } catch (RefusedException e) {
      refuse(claimed, e.refusal());
      return;
    }
    timer.cancel();
    member = other;
    connection.establish(net.limits().sizes().frameBytesMax(), acceptor.established(this, other));
    connection.send(FrameType.WELCOME, net.hello(claimed)::encode);
    net.tell(new NetEvent.Connected(other.memberId(), Direction.INBOUND, connection.remote()));
    if (admitted.restarted()) {
      net.memberRestarted(other);
    }
    net.memberRuns(claimed);
  }

  private void deliver(Identity from, Frame frame, byte[] body) throws WireFormatException {
    Transport.Receiver receiver = net.groups().of(frame.groupId());
    if (receiver == null && net.groups().isMany()) {
      connection.sendNoGroup(frame.groupId());
      return;
    }
    if (receiver == null) {
      throw new WireFormatException(
          "a message for group "
              + frame.groupId()
              + "; this connection serves group "
              + net.settings().groupId());
    }
    PeerMessage decoded = MessageCodec.decode(body);
    if (decoded instanceof PeerMessage.Consensus consensus) {
      Message message = consensus.message();
      long own = net.settings().identity().memberId();
      if (message.from() != from.memberId() || message.to() != own) {
        throw new WireFormatException(
            "a message from member "
                + message.from()
                + " to "
                + message.to()
                + "; this connection is from member "
                + from.memberId()
                + " to "
                + own);
      }
    }
    net.received(receiver, from.memberId(), decoded);
  }

  /**
   * Sends a liveness probe, unless one was already sent for this token.
   *
   * @param later identifies the member's new incarnation that triggered the probe
   */
  void ask(long later, long nowNanos) {
    if (asked != later) {
      asked = later;
      askedNanos = nowNanos;
      sign = false;
      connection.send(FrameType.PING, out -> out.writeBytes(question()));
    }
  }

  /** Returns the result of the liveness probe. */
  Former.Sign sign(long later, long nowNanos) {
    long patienceNanos = TimeUnit.MILLISECONDS.toNanos(2L * net.limits().times().pingMillis());
    if (connection.isClosing()) {
      return Former.Sign.MISSING;
    }
    if (asked != later) {
      return Former.Sign.AWAITED;
    }
    if (sign) {
      return Former.Sign.GIVEN;
    }
    return nowNanos - askedNanos < patienceNanos ? Former.Sign.AWAITED : Former.Sign.MISSING;
  }

  private byte[] question() {
    return ByteBuffer.allocate(Long.BYTES).putLong(asked).array();
  }

  /** Closes a connection whose handshake failed, and reports the reason on both sides. */
  void refuse(long claimed, RefusalFrame refusal) {
    if (!connection.isClosing()) {
      net.refused(Direction.INBOUND, false, claimed, connection, refusal);
      connection.closeAfter(refusal);
    }
  }

  @Override
  public RefusalFrame malformed(Connection from, WireFormatException cause) {
    RefusalFrame refusal =
        new RefusalFrame(RefusalReason.MALFORMED, WireFormatException.text(cause));
    if (member == null) {
      net.refused(Direction.INBOUND, false, 0, connection, refusal);
    }
    return refusal;
  }

  @Override
  public void closed(Connection from, String reason) {
    timer.cancel();
    acceptor.closed(this);
    lose(reason);
  }

  /** Reports the disconnect, once, and closes the connection. */
  void lose(String reason) {
    Identity other = member;
    if (other != null && !lost) {
      lost = true;
      if (!net.isClosed()) {
        net.tell(new NetEvent.Disconnected(other.memberId(), Direction.INBOUND, reason));
        net.disconnected(other.memberId());
      }
    }
    connection.close(reason);
  }

  @Override
  public void untrusted(Connection from, String text) {
    if (member == null) {
      RefusalFrame refusal = new RefusalFrame(RefusalReason.NOT_TRUSTED, text);
      net.refused(Direction.INBOUND, false, 0, connection, refusal);
    }
  }

  @Override
  public void failed(String text, Throwable cause) {
    net.failed(text, cause);
  }

  /** Closes the connection if it is idle. The dialer sends pings, so a live connection never is. */
  void tick(long nowNanos) {
    if (!connection.isClosing()
        && connection.silentNanos(nowNanos)
            > TimeUnit.MILLISECONDS.toNanos(net.limits().times().idleMillis())) {
      connection.close("no data received for " + net.limits().times().idleMillis() + " ms");
    }
  }
}
