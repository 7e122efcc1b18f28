package dev.balsa.lab.lesson;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Message;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SingleStepBacktrackingTest {
  private static final long STEP_NANOS = 100_000_000;

  /** A transport that records sent messages. */
  private static final class Wire implements Transport {
    private final List<PeerMessage> sent = new ArrayList<>();
    private Receiver receiver = (from, message) -> {};
    private boolean closed;

    @Override
    public void start(Receiver newReceiver) {
      receiver = newReceiver;
    }

    @Override
    public void send(long to, PeerMessage message) {
      sent.add(message);
    }

    @Override
    public boolean isConnected(long member) {
      return member == 2;
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  private static final class RecordingReceiver implements Transport.Receiver {
    private final List<PeerMessage> heard = new ArrayList<>();
    private final List<Long> lost = new ArrayList<>();

    @Override
    public void received(long from, PeerMessage message) {
      heard.add(message);
    }

    @Override
    public void disconnected(long member) {
      lost.add(member);
    }
  }

  private final Wire wire = new Wire();
  private final RecordingReceiver receiver = new RecordingReceiver();
  private long nowNanos;
  private final SingleStepBacktracking between =
      new SingleStepBacktracking(wire, 100, () -> nowNanos);

  @BeforeEach
  void start() {
    between.start(receiver);
  }

  private static PeerMessage rejection(long from, long prevLogIndex, long hintIndex) {
    return new PeerMessage.Consensus(
        new Message.AppendEntriesResponse(from, 1, 7, 4, false, prevLogIndex, 0, 3, hintIndex));
  }

  private Message.AppendEntriesResponse receive(PeerMessage message, long from) {
    wire.receiver.received(from, message);
    PeerMessage last = Objects.requireNonNull(receiver.heard.getLast());
    return (Message.AppendEntriesResponse) ((PeerMessage.Consensus) last).message();
  }

  @Test
  void removesHintFromRejection() {
    Message.AppendEntriesResponse heard = receive(rejection(3, 10, 4), 3);
    assertThat(heard.prevLogIndex()).isEqualTo(10);
    assertThat(heard.hintIndex()).isEqualTo(9);
    assertThat(heard.hintTerm()).isEqualTo(Long.MAX_VALUE);
    assertThat(heard.success()).isFalse();
    assertThat(heard.round()).isEqualTo(4);
  }

  @Test
  void rejectionDuringPauseDoesNotMoveNextIndex() {
    receive(rejection(3, 10, 4), 3);
    nowNanos = STEP_NANOS - 1;
    assertThat(receive(rejection(3, 9, 4), 3).prevLogIndex()).isZero();
    assertThat(receive(rejection(2, 9, 4), 2).prevLogIndex()).isEqualTo(9);
    nowNanos = STEP_NANOS;
    assertThat(receive(rejection(3, 9, 4), 3).prevLogIndex()).isEqualTo(9);
  }

  @Test
  void forwardsOtherMessagesUnchanged() {
    PeerMessage success =
        new PeerMessage.Consensus(new Message.AppendEntriesResponse(3, 1, 7, 4, true, 3, 10, 0, 0));
    PeerMessage read = new PeerMessage.ForwardedRead(5, 1);
    wire.receiver.received(3, success);
    wire.receiver.received(3, read);
    wire.receiver.disconnected(2);
    assertThat(receiver.heard).containsExactly(success, read);
    assertThat(receiver.lost).containsExactly(2L);
    between.send(3, read);
    assertThat(wire.sent).containsExactly(read);
    assertThat(between.isConnected(2)).isTrue();
    assertThat(between.isConnected(3)).isFalse();
    between.close();
    assertThat(wire.closed).isTrue();
  }
}
