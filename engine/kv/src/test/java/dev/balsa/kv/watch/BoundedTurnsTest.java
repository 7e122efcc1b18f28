package dev.balsa.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.watch.WatchRequest.Option;
import dev.balsa.kv.watch.WatchResponse.Events;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks that each turn does little, and that clients get equal numbers of turns. */
class BoundedTurnsTest {
  private static final WatchLimits LIMITS = new WatchLimits(4096, 10, 1000, 500, 1 << 20);
  private static final int MANY = 3000;

  private final WatchedStore member = new WatchedStore(LIMITS);
  private final WatchHub hub = member.hub;
  private final Client greedy = new Client();
  private final Client other = new Client();

  @Test
  void largeRevisionArrivesInSmallParts() {
    putMany();
    greedy.watch(KeyRange.ALL, 0);
    deleteAll();
    turnsUntil(() -> !hub.hasWork());
    assertThat(greedy.changes()).hasSize(MANY).isSortedAccordingTo(BoundedTurnsTest::byKey);
    assertThat(greedy.events()).allMatch(each -> each.changes().size() <= 20);
    assertThat(greedy.events()).filteredOn(each -> !each.partial()).hasSize(1);
  }

  @Test
  void watchersOfOneKeyDoNotDelayAnotherClient() {
    for (int i = 0; i < MANY; i++) {
      greedy.watch(key("a"), 0);
    }
    other.watch(key("a"), 0);
    member.put("a");
    turnsUntil(() -> !other.events().isEmpty());
    assertThat(greedy.events()).hasSizeLessThan(MANY / 5);
    turnsUntil(() -> !hub.hasWork());
    assertThat(greedy.events()).hasSize(MANY);
  }

  @Test
  void overlappingRangesAndLargeRevisionCostTheirSumAndNotTheirProduct() {
    putMany();
    for (int i = 0; i < MANY; i++) {
      KeyRange range = new KeyRange(Bytes.EMPTY, Bytes.utf8("z" + i));
      greedy.watch(range, i % 2 * 1_000_000L, Option.NO_DELETE);
    }
    other.watch(key("a"), 0);
    deleteAll();
    member.put("a");
    assertThat(turnsUntil(() -> !other.events().isEmpty())).isLessThan(MANY / 10);
  }

  @Test
  void streamsOfOneClientShareItsTurns() {
    putMany();
    for (int i = 0; i < 100; i++) {
      hub.open(greedy, greedy).create(WatchRequest.of(KeyRange.ALL, 1));
    }
    other.watch(KeyRange.ALL, member.store.revision());
    assertThat(turnsUntil(() -> !other.events().isEmpty())).isLessThanOrEqualTo(2);
  }

  @Test
  void watchersFromThePastSkipOtherKeysButNotTheirOwn() {
    putMany();
    greedy.watch(key("k12000"), 1);
    other.watch(new KeyRange(Bytes.utf8("k12999"), null), 1);
    int reads = 0;
    for (turnsUntil(() -> !hub.hasWork()); !member.reads.isEmpty(); reads++) {
      member.reads.removeFirst().run();
      turnsUntil(() -> !hub.hasWork());
    }
    // A turn leaves a long search to a reader, which would need three batches for all changes.
    assertThat(reads).isBetween(1, 4);
    assertThat(greedy.changes()).extracting(each -> each.key().utf8()).containsExactly("k12000");
    assertThat(other.changes()).extracting(each -> each.key().utf8()).containsExactly("k12999");
  }

  @Test
  void notificationsAndClosingProceedInSteps() {
    for (int i = 0; i < MANY; i++) {
      greedy.watch(key("a"), 0, Option.PROGRESS_NOTIFY);
    }
    member.nowMillis = 1000;
    turnsUntil(() -> !hub.hasWork());
    assertThat(greedy.received).filteredOn(WatchResponse.Progress.class::isInstance).hasSize(MANY);
    greedy.stream.close();
    assertThat(hub.watcherCount()).isEqualTo(MANY - LIMITS.batchChangesMax());
    turnsUntil(() -> hub.watcherCount() == 0);
  }

  @Test
  void compactionDoesNotCancelWatcherThatWaitsForItsTurn() {
    putMany();
    greedy.watch(KeyRange.ALL, 0, Option.PREV_KV);
    deleteAll();
    member.put("a");
    member.apply(new CompactionRequest(member.store.revision()));
    member.advance();
    other.watch(KeyRange.ALL, member.store.revision() - 1);
    turnsUntil(() -> !hub.hasWork());
    assertThat(greedy.changes()).hasSize(MANY + 1);
    assertThat(other.received.getLast()).isInstanceOf(WatchResponse.Compacted.class);
    assertThat(hub.compactedBytes()).isZero();
  }

  @Test
  void stalledWatcherRetainsCompactedChangesOnlyUntilTimeoutOrRequest() {
    greedy.watch(KeyRange.ALL, 0);
    greedy.ready = false;
    for (Runnable end : List.<Runnable>of(hub::dropCompacted, () -> member.nowMillis += 500)) {
      member.put("a");
      member.put("a");
      member.apply(new CompactionRequest(member.store.revision()));
      member.settle();
      assertThat(hub.compactedBytes()).isPositive();
      assertThat(hub.deadlineMillis()).isEqualTo(500);
      end.run();
      member.settle();
      assertThat(hub.compactedBytes()).isZero();
    }
  }

  /** Returns the number of turns, and checks that each sends and marks only a few watchers. */
  private int turnsUntil(BooleanSupplier done) {
    member.advance();
    int turns = 0;
    for (; !done.getAsBoolean(); turns++) {
      assertThat(hub.hasWork()).isTrue();
      int sent = greedy.received.size();
      int slow = hub.slowWatcherCount();
      hub.turn();
      assertThat(greedy.received.size() - sent).isLessThanOrEqualTo(20);
      assertThat(hub.slowWatcherCount() - slow).isLessThanOrEqualTo(20);
    }
    return turns;
  }

  private void putMany() {
    for (int first = 10_000; first < 10_000 + MANY; first += 100) {
      member.put(IntStream.range(first, first + 100).mapToObj(i -> "k" + i).toArray(String[]::new));
    }
    member.settle();
  }

  private void deleteAll() {
    member.apply(new DeleteRangeRequest(Bytes.utf8("k"), KeyRange.NO_END, false));
  }

  private static KeyRange key(String key) {
    return KeyRange.of(Bytes.utf8(key), Bytes.EMPTY);
  }

  private static int byKey(Change one, Change another) {
    return one.key().compareTo(another.key());
  }

  private final class Client implements WatchSink {
    final WatchStream stream = hub.open(this);
    final List<WatchResponse> received = new ArrayList<>();
    boolean ready = true;

    void watch(KeyRange keys, long start, Option... options) {
      stream.create(WatchRequest.of(keys, start, options));
    }

    List<Events> events() {
      return received.stream().filter(Events.class::isInstance).map(Events.class::cast).toList();
    }

    List<Change> changes() {
      return events().stream().flatMap(each -> each.changes().stream()).toList();
    }

    @Override
    public void send(WatchResponse response) {
      received.add(response);
    }

    @Override
    public boolean isReady() {
      return ready;
    }

    @Override
    public boolean acceptsParts() {
      return true;
    }
  }
}
