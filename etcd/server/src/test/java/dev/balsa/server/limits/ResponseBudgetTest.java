package dev.balsa.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.kv.Commands;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.TxnRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResponseBudgetTest {
  private static final long BYTES_MAX = 64 << 20;
  private static final RangeRequest WAITERS = RangeRequest.prefix(Bytes.utf8("lock/"));

  /** Each waiter for an etcd lock sends this transaction. */
  @Test
  void firstOfManySmallKeysNeedsNoReservation() {
    RangeRequest holder =
        WAITERS.sorted(RangeRequest.SortTarget.CREATE, RangeRequest.SortOrder.ASCEND).withLimit(1);
    assertThat(needed(holder, 0)).isZero();
  }

  @Test
  void limitedRangeReservesOnlyItsPairs() {
    assertThat(needed(WAITERS.withLimit(10), 10_000)).isBetween(200_000L, 210_000L);
  }

  @Test
  void wideRangeReservesMaximumResponseSize() {
    assertThat(needed(WAITERS, 0)).isEqualTo(BYTES_MAX);
    assertThat(needed(WAITERS.withLimit(100), 0)).isEqualTo(BYTES_MAX);
  }

  private static long needed(RangeRequest range, int valueBytes) {
    Store store = new Store();
    for (int i = 0; i < 200; i++) {
      Bytes command = Commands.encode(put(i, valueBytes), StoreLimits.DEFAULT);
      store.apply(new Entry(i + 1, 1, EntryKind.COMMAND, command));
    }
    TxnRequest txn = new TxnRequest(List.of(), List.of(put(200, 0), range), List.of());
    return ResponseBudget.needed(txn, store.view(), BYTES_MAX);
  }

  private static PutRequest put(int number, int valueBytes) {
    return PutRequest.of(Bytes.utf8("lock/" + number), Bytes.wrap(new byte[valueBytes]));
  }
}
