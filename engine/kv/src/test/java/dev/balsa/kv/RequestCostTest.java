package dev.balsa.kv;

import static dev.balsa.kv.Fixtures.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.history.History;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.AlarmRequest;
import dev.balsa.kv.requests.AuthRequest;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRenewRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RangeRequest.SortOrder;
import dev.balsa.kv.requests.RangeRequest.SortTarget;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.table.BlockCache;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.testing.FaultsTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Counts the work of every kind of request, on stores that cache nothing. */
@FaultsTest
class RequestCostTest {
  private static final int OWN_KEYS = 200;
  private static final int SMALL = 1_000;
  private static final long LEASE = 7;
  private static final Bytes OWN = bytes("m/");
  private static final Bytes OWN_END = KeyRange.prefixEnd(OWN);
  private static final Bytes KEY = bytes("m/1100");

  /** The revision after the first version of each own key. */
  private static final long PAST = 1 + OWN_KEYS;

  private static final Sample SMALL_STORE = new Sample(SMALL, 0);
  private static final Sample LARGE_STORE = new Sample(100 * SMALL, 0);

  /**
   * The work of a request.
   *
   * @param blocks the blocks and values that were read from files
   * @param visits the entries that were visited, weighted as in {@link RequestBudget}
   */
  private record Work(Response response, long blocks, long visits) {}

  /** A store with the keys that the requests concern, and unrelated keys on both sides of them. */
  private static final class Sample {
    final BlockCache cache = new BlockCache(0);
    final Fixtures.Log log;

    Sample(int unrelatedChanges, long memoryBytes) {
      log =
          new Fixtures.Log(
              TableSettings.of(memoryBytes, cache)
                  .withSpillChanges(unrelatedChanges / 10)
                  .withSpillBytes(1 << 30));
      log.apply(new LeaseGrantRequest(LEASE, 60));
      putOwnKeys();
      SplittableRandom random = new SplittableRandom(1);
      for (int i = 0; i < unrelatedChanges; i++) {
        String key = (random.nextBoolean() ? "a" : "z") + random.nextInt(unrelatedChanges / 2);
        // The other versions of an own key are as irrelevant to a read as those of other keys.
        log.apply(Fixtures.put(i % 10 == 0 ? KEY.utf8() : key, "1"));
        if (i == unrelatedChanges / 2) {
          putOwnKeys();
        }
      }
    }

    private void putOwnKeys() {
      for (int i = 1000; i < 1000 + OWN_KEYS; i++) {
        log.apply(Fixtures.put("m/" + i, "1").withLease(i % 2 == 0 ? 0 : LEASE));
      }
    }

    Work run(Request request) {
      StoreView view = log.store.view();
      RequestBudget budget = RequestBudget.of(Fixtures.command(request, StoreLimits.DEFAULT), view);
      long before = cache.misses();
      Response response = new CommandExecutor(view, budget).run(request);
      return new Work(response, cache.misses() - before, budget.visits());
    }
  }

  static Stream<Request> requests() {
    List<Request> requests = new ArrayList<>();
    for (long revision : List.of(0L, PAST)) {
      RangeRequest all = RangeRequest.prefix(OWN).at(revision);
      requests.addAll(
          List.of(
              all,
              all.counting(),
              all.withLimit(1),
              RangeRequest.of(KEY).at(revision),
              RangeRequest.of(bytes("absent")).at(revision),
              RangeRequest.prefix(bytes("empty/")).at(revision),
              new RangeRequest(
                  OWN,
                  OWN_END,
                  5,
                  revision,
                  SortOrder.NONE,
                  SortTarget.KEY,
                  false,
                  true,
                  false,
                  0,
                  0,
                  100,
                  0)));
      for (SortTarget target : SortTarget.values()) {
        requests.add(all.sorted(target, SortOrder.DESCEND));
        requests.add(all.sorted(target, SortOrder.DESCEND).withLimit(1));
      }
    }
    for (Compare.Target target : Compare.Target.values()) {
      requests.add(comparisons(1, target, OWN, OWN_END));
      requests.add(comparisons(1, target, KEY, Bytes.EMPTY));
    }
    requests.addAll(
        List.of(
            PutRequest.of(bytes("new"), OWN),
            new PutRequest(bytes("m/1001"), Bytes.EMPTY, 0, true, true, true),
            new DeleteRangeRequest(KEY, Bytes.EMPTY, true),
            new DeleteRangeRequest(OWN, OWN_END, true),
            new AddRequest(KEY, 1),
            new PutSequentialRequest(bytes("queue/"), OWN),
            new TakeRequest(OWN, bytes("markers/"), LEASE, OWN),
            new LeaseGrantRequest(0, 60),
            new LeaseRenewRequest(List.of(LEASE)),
            new LeaseRevokeRequest(LEASE),
            new CompactionRequest(PAST),
            new AlarmRequest(AlarmRequest.Action.GET, 0, Alarm.Type.NONE),
            new AuthRequest.RoleAdd("role")));
    return requests.stream();
  }

  private static TxnRequest comparisons(
      int count, Compare.Target target, Bytes key, Bytes rangeEnd) {
    Compare holds = new Compare(key, rangeEnd, Compare.Relation.NOT_EQUAL, target, -1, OWN);
    return new TxnRequest(
        Collections.nCopies(count, holds), List.of(Fixtures.put("x", "")), List.of());
  }

  @ParameterizedTest
  @MethodSource("requests")
  void workDoesNotDependOnUnrelatedData(Request request) {
    Work small = SMALL_STORE.run(request);
    Work large = LARGE_STORE.run(request);
    assertThat(large.response()).isNotInstanceOf(ErrorResponse.class);
    // The tables of the large store are a level or two deeper.
    assertThat(large.blocks()).isLessThanOrEqualTo(3 * small.blocks() + 10);
    assertThat(large.visits()).isEqualTo(small.visits());
  }

  /** Reading a block takes a few microseconds, and a visit stands for one. */
  @ParameterizedTest
  @MethodSource("requests")
  void priceCoversTheBlocksThatAreRead(Request request) {
    Work work = LARGE_STORE.run(request);
    assertThat(work.blocks()).isLessThanOrEqualTo(work.visits() / 3 + 30);
  }

  @Test
  void expirationOfALeaseDoesNotLookUpItsKeys() {
    StoreView due = LARGE_STORE.log.store.view();
    long before = LARGE_STORE.cache.misses();
    StoreView after = due;
    for (long millis = 0; after.leases().get(LEASE) != null; millis += 100) {
      after = after.attempt(new TickRequest(millis, 100)).after();
    }
    assertThat(due.keyCount() - after.keyCount()).isEqualTo(OWN_KEYS / 2);
    assertThat(LARGE_STORE.cache.misses() - before).isLessThan(OWN_KEYS / 10);
  }

  @Test
  void comparisonsOfManyValuesAreRejectedWhateverTheFlag() {
    Work work = LARGE_STORE.run(comparisons(127, Compare.Target.VALUE, bytes("a"), bytes("b")));
    assertThat(work.response()).isEqualTo(new ErrorResponse(KvError.TOO_MANY_KEYS));
    assertThat(work.visits()).isLessThan(RequestBudget.COMMAND_VISITS_MAX + 250);
    assertThat(work.blocks()).isLessThan(RequestBudget.COMMAND_VISITS_MAX / 4);
  }

  @Test
  void historyInMemoryIsSearchedInFewRuns() {
    History history = new Sample(100 * SMALL, Long.MAX_VALUE).log.store.view().history();
    for (long revision = 1; revision < 100 * SMALL; revision += 997) {
      assertThat(history.netChangesInMemory(revision, KeyRange.of(OWN, OWN_END)))
          .hasSizeLessThanOrEqualTo(30);
    }
  }
}
