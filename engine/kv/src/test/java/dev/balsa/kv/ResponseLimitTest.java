package dev.balsa.kv;

import static dev.balsa.kv.Fixtures.bytes;
import static dev.balsa.kv.Fixtures.put;
import static dev.balsa.kv.Fixtures.range;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.kv.ResponseWaiters.Waiter;
import dev.balsa.kv.codec.Origin;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.AddResponse;
import dev.balsa.kv.responses.ControlResponse;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.PutSequentialResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.testing.FaultsTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no committed command can produce a response too large for a member's memory. */
class ResponseLimitTest {
  private static final ErrorResponse TOO_LARGE = new ErrorResponse(KvError.RESPONSE_TOO_LARGE);

  private final Fixtures.Log log = new Fixtures.Log();

  @Test
  void rejectsHugeResponseWithoutWriting() {
    for (int i = 0; i < 5; i++) {
      log.apply(put("big/" + i, "v".repeat(100_000)));
    }
    List<RequestOp> ops = new ArrayList<>();
    ops.add(put("x", "1"));
    for (int i = 0; i < 127; i++) {
      ops.add(range("big/", "big0"));
    }
    assertThat(log.apply(new TxnRequest(List.of(), ops, List.of()))).isEqualTo(TOO_LARGE);
    assertThat(log.store.range(RangeRequest.of(bytes("x"))).count()).isZero();
  }

  @Test
  void previousPairsCountTowardLimit() {
    StoreLimits limits = Fixtures.limits(1000, 10_000);
    log.apply(put("a", "v".repeat(900)));
    DeleteRangeRequest delete = new DeleteRangeRequest(bytes("a"), KeyRange.NO_END, true);
    PutRequest replace = new PutRequest(bytes("a"), bytes("w"), 0, true, false, false);
    assertThat(log.apply(Fixtures.command(delete, limits))).isEqualTo(TOO_LARGE);
    assertThat(log.apply(Fixtures.command(replace, limits))).isEqualTo(TOO_LARGE);
    assertThat(log.apply(Fixtures.command(Fixtures.delete("a", ""), limits)))
        .isEqualTo(new DeleteRangeResponse(3, 1, List.of()));
  }

  @Test
  @FaultsTest
  void waiterReceivesLargeResponseWithoutCopiesAndResultsAgree() {
    Fixtures.Log inMemory = new Fixtures.Log(TableSettings.IN_MEMORY);
    Fixtures.Log other = new Fixtures.Log();
    for (int i = 0; i < 5000; i++) {
      inMemory.apply(put("k" + i, "v".repeat(1000)));
      other.apply(put("k" + i, "v".repeat(1000)));
    }
    List<KeyValue> stored = inMemory.store.range(range("k", "l")).kvs();
    TxnRequest txn =
        Fixtures.txn(range("k", "l"), new DeleteRangeRequest(bytes("k"), bytes("l"), true));
    Bytes command =
        Commands.encode(
            ClusterLevel.FIRST, txn, StoreLimits.DEFAULT, Caller.TRUSTED, 42, Origin.UNKNOWN);
    try (Waiter waiter = inMemory.store.waiters().register(42);
        Waiter unrelated = other.store.waiters().register(43)) {
      Bytes result = inMemory.store.apply(inMemory.entry(command));
      assertThat(other.store.apply(other.entry(command))).isEqualTo(result);
      assertThat(result.length()).isLessThan(50);
      assertThat(unrelated.delivery()).isNull();
      var responses =
          Objects.requireNonNull(waiter.delivery()).response().as(TxnResponse.class).responses();
      assertThat(responses.get(0).as(RangeResponse.class).kvs()).isEqualTo(stored);
      List<KeyValue> deleted = responses.get(1).as(DeleteRangeResponse.class).prevKvs();
      assertThat(deleted).isEqualTo(stored).last().isSameAs(stored.getLast());
    }
  }

  /** A command succeeds normally if its response fits, and otherwise changes nothing. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  @FaultsTest
  void responseLimitIsEnforcedDeterministically(long seed) {
    Random random = new Random(seed);
    Fixtures.Requests requests = new Fixtures.Requests(seed);
    int rejected = 0;
    for (int life = 0; life < 25; life++) {
      Fixtures.Log one = new Fixtures.Log();
      Store other = new Store();
      Model model = new Model();
      for (int i = 0; i < 120; i++) {
        int responseBytesMax = random.nextInt(1500);
        Request request = requests.any();
        Bytes command =
            Commands.encode(Fixtures.command(request, Fixtures.limits(responseBytesMax, 10_000)));
        var entry = one.entry(command);
        Bytes response = one.store.apply(entry);
        assertThat(other.apply(entry)).isEqualTo(response);
        assertThat(other.stateHash()).isEqualTo(one.store.stateHash());

        TreeMap<Bytes, KeyValue> pairs = new TreeMap<>(model.pairs);
        long revision = model.revision;
        Response expected = model.apply(request);
        if (pairBytes(expected) > responseBytesMax) {
          expected = TOO_LARGE;
        }
        Response actual = Commands.decodeResponse(response);
        if (actual.equals(TOO_LARGE)) {
          // A transaction may exceed the limit before reaching the error that the model reports.
          assertThat(expected).isInstanceOf(ErrorResponse.class);
          model.pairs = pairs;
          model.revision = revision;
          rejected++;
        } else {
          assertThat(actual).isEqualTo(expected);
        }
        assertThat(one.store.range(range("\0", "\0")).kvs())
            .containsExactlyElementsOf(model.pairs.values());
      }
    }
    assertThat(rejected).isBetween(50, 1500);
  }

  private static long pairBytes(Response response) {
    return switch (response) {
      case PutResponse put -> put.prevKv() == null ? 0 : put.prevKv().sizeBytes();
      case RangeResponse range -> range.kvs().stream().mapToLong(KeyValue::sizeBytes).sum();
      case DeleteRangeResponse delete ->
          delete.prevKvs().stream().mapToLong(KeyValue::sizeBytes).sum();
      case TxnResponse txn -> txn.responses().stream().mapToLong(each -> pairBytes(each)).sum();
      case PutSequentialResponse put -> 0;
      case AddResponse add -> 0;
      case ControlResponse control -> 0;
      case ErrorResponse rejected -> 0;
    };
  }
}
