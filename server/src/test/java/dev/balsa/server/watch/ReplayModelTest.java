package dev.balsa.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.etcd.rpc.ResponseHeader;
import dev.balsa.kv.Commands;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.watch.WatchHub;
import dev.balsa.kv.watch.WatchLimits;
import dev.balsa.kv.watch.WatchRequest;
import dev.balsa.kv.watch.WatchResponse;
import dev.balsa.kv.watch.WatchSink;
import dev.balsa.kv.watch.WatchStream;
import dev.balsa.server.config.RateLimits;
import dev.balsa.server.limits.ClientLimits;
import dev.balsa.server.memory.MemoryBudget;
import dev.balsa.server.rpc.SlowCall;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replays drawn histories to every kind of reader that works with etcd, all of one client, on a
 * simulated clock. What helps one kind easily harms another: large messages exhaust the memory of
 * slow readers, and the others cannot tell from small ones whether more will follow.
 */
class ReplayModelTest {
  private static final int SLOW_BYTES_PER_SECOND = 215_000;
  private static final int TICK_MILLIS = 100;

  private record Message(long header, List<Long> events) {}

  private final Store store = new Store();
  private final WatchHub hub = new WatchHub(store.view(), WatchLimits.DEFAULT);
  private final EventEncoder encoder =
      new EventEncoder(false, at -> ResponseHeader.newBuilder().setRevision(at).build());
  private final ClientLimits clients = new ClientLimits(RateLimits.DEFAULT, () -> 0, _ -> {});
  private final List<Reader> readers = new ArrayList<>();
  private SplittableRandom random;
  private MemoryBudget budget;
  private long nowMillis;

  static LongStream seeds() {
    return Seeds.take(4);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  void everyKindOfReaderGetsTheWholeReplay(long seed) {
    random = new SplittableRandom(seed);
    int budgetMib = 16 << random.nextInt(2);
    budget =
        new MemoryBudget(
            budgetMib << 20, clients.tracker(), () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));
    List<Long> large = write("large/", random.nextInt(10, 200), 900_000, 0);
    List<Long> beyond = write("beyond/", Seeds.above(random, 1000), 1_500_000, 1);
    List<Long> sparse = write("sparse/", 601, 30_000, random.nextInt(1, 8));
    for (int i = Seeds.above(random, 2000); i > 0; i--) {
      put(i % 2 == 0 ? "a" : "z", 0);
    }

    checkWholeInFirstMessage("large/", large);
    checkWholeInFirstMessage("sparse/", sparse);
    checkStoppingReaders("sparse/", sparse);
    checkStoppingReaders("beyond/", beyond);

    List<Reader> slow =
        Stream.generate(() -> new Reader("large/", SLOW_BYTES_PER_SECOND))
            .limit(random.nextInt(budgetMib, 3 * budgetMib))
            .toList();
    tick();
    checkStoppingReaders("sparse/", sparse);
    for (Reader reader : slow) {
      assertThat(reader.readUntil(each -> each.events.contains(large.getLast()))).isEqualTo(large);
    }
    assertThat(budget.usedBytes()).isZero();
  }

  private void checkWholeInFirstMessage(String prefix, List<Long> expected) {
    assertThat(new Reader(prefix, Integer.MAX_VALUE).readUntil(_ -> true))
        .as("the first message of " + prefix)
        .isEqualTo(expected);
  }

  private void checkStoppingReaders(String prefix, List<Long> expected) {
    long known = put("z", 0);
    assertThat(new Reader(prefix, Integer.MAX_VALUE).readUntil(each -> each.header >= known))
        .as("the events of %s until a header has a known revision", prefix)
        .isEqualTo(expected);
    expected.add(put(prefix + "last" + known, 0));
    assertThat(
            new Reader(prefix, Integer.MAX_VALUE)
                .readUntil(each -> each.events.contains(each.header)))
        .as("the events of %s until one has the header's revision", prefix)
        .isEqualTo(expected);
  }

  /** Writes the keys of a prefix among others on both sides of it, and returns their revisions. */
  private List<Long> write(String prefix, int count, int bytes, int othersPerKey) {
    List<Long> revisions = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      for (int others = random.nextInt(2 * othersPerKey + 1); others > 0; others--) {
        put(random.nextBoolean() ? "a" : "z", 0);
      }
      revisions.add(put(prefix + i, bytes / count));
    }
    return revisions;
  }

  private long put(String key, int length) {
    PutRequest put = PutRequest.of(Bytes.utf8(key), Bytes.wrap(new byte[length]));
    Bytes command = Commands.encode(put, StoreLimits.DEFAULT);
    store.apply(new Entry(store.appliedIndex() + 1, 1, EntryKind.COMMAND, command));
    return store.revision();
  }

  private void tick() {
    nowMillis += TICK_MILLIS;
    while (hub.hasWork()) {
      hub.turn();
    }
    readers.forEach(each -> each.call.read(each.bytesPerSecond / 1000 * TICK_MILLIS));
    budget.tick();
  }

  private final class Reader implements WatchSink {
    final int bytesPerSecond;
    final SlowCall call;
    final WatchStream stream = hub.open(this, "client");
    final EventSender sender;
    boolean disconnected;

    Reader(String prefix, int bytesPerSecond) {
      this.bytesPerSecond = bytesPerSecond;
      var memory = budget.open(clients.of("client"), _ -> disconnected = true);
      call = new SlowCall(clients.of("client"), memory, random.nextInt(64 << 10, 256 << 10));
      sender = new EventSender(call, encoder, stream::onReady);
      readers.add(this);
      hub.advance(store.view(), nowMillis);
      Bytes first = Bytes.utf8(prefix);
      stream.create(WatchRequest.of(new KeyRange(first, KeyRange.prefixEnd(first)), 1));
    }

    /** Returns the revisions of the events up to and including a message. */
    List<Long> readUntil(Predicate<Message> isLast) {
      List<Long> events = new ArrayList<>();
      for (long deadline = nowMillis + 60_000; nowMillis < deadline; tick()) {
        assertThat(disconnected).as("disconnected").isFalse();
        while (!call.messages.isEmpty()) {
          var response = call.messages.remove();
          List<Long> revisions =
              response.getEventsList().stream().map(each -> each.getKv().getModRevision()).toList();
          long header = response.getHeader().getRevision();
          assertThat(revisions).allMatch(revision -> revision <= header);
          events.addAll(revisions);
          if (isLast.test(new Message(header, revisions))) {
            stream.close();
            return events;
          }
        }
      }
      throw new AssertionError("the reader hangs after " + events.size() + " events");
    }

    @Override
    public void send(WatchResponse response) {
      if (response instanceof WatchResponse.Events events) {
        assertThat(sender.send(events)).isEqualTo(EventSender.Result.NOTHING);
      }
    }

    @Override
    public boolean isReady() {
      return sender.isReady();
    }

    @Override
    public boolean reserve(WatchResponse.Events events) {
      return sender.reserve(events);
    }

    @Override
    public double spareMemory() {
      return call.memory().spare();
    }
  }
}
