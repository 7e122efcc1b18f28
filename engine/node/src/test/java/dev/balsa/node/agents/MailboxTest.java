package dev.balsa.node.agents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.RecordingRunner;
import dev.balsa.node.agents.Mailbox.Lane;
import dev.balsa.node.agents.Mailbox.Limits;
import dev.balsa.node.agents.Mailbox.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MailboxTest {
  private final Mailbox<String> mailbox = new Mailbox<>(new Limits(3, 100), new Limits(2, 1000));

  private List<String> drained() {
    List<String> mail = new ArrayList<>();
    mailbox.drain(mail);
    return mail;
  }

  @Test
  void heldMessagesDoNotWakeConsumer() {
    AtomicInteger woken = new AtomicInteger();
    mailbox.setRunner(new RecordingRunner(woken::incrementAndGet));
    mailbox.hold("later"::equals);
    mailbox.offer(Lane.CLIENT, "later", 1);
    assertThat(woken).hasValue(0);
    assertThat(mailbox.hasMessages()).isFalse();
    mailbox.offer(Lane.PEER, "now", 1);
    assertThat(woken).hasValue(1);
    assertThat(mailbox.hasMessages()).isTrue();
    assertThat(drained()).containsExactly("later", "now");
    mailbox.offer(Lane.CLIENT, "later", 1);
    mailbox.hold(null);
    assertThat(mailbox.hasMessages()).as("after the hold is lifted").isTrue();
  }

  @Test
  void drainsAllLanesInArrivalOrder() {
    mailbox.offer(Lane.PEER, "peer", 1);
    mailbox.add("own");
    mailbox.offer(Lane.CLIENT, "client", 1);
    mailbox.addAll(List.of("own2", "own3"), false);
    assertThat(drained()).containsExactly("peer", "own", "client", "own2", "own3");
    assertThat(drained()).isEmpty();
  }

  @Test
  void drainingAppendsAndCounts() {
    List<String> mail = new ArrayList<>(List.of("before"));
    mailbox.add("a");
    mailbox.add("b");
    assertThat(mailbox.drain(mail)).isEqualTo(2);
    assertThat(mailbox.drain(mail)).isZero();
    assertThat(mail).containsExactly("before", "a", "b");
  }

  @Test
  void limitsLaneByCount() {
    for (int i = 0; i < 3; i++) {
      assertThat(mailbox.offer(Lane.PEER, "m" + i, 1)).isEqualTo(Outcome.ACCEPTED);
    }
    assertThat(mailbox.offer(Lane.PEER, "m3", 1)).isEqualTo(Outcome.FULL);
    assertThat(drained()).containsExactly("m0", "m1", "m2");
    assertThat(mailbox.offer(Lane.PEER, "m4", 1)).isEqualTo(Outcome.ACCEPTED);
  }

  @Test
  void limitsLaneByBytes() {
    assertThat(mailbox.offer(Lane.PEER, "a", 60)).isEqualTo(Outcome.ACCEPTED);
    assertThat(mailbox.offer(Lane.PEER, "b", 41)).isEqualTo(Outcome.FULL);
    assertThat(mailbox.offer(Lane.PEER, "c", 40)).isEqualTo(Outcome.ACCEPTED);
    assertThat(drained()).containsExactly("a", "c");
    assertThat(mailbox.offer(Lane.PEER, "d", 100)).isEqualTo(Outcome.ACCEPTED);
  }

  @Test
  void emptyLaneAcceptsOversizedMessage() {
    assertThat(mailbox.offer(Lane.PEER, "large", 5000)).isEqualTo(Outcome.ACCEPTED);
    assertThat(mailbox.offer(Lane.PEER, "small", 1)).isEqualTo(Outcome.FULL);
  }

  @Test
  void fullLaneDoesNotAffectOthers() {
    mailbox.offer(Lane.CLIENT, "c0", 1);
    mailbox.offer(Lane.CLIENT, "c1", 1);
    assertThat(mailbox.offer(Lane.CLIENT, "c2", 1)).isEqualTo(Outcome.FULL);
    assertThat(mailbox.offer(Lane.PEER, "p", 1)).isEqualTo(Outcome.ACCEPTED);
  }

  @Test
  void neverRejectsInternalMessages() {
    List<String> many = IntStream.range(0, 100_000).mapToObj(Integer::toString).toList();
    many.forEach(piece -> assertThat(mailbox.add(piece)).isTrue());
    assertThat(drained()).isEqualTo(many);
  }

  @Test
  void closeRejectsNewMessagesAndReturnsRemaining() {
    mailbox.add("left");
    assertThat(mailbox.close()).containsExactly("left");
    assertThat(mailbox.add("late")).isFalse();
    assertThat(mailbox.addAll(List.of("late"), true)).isFalse();
    assertThat(mailbox.offer(Lane.PEER, "late", 1)).isEqualTo(Outcome.CLOSED);
    assertThat(mailbox.close()).isEmpty();
    assertThat(drained()).isEmpty();
  }
}
