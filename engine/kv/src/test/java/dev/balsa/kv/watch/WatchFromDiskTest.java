package dev.balsa.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.BlockCache;
import dev.balsa.kv.table.Marks;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.kv.watch.WatchRequest.Option;
import dev.balsa.log.statefiles.CorruptFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks a hub whose store has no cache, and whose reads wait until the test runs them. */
class WatchFromDiskTest {
  private final WatchedStore member =
      new WatchedStore(
          WatchedStore.LIMITS.withCompactedMillis(10_000).withCompactedBytesMax(1 << 20),
          new TableSettings(
              0, 1, 4096, 64, 200, 1000, 8, new BlockCache(0), new AtomicLong()::incrementAndGet));

  @BeforeEach
  void fill() {
    member.put("a");
    member.put("b");
    member.spill();
    member.settle();
  }

  @Test
  void blockedDiskDelaysOnlyTheStreamsThatNeedIt() {
    List<Client> fromPast = Stream.generate(() -> new Client("a", 1)).limit(10).toList();
    Client previous = new Client("a", 0, Option.PREV_KV);
    Client current = new Client("a", 0);
    member.put("a");
    member.settleWithoutDisk();
    current.stream.requestProgress();
    previous.stream.requestProgress();
    member.settleWithoutDisk();
    assertThat(current.received).containsExactly("4", "progress 4");
    assertThat(previous.received).isEmpty();
    assertThat(fromPast).allMatch(each -> each.received.isEmpty());
    assertThat(member.reads).hasSize(BatchReader.READS_MAX);
    assertThat(member.wakeUps).isZero();

    member.settle();
    assertThat(member.wakeUps).isPositive();
    assertThat(previous.received).containsExactly("4 after 2", "progress 4");
    assertThat(fromPast).allMatch(each -> each.received.equals(List.of("2", "4")));
    assertThat(member.hub.slowWatcherCount()).isZero();
  }

  @Test
  void changesThatLeftMemoryAreDispatchedOnceForAllWatchers() {
    List<Client> others = Stream.generate(() -> new Client("z", 0)).limit(10).toList();
    member.put("a");
    member.spill();
    member.advance();
    others.getFirst().stream.requestProgress();
    member.settleWithoutDisk();
    assertThat(others.getFirst().received).isEmpty();
    member.settle();
    assertThat(others.getFirst().received).containsExactly("progress 4");
    assertThat(member.wakeUps).isOne();
  }

  @Test
  void deletedTableCancelsOnlyTheWatchersWhoseRevisionIsCompacted() {
    member.put("a");
    member.put("b");
    Client compacted = new Client("a", 2);
    Client retained = new Client("b", 5);
    member.spill();
    member.settleWithoutDisk();
    member.apply(new CompactionRequest(5));
    member.spill();
    member.store.requestCleaning();
    member.tables.maintain();
    member.tables.files.deleteUnlisted();
    member.settle();
    assertThat(compacted.received).containsExactly("compacted below 5");
    assertThat(retained.received).containsExactly("5");
    assertThat(compacted.failures).isEmpty();
  }

  @Test
  void corruptTableIsReportedAndReadAgainInTheNextView() {
    flipTables();
    Client client = new Client("a", 1);
    member.settle();
    assertThat(client.failures).singleElement().isInstanceOf(CorruptFileException.class);
    assertThat(client.received).isEmpty();
    flipTables();
    member.put("a");
    member.settle();
    assertThat(client.received).containsExactly("2", "4");
  }

  private void flipTables() {
    for (String name : member.tables.files.list().names()) {
      byte[] table = member.tables.files.bytes(name);
      table[Marks.positions(name, table).nextClearBit(0)] ^=
          (byte) (name.startsWith("changes") ? 1 : 0);
    }
  }

  private final class Client implements WatchSink {
    final WatchStream stream = member.hub.open(this);
    final List<String> received = new ArrayList<>();
    final List<Throwable> failures = new ArrayList<>();

    Client(String key, long start, Option... options) {
      member.advance();
      stream.create(WatchRequest.of(KeyRange.of(Bytes.utf8(key), Bytes.EMPTY), start, options));
    }

    @Override
    public void send(WatchResponse response) {
      switch (response) {
        case WatchResponse.Events events -> {
          for (Change change : events.changes()) {
            KeyValue before = events.prevKv(change);
            received.add(
                Objects.requireNonNull(change.after()).value().utf8()
                    + (before == null ? "" : " after " + before.value().utf8()));
          }
        }
        case WatchResponse.Progress progress -> received.add("progress " + progress.revision());
        case WatchResponse.Compacted end ->
            received.add("compacted below " + end.compactRevision());
        default -> {}
      }
    }

    @Override
    public void onReadFailure(Throwable failure) {
      failures.add(failure);
    }
  }
}
