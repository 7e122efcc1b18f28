package dev.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.kv.codec.Origin;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.AlarmRequest;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRenewRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.MemberAttributes;
import dev.balsa.kv.requests.MemberAttributesRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.AlarmResponse;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.LeaseRenewResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.testing.Rounds;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreQuotaTest {
  private static final long QUOTA = 100_000;
  private static final Response NO_SPACE = new ErrorResponse(KvError.NO_SPACE);
  private static final PutRequest PUT = Fixtures.put("k", "v".repeat(1000));

  private Fixtures.Log log = new Fixtures.Log();
  private StoreLimits limits =
      StoreLimits.DEFAULT
          .withStoreBytesMax(QUOTA)
          .withHistoryBytesMax(StoreLimits.HISTORY_UNLIMITED);

  @Test
  void historyFillsQuotaAndCompactionClearsAlarm() {
    fillWith(PUT);
    assertThat(apply(Fixtures.delete("k", ""))).isInstanceOf(DeleteRangeResponse.class);
    apply(new CompactionRequest(3));
    assertThat(log.store.view().alarms()).as("above 95 %").containsExactly(Alarm.QUOTA);
    apply(new CompactionRequest(20));
    assertThat(log.store.view().alarms()).isEmpty();
    assertThat(apply(PUT)).isInstanceOf(PutResponse.class);
  }

  @Test
  void storeRegainsAllItsSpaceAfterEveryAlarm() throws Exception {
    log = new Fixtures.Log(TableSettings.IN_MEMORY);
    Rounds.Round<Long> alarm =
        round -> {
          apply(new LeaseGrantRequest(round, 60));
          fillWith(PUT.withLease(round));
          apply(new LeaseRevokeRequest(round));
          apply(new CompactionRequest(log.store.revision()));
          assertThat(log.store.view().alarms()).isEmpty();
          return log.store.sizeBytes();
        };
    assertThat(Rounds.repeat(log.store, alarm)).isLessThan(1500);
  }

  @Test
  void clientCompactionResolvesAlarmAndNextWriteClearsIt() {
    fillWith(PUT);
    assertThat(log.store.view().isResolved(Alarm.QUOTA, limits)).isFalse();
    log.apply(
        Commands.command(
            ClusterLevel.FIRST,
            new CompactionRequest(20),
            limits,
            Caller.ANONYMOUS,
            0,
            Origin.UNKNOWN));
    assertThat(log.store.view().alarms()).containsExactly(Alarm.QUOTA);
    assertThat(log.store.view().isResolved(Alarm.QUOTA, limits)).isTrue();
    assertThat(apply(PUT)).isInstanceOf(PutResponse.class);
    assertThat(log.store.view().alarms()).isEmpty();
  }

  @Test
  void leasesCountTowardQuotaAndRenewAndExpireWhenFull() {
    fillWith(new LeaseGrantRequest(0, 1));
    long id = log.store.view().leases().all().getFirst().id();
    assertThat(apply(new LeaseRenewRequest(List.of(id))))
        .isEqualTo(new LeaseRenewResponse(1, List.of(1L)));
    apply(new TickRequest(1500, 500));
    assertThat(log.store.sizeBytes()).isZero();
    assertThat(log.store.view().alarms()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 80, 200})
  void limitedHistoryShrinksAndNeverRejectsOverwrite(int keys) {
    limits = limits.withHistoryBytesMax(30_000);
    Random random = new Random(keys);
    for (int i = 0; i < 3000; i++) {
      Bytes key = Fixtures.bytes("k" + random.nextInt(keys));
      boolean present = log.store.view().get(key) != null;
      assertThat(apply(PutRequest.of(key, PUT.value())).equals(NO_SPACE) && present).isFalse();
      StoreView view = log.store.view();
      assertThat(view.sizeBytes()).isLessThanOrEqualTo(QUOTA + QUOTA / 16);
      assertThat(view.history().sizeBytes()).isBetween(i < 200 ? 0 : 4000L, 30_000L);
    }
  }

  @Test
  void clientAlarmRejectsPutsUntilCleared() {
    Response one = new AlarmResponse(1, List.of(new Alarm(3, Alarm.Type.NOSPACE)));
    assertThat(apply(new AlarmRequest(AlarmRequest.Action.ACTIVATE, 3, Alarm.Type.NOSPACE)))
        .isEqualTo(one);
    assertThat(apply(PUT)).isEqualTo(NO_SPACE);
    assertThat(apply(new AlarmRequest(AlarmRequest.Action.GET, 0, Alarm.Type.NONE))).isEqualTo(one);
    assertThat(apply(new AlarmRequest(AlarmRequest.Action.DEACTIVATE, 3, Alarm.Type.NOSPACE)))
        .isEqualTo(one);
    assertThat(apply(PUT)).isInstanceOf(PutResponse.class);
  }

  @Test
  void queueThatFillsStoreCanBeConsumed() {
    limits = StoreLimits.DEFAULT;
    for (int i = 0; i < 100; i++) {
      apply(new PutSequentialRequest(Fixtures.bytes("q/"), PUT.value()));
    }
    limits = limits.withStoreBytesMax(log.store.view().liveBytes());
    assertThat(apply(Fixtures.put("a", ""))).isEqualTo(NO_SPACE);
    apply(new LeaseGrantRequest(7, 10));
    assertThat(
            apply(new TakeRequest(Fixtures.bytes("q/"), Fixtures.bytes("taken/"), 7, Bytes.EMPTY))
                .as(RangeResponse.class)
                .kvs())
        .hasSize(1);
  }

  @Test
  void largerQuotaClearsAlarm() {
    fillWith(PUT);
    limits = limits.withStoreBytesMax(2 * QUOTA);
    apply(new MemberAttributesRequest(new MemberAttributes(1, "a", List.of(), List.of())));
    assertThat(log.store.view().alarms()).isEmpty();
  }

  @Test
  void oversizedDeletionIsWatchableAndCompactedTwoWritesLater() {
    limits = limits.withHistoryBytesMax(1000);
    for (int i = 0; i < 100; i++) {
      apply(Fixtures.put("k" + i, ""));
    }
    apply(Fixtures.delete("k", "l"));
    assertThat(log.store.view().history().stream(102).toList())
        .hasSize(100)
        .allMatch(change -> change.before() != null);
    apply(Fixtures.put("a", ""));
    apply(Fixtures.put("b", ""));
    assertThat(log.store.view().history().sizeBytes()).isLessThan(1000);
  }

  @Test
  void alarmsAreLimited() {
    for (int i = 0; i < 2 * ControlCommands.ALARMS_MAX; i++) {
      apply(new AlarmRequest(AlarmRequest.Action.ACTIVATE, i, Alarm.Type.CORRUPT));
    }
    assertThat(log.store.view().alarms()).hasSize(ControlCommands.ALARMS_MAX);
  }

  @Test
  void memberAttributesAreLimited() {
    for (int id = 1; id <= 2 * ControlCommands.MEMBERS_MAX; id++) {
      apply(new MemberAttributesRequest(new MemberAttributes(id, "", List.of("u"), List.of())));
    }
    apply(new MemberAttributesRequest(new MemberAttributes(999, "started", List.of(), List.of())));
    assertThat(log.store.view().members().size()).isEqualTo(ControlCommands.MEMBERS_MAX + 1);
  }

  @Test
  void nestingDoesNotMultiplyOperationsWithoutLimit() {
    RequestOp nested = Fixtures.delete("k", "");
    for (int depth = 1; depth <= 3; depth++) {
      assertThat(limits.check(nested)).isNull();
      nested = new TxnRequest(List.of(), Collections.nCopies(32, nested), List.of());
    }
    assertThat(limits.check(nested)).isEqualTo(KvError.TOO_MANY_OPS);
  }

  @Test
  void storeFarAboveLoweredQuotaAllowsWhatFreesIt() {
    apply(new LeaseGrantRequest(7, 10));
    for (int i = 0; i < 40; i++) {
      apply(Fixtures.put("k" + i, "").withLease(i % 2 * 7L)).as(PutResponse.class);
    }
    apply(new AlarmRequest(AlarmRequest.Action.ACTIVATE, 3, Alarm.Type.NOSPACE));
    limits = Fixtures.limits(0, 100).withStoreBytesMax(1).withHistoryBytesMax(0);
    apply(new LeaseRevokeRequest(7)).as(Response.class);
    assertThat(apply(Fixtures.delete("k", "l")).as(DeleteRangeResponse.class).deleted())
        .isEqualTo(20);
    apply(new CompactionRequest(log.store.revision())).as(Response.class);
    assertThat(log.store.view().liveBytes()).isZero();
  }

  private void fillWith(Request request) {
    for (int i = 0; i < 500; i++) {
      apply(request);
    }
    assertThat(apply(request)).isEqualTo(NO_SPACE);
    assertThat(log.store.sizeBytes()).isBetween(QUOTA - 1500, QUOTA);
    assertThat(log.store.view().alarms()).containsExactly(Alarm.QUOTA);
  }

  private Response apply(Request request) {
    return log.apply(Fixtures.command(request, limits));
  }
}
