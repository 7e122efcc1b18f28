package dev.balsa.node.agents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.node.RecordingRunner;
import dev.balsa.node.agents.Mailbox.Lane;
import dev.balsa.node.agents.Mailbox.Limits;
import dev.balsa.node.agents.Mailbox.Outcome;
import dev.balsa.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/**
 * Tests that no message is lost, duplicated or reordered with many producers and a consumer that
 * parks when idle. Unlike the interleaving tests, it runs on the real memory model.
 */
class MailboxStressTest {
  private static final int PRODUCERS = 4;
  private static final int PIECES = 50_000;

  private record Piece(int producer, int number) {}

  @Test
  void deliversEveryMessageOnceInOrder() throws Exception {
    Parker parker = new Parker();
    Mailbox<Piece> mailbox = new Mailbox<>(new Limits(500, 1 << 20), new Limits(100, 1000));
    mailbox.setRunner(new RecordingRunner(parker::wake));
    List<CompletableFuture<Void>> producers = new ArrayList<>();
    for (int producer = 0; producer < PRODUCERS; producer++) {
      int who = producer;
      producers.add(
          CompletableFuture.runAsync(
              () -> produce(mailbox, who), task -> Thread.ofPlatform().start(task)));
    }
    int[] next = new int[PRODUCERS];
    List<Piece> mail = new ArrayList<>();
    for (int received = 0; received < PRODUCERS * PIECES; ) {
      if (mailbox.drain(mail) == 0) {
        parker.announce();
        if (mailbox.drain(mail) == 0) {
          // Longer than the timeout of the test, so that a lost wake-up fails it.
          parker.park(TimeUnit.HOURS.toNanos(1));
        }
        parker.revoke();
      }
      for (Piece piece : mail) {
        assertThat(piece.number()).isEqualTo(next[piece.producer()]++);
      }
      received += mail.size();
      mail.clear();
    }
    for (CompletableFuture<Void> producer : producers) {
      Await.result(producer);
    }
    assertThat(mailbox.close()).isEmpty();
  }

  private static void produce(Mailbox<Piece> mailbox, int producer) {
    for (int i = 0; i < PIECES; i++) {
      Piece piece = new Piece(producer, i);
      switch (producer % 3) {
        case 0 -> assertThat(mailbox.add(piece)).isTrue();
        case 1 -> offerUntilTaken(mailbox, Lane.PEER, piece);
        default -> offerUntilTaken(mailbox, Lane.CLIENT, piece);
      }
    }
  }

  private static void offerUntilTaken(Mailbox<Piece> mailbox, Lane lane, Piece piece) {
    while (mailbox.offer(lane, piece, 16) == Outcome.FULL) {
      LockSupport.parkNanos(10_000);
    }
  }
}
