package dev.balsa.node.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.Message.AppendEntries;
import dev.balsa.node.PeerMessage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SendQueueTest {
  private static final long OVERTAKE_NANOS = 10;

  private final SendQueue<QueuedMessage> sendQueue = new SendQueue<>(OVERTAKE_NANOS);

  /** Adds a heartbeat ("h") or entries ("b") after index 7; the number in the name is the round. */
  private QueuedMessage add(String name, long nowNanos) {
    int round = Integer.parseInt(name.substring(1));
    List<Entry> entries =
        name.charAt(0) == 'h' ? List.of() : List.of(new Entry(8, 1, EntryKind.NO_OP, Bytes.EMPTY));
    var message =
        new PeerMessage.Consensus(new AppendEntries(1, 2, 1, 7, 1, entries, 5, round, 3, 6));
    var queued = new QueuedMessage(message, (int) message.memoryBytes());
    sendQueue.add(queued, nowNanos);
    return queued;
  }

  private List<AppendEntries> drain(long nowNanos) {
    List<AppendEntries> sent = new ArrayList<>();
    for (var next = sendQueue.peek(nowNanos); next != null; next = sendQueue.peek(nowNanos)) {
      sent.add((AppendEntries) ((PeerMessage.Consensus) sendQueue.remove(next)).message());
    }
    return sent;
  }

  private List<String> order(long nowNanos) {
    return drain(nowNanos).stream()
        .map(sent -> (sent.entries().isEmpty() ? "h" : "b") + sent.round())
        .toList();
  }

  private void addAll() {
    for (String name : List.of("b1", "h2", "b3", "h4", "b5")) {
      add(name, 0);
    }
  }

  @Test
  void preservesOrderOnUncongestedLink() {
    addAll();
    assertThat(order(1_000)).containsExactly("b1", "h2", "b3", "h4", "b5");
  }

  @Test
  void urgentMessagesOvertakeAfterDelayOnCongestedLink() {
    addAll();
    sendQueue.settle();
    add("h6", 5);
    assertThat(order(OVERTAKE_NANOS)).containsExactly("h2", "h4", "b1", "b3", "b5", "h6");
  }

  @Test
  void urgentMessagesKeepOrderBeforeDelay() {
    addAll();
    sendQueue.settle();
    assertThat(order(OVERTAKE_NANOS - 1)).containsExactly("b1", "h2", "b3", "h4", "b5");
  }

  @Test
  void congestionClearsWhenQueueIsEmpty() {
    addAll();
    sendQueue.settle();
    order(0);
    sendQueue.settle();
    addAll();
    assertThat(order(1_000)).containsExactly("b1", "h2", "b3", "h4", "b5");
  }

  @Test
  void weightIsSumOfQueuedMessages() {
    assertThat(sendQueue.weight()).isZero();
    QueuedMessage bulk = add("b1", 0);
    QueuedMessage heartbeat = add("h2", 0);
    assertThat(sendQueue.weight()).isEqualTo(bulk.weight() + heartbeat.weight());
    order(0);
    assertThat(sendQueue.weight()).isZero();
    assertThat(sendQueue.isEmpty()).isTrue();
  }

  @Test
  void onlyHeartbeatThatOvertakesEntriesLosesPosition() {
    add("h1", 0);
    add("b2", 0);
    add("h3", 0);
    add("h4", 5);
    sendQueue.settle();
    List<AppendEntries> sent = drain(OVERTAKE_NANOS);
    assertThat(sent).extracting(AppendEntries::prevLogIndex).containsExactly(7L, 0L, 7L, 7L);
    assertThat(sent.get(1)).isEqualTo(new AppendEntries(1, 2, 1, 0, 0, List.of(), 5, 3, 3, 6));
  }

  @Test
  void heartbeatThatOvertakesOtherPayloadsKeepsPosition() {
    add("b1", 0);
    drain(0);
    var proposal = new PeerMessage.ForwardedProposal(2, List.of(Bytes.utf8("command")));
    sendQueue.add(new QueuedMessage(proposal, (int) proposal.memoryBytes()), 0);
    add("h3", 0);
    sendQueue.settle();
    assertThat(sendQueue.remove(sendQueue.peek(OVERTAKE_NANOS)))
        .isEqualTo(
            new PeerMessage.Consensus(new AppendEntries(1, 2, 1, 7, 1, List.of(), 5, 3, 3, 6)));
  }
}
