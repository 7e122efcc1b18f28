package dev.balsa.net.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.Message;
import dev.balsa.core.RoleName;
import dev.balsa.log.LogSettings;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.net.NetListener;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.NodeObserver;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import dev.balsa.testing.filesystem.MemoryVolume;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * A leader with a hung disk must step down (B48). Nodes, threads, and sockets are real. The files
 * are in memory, and one member's syncs block until the test releases them.
 */
@SystemTest
class HungDiskTest {
  private final Members members = new Members(3);
  private final List<Member> all = new ArrayList<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  /** A node with its disk, its applied commands, and a count of the AppendEntries that it sent. */
  private static final class Member implements NodeObserver {
    final List<String> applied = new ArrayList<>();
    final AtomicInteger appendsSent = new AtomicInteger();
    final MemoryVolume volume = new MemoryVolume();
    final RaftNode node;

    Member(long id, Members members) throws IOException {
      FileDisk disk = FileDisk.at(volume.root());
      node =
          RaftNode.start(
              Members.nodeSettings(id, id),
              SegmentedLog.open(disk, LogSettings.DEFAULT.withSizes(4 << 20, 2 << 20)),
              TcpTransport.of(members.settings(id), NetListener.NONE),
              this::apply,
              this);
    }

    private Bytes apply(Entry entry) {
      applied.add(entry.payload().toString());
      return Bytes.EMPTY;
    }

    @Override
    public void on(NodeEvent event) {
      if (event instanceof NodeEvent.TurnEnded turn) {
        for (Effect effect : turn.effects()) {
          if (effect instanceof Effect.Send(Message.AppendEntries sent)) {
            appendsSent.incrementAndGet();
          }
        }
      }
    }

    boolean leads() {
      return node.status().role() == RoleName.LEADER;
    }

    List<String> read() throws Exception {
      return Await.result(node.read(() -> List.copyOf(applied)));
    }

    void write(String command) throws Exception {
      Await.result(node.propose(Bytes.utf8(command)));
    }
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }

  @Test
  void b48LeaderWithHungDiskIsReplacedAndRejoinsAsFollower() throws Exception {
    try {
      for (long id = 1; id <= 3; id++) {
        all.add(new Member(id, members));
      }
      Await.until("a leader", () -> all.stream().anyMatch(Member::leads));
      Member old = all.stream().filter(Member::leads).findFirst().orElseThrow();
      old.write("before");

      old.volume.listen((step, needsSpace) -> {
        if (step.startsWith("sync ")) {
          released.join();
        }
      });
      long hungNanos = System.nanoTime();
      CompletableFuture<Bytes> caught = old.node.propose(Bytes.utf8("caught"));
      Await.until("the leader steps down", () -> !old.leads());
      long steppedDownMillis = millisSince(hungNanos);
      int appendsSent = old.appendsSent.get();
      Await.until("another leader", () -> all.stream().anyMatch(Member::leads));
      Member next = all.stream().filter(Member::leads).findFirst().orElseThrow();
      next.write("meanwhile");
      System.out.printf(
          "A leader whose disk hangs stepped down after %d ms, and the next write was done after"
              + " %d ms (election timeout %d ms)%n",
          steppedDownMillis, millisSince(hungNanos), Members.ELECTION_TIMEOUT_MILLIS);

      assertThat(next).isNotSameAs(old);
      assertThat(steppedDownMillis).isGreaterThanOrEqualTo(Members.ELECTION_TIMEOUT_MILLIS);
      CompletableFuture<List<String>> read = old.node.read(() -> List.copyOf(old.applied));
      assertThat(next.read()).contains("before", "meanwhile");
      assertThat(old.appendsSent).as("heartbeats after it stepped down").hasValue(appendsSent);
      assertThat(read).isNotDone();
      assertThat(old.leads()).isFalse();

      released.complete(null);
      assertThat(Await.result(read)).contains("before", "meanwhile");
      Await.until("the pending command completes", caught::isDone);
      assertThat(old.node.status().role()).isEqualTo(RoleName.FOLLOWER);
      assertThat(old.node.status().phase()).isEqualTo(NodeStatus.Phase.RUNNING);
      old.write("after");
      assertThat(old.read()).isEqualTo(next.read()).endsWith("after");
    } finally {
      released.complete(null);
      all.forEach(member -> member.node.close());
    }
  }
}
