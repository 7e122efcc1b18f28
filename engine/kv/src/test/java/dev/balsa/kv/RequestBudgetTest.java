package dev.balsa.kv;

import static dev.balsa.kv.Fixtures.bytes;
import static dev.balsa.kv.Fixtures.put;
import static dev.balsa.kv.Fixtures.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.balsa.core.Bytes;
import dev.balsa.kv.codec.Command;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RangeRequest.SortOrder;
import dev.balsa.kv.requests.RangeRequest.SortTarget;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.testing.FaultsTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestBudgetTest {
  private static final ErrorResponse TOO_MANY = new ErrorResponse(KvError.TOO_MANY_KEYS);

  private final Fixtures.Log log = new Fixtures.Log();

  private void fill(int keys) {
    for (int i = 0; i < keys; i++) {
      log.apply(put("k%06d".formatted(i), "v" + i * 7919 % 1000));
    }
  }

  private Response within(long visitedKeysMax, Request request) {
    return log.apply(Fixtures.command(request, Fixtures.limits(1 << 20, visitedKeysMax)));
  }

  @Test
  void repeatedScansOfTheSameKeysCostMoreThanDisjointOnes() {
    fill(12_700);
    List<RequestOp> disjoint = new ArrayList<>(List.of(put("x", "1")));
    for (int i = 0; i < 127; i++) {
      disjoint.add(
          range("k%04d".formatted(i), "k%04d".formatted(i + 1))
              .sorted(SortTarget.MOD, SortOrder.ASCEND)
              .withLimit(1));
    }
    List<RequestOp> repeated = new ArrayList<>(Collections.nCopies(127, disjoint.getLast()));
    repeated.add(put("x", "1"));
    assertThat(within(1_000_000, new TxnRequest(List.of(), repeated, List.of())))
        .isEqualTo(TOO_MANY);
    assertThat(log.store.keyCount()).isEqualTo(12_700);
    assertThat(within(50_000, new TxnRequest(List.of(), disjoint, List.of())))
        .isInstanceOf(TxnResponse.class);
  }

  @Test
  void everyKindOfWorkButDeletionIsCounted() {
    fill(100);
    Bytes first = bytes("k");
    Compare all =
        new Compare(first, KeyRange.NO_END, Compare.Relation.GREATER, Compare.Target.MOD, 0, first);
    for (Request wide :
        List.of(
            range("k", "\0"),
            sorted(SortTarget.MOD, SortOrder.NONE, 0),
            sorted(SortTarget.KEY, SortOrder.DESCEND, 0),
            new TxnRequest(List.of(all), List.of(), List.of()))) {
      assertThat(within(149, wide)).as("%s", wide).isEqualTo(TOO_MANY);
    }
    assertThat(within(100, range("k", "\0").counting())).isInstanceOf(RangeResponse.class);
    assertThat(within(150 + 5 * 17, range("k", "\0").withLimit(5)))
        .isInstanceOf(RangeResponse.class);
    assertThat(within(100, Fixtures.delete("k", "\0"))).isInstanceOf(DeleteRangeResponse.class);
  }

  @Test
  void longValuesThatAreComparedCountByTheirLength() {
    for (int i = 0; i < 10; i++) {
      log.apply(put("k" + i, "v".repeat(100 << 10) + i));
    }
    assertThat(within(1_000, sorted(SortTarget.VALUE, SortOrder.ASCEND, 1))).isEqualTo(TOO_MANY);
    assertThat(within(2_600, sorted(SortTarget.VALUE, SortOrder.ASCEND, 1)))
        .isInstanceOf(RangeResponse.class);
  }

  @Test
  void pastReadPaysOnlyForTheChangedKeysOfItsRange() {
    fill(400);
    for (RangeRequest past : List.of(range("x", "").at(2), range("x", "y").at(2))) {
      assertThat(within(300, Fixtures.txn(put("a", ""), past))).isInstanceOf(TxnResponse.class);
    }
    TxnRequest changed = Fixtures.txn(put("a", ""), range("k", "l").counting().at(2));
    assertThat(within(300 + 399 * 16 - 1, changed)).isEqualTo(TOO_MANY);
    assertThat(within(300 + 399 * 16, changed)).isInstanceOf(TxnResponse.class);
  }

  /**
   * With any budget, a request either succeeds normally or is rejected, and a larger budget never
   * rejects more.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  @FaultsTest
  void budgetRejectsRequestOrLeavesResponseUnchanged(long seed) {
    Fixtures.Requests requests = new Fixtures.Requests(seed);
    int rejected = 0;
    for (int life = 0; life < 20; life++) {
      Fixtures.Log free = new Fixtures.Log();
      List<Bytes> commands = new ArrayList<>();
      for (int i = 0; i < 60; i++) {
        Request request = requests.any();
        Store before = replay(commands);
        boolean allowed = false;
        Response expected = free.apply(request);
        for (int keys = 1; keys <= 10_000; keys = keys * 2) {
          Command command = Fixtures.command(request, Fixtures.limits(1 << 20, keys));
          Response actual =
              new CommandExecutor(before.view(), RequestBudget.of(command, before.view()))
                  .run(command.request());
          if (actual.equals(TOO_MANY)) {
            assertThat(allowed).as("%s with %d keys", request, keys).isFalse();
            rejected++;
          } else {
            assertThat(actual).as("%s with %d keys", request, keys).isEqualTo(expected);
            allowed = true;
          }
        }
        commands.add(Commands.encode(Fixtures.command(request, StoreLimits.DEFAULT)));
      }
    }
    assertThat(rejected).isGreaterThan(200);
  }

  private static Store replay(List<Bytes> commands) {
    Fixtures.Log log = new Fixtures.Log();
    commands.forEach(command -> log.store.apply(log.entry(command)));
    return log.store;
  }

  @Test
  void canceledReadStopsEarly() {
    fill(10_000);
    AtomicInteger questions = new AtomicInteger();
    RequestBudget budget =
        new RequestBudget(1 << 20, 1 << 30, () -> questions.incrementAndGet() == 2);
    assertThatExceptionOfType(CancellationException.class)
        .isThrownBy(() -> log.store.view().range(range("k", "\0"), budget));
    assertThat(questions).hasValue(2);
  }

  @Test
  void limitSelectsTopPairs() {
    Random random = new Random(5);
    Comparator<KeyValue> order = Comparator.comparingLong(KeyValue::version);
    for (int round = 0; round < 300; round++) {
      int limit = 1 + random.nextInt(round % 2 == 0 ? 5 : 200);
      TopPairs best = new TopPairs(order, false, limit, RequestBudget.unlimited());
      List<KeyValue> all = new ArrayList<>();
      for (int i = random.nextInt(1_000); i > 0; i--) {
        KeyValue pair = new KeyValue(bytes("k" + i), Bytes.EMPTY, 0, 0, random.nextInt(50), 0);
        all.add(pair);
        best.offer(pair);
        assertThat(best.kept()).isLessThanOrEqualTo(Math.max(2 * limit, 64));
      }
      all.sort(order);
      assertThat(best.offered()).isEqualTo(all.size());
      assertThat(best.sorted()).isEqualTo(all.subList(0, Math.min(limit, all.size())));
    }
  }

  private static RangeRequest sorted(SortTarget target, SortOrder order, long limit) {
    return new RangeRequest(
        bytes("k"), KeyRange.NO_END, limit, 0, order, target, false, false, false, 0, 0, 0, 0);
  }
}
