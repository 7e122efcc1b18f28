package dev.balsa.internal.duties;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.kv.Commands;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.QuotaRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuotaRecordsTest {
  private static final long SMALL = 100_000;
  private static final long LARGE = 120_000;
  private static final long SECOND = 1_000_000_000;

  private final Store store = new Store();

  @Test
  void memberRecordsQuotaAndLeaderDeletesFormerMembers() {
    QuotaRequest own = new QuotaRequest(1, LARGE, LARGE);
    QuotaRecords records = new QuotaRecords(own);
    List<Long> members = List.of(1L);
    assertThat(records.poll(store.view(), members, true, 0)).as("an empty store").isNull();
    apply(new QuotaRequest(2, SMALL, SMALL));
    assertThat(records.poll(store.view(), List.of(2L), false, 0)).as("not a member").isNull();
    assertThat(records.poll(store.view(), members, false, 0)).isEqualTo(own);
    assertThat(records.poll(store.view(), members, false, SECOND - 1)).isNull();
    assertThat(records.poll(store.view(), members, false, SECOND)).isEqualTo(own);
    apply(own);
    assertThat(records.poll(store.view(), members, false, 2 * SECOND)).isNull();
    assertThat(records.poll(store.view(), members, true, 2 * SECOND))
        .isEqualTo(new QuotaRequest(2, QuotaRequest.NONE, QuotaRequest.NONE));
  }

  private void apply(QuotaRequest request) {
    var command = Commands.encode(request, StoreLimits.DEFAULT);
    store.apply(new Entry(store.appliedIndex() + 1, 1, EntryKind.COMMAND, command));
  }
}
