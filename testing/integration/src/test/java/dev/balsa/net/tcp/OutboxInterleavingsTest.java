package dev.balsa.net.tcp;

import static dev.balsa.interleavings.Interleavings.explore;
import static dev.balsa.interleavings.Schedule.concurrently;

import dev.balsa.interleavings.Interleavings;
import dev.balsa.interleavings.Schedule;
import dev.balsa.node.PeerMessage;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@FaultsTest
@ExtendWith(Interleavings.class)
@CampaignPart("threads")
class OutboxInterleavingsTest {
  private static final PeerMessage MESSAGE = new PeerMessage.SnapshotRequest(0);

  @Test
  void everyMessageIsDrainedOnceAndInOrderAfterAWakeUp() {
    explore(
        () -> {
          Outbox outbox = new Outbox();
          Semaphore wakeUps = new Semaphore(0);
          return concurrently(
                  () -> receive(outbox, wakeUps),
                  () -> send(outbox, wakeUps, 1, 2),
                  () -> send(outbox, wakeUps, 9))
              .getFirst();
        },
        "[1, 2, 9]",
        "[1, 9, 2]",
        "[9, 1, 2]");
  }

  private static boolean send(Outbox outbox, Semaphore wakeUps, int... sizes) {
    for (int size : sizes) {
      if (outbox.push(new Outgoing(null, MESSAGE, size))) {
        wakeUps.release();
      }
    }
    return true;
  }

  private static List<Integer> receive(Outbox outbox, Semaphore wakeUps) {
    List<Integer> sizes = new ArrayList<>();
    while (sizes.size() < 3) {
      Schedule.await(() -> wakeUps.availablePermits() > 0);
      wakeUps.acquireUninterruptibly();
      for (Outgoing next = outbox.drain(); next != null; next = next.next) {
        sizes.add(next.bytes);
      }
    }
    return sizes;
  }
}
