package dev.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.testing.FaultsTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Uses long runs, so that the history spans several chunks whose boundaries change after a restore.
 */
class HistoryModelTest {
  private static final RangeRequest EVERYTHING =
      RangeRequest.range(KeyRange.NO_END, KeyRange.NO_END);

  private final Fixtures.Log log = new Fixtures.Log();
  private final Model model = new Model();
  private final RecentCounts recent = new RecentCounts();

  @Test
  void oneHistory() throws IOException {
    changesLeasesAndPastRevisionsMatchModel(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 3})
  @FaultsTest
  void changesLeasesAndPastRevisionsMatchModel(long seed) throws IOException {
    Random random = new Random(seed);
    Fixtures.Requests requests = new Fixtures.Requests(seed);
    long longest = 0;
    for (int step = 1; step <= 12_000; step++) {
      // A dry run claims the chunk slot that the next real write needs.
      log.store.view().attempt(requests.any());
      Request request =
          step % 4900 == 0 ? new CompactionRequest(keptRevision(random)) : requests.any();
      assertThat(log.apply(request))
          .as("step %d: %s", step, request)
          .isEqualTo(model.apply(request));
      RangeRequest old = requests.range().at(keptRevision(random));
      if (step % 8 == 0 && !old.key().isEmpty()) {
        Response expected = model.apply(old);
        assertThat(log.store.range(old)).isEqualTo(expected);
        assertThat(recent.range(log.store.view(), old, RequestBudget.unlimited()))
            .isEqualTo(expected);
      }
      if (step % 500 == 0) {
        StoreView view = log.store.view();
        check(view, keptRevision(random));
        log.store.restore(new ByteArrayInputStream(SnapshotTest.written(view)));
        check(log.store.view(), keptRevision(random));
        assertThat(log.store.sizeBytes()).isEqualTo(view.sizeBytes());
        longest = Math.max(longest, view.history().size());
      }
    }
    assertThat(longest).isGreaterThan(2048);
  }

  private long keptRevision(Random random) {
    return random.nextLong(Math.max(1, model.compactRevision), model.revision + 1);
  }

  private static List<Change> changes(StoreView view, long from) {
    return view.history().stream(from).map(change -> view.history().load(change, true)).toList();
  }

  private void check(StoreView view, long revision) {
    List<Change> kept =
        model.changes.stream()
            .filter(change -> change.revision() >= model.compactRevision)
            .map(change -> change.revision() == model.compactRevision ? change.compacted() : change)
            .toList();
    assertThat(changes(view, 0)).isEqualTo(kept);
    assertThat(changes(view, revision))
        .isEqualTo(kept.stream().filter(change -> change.revision() >= revision).toList());
    assertThat(view.range(EVERYTHING.at(revision)).kvs())
        .containsExactlyElementsOf(model.revisions.get(revision).values());
    assertThat(view.leases().all()).containsExactlyInAnyOrderElementsOf(model.leases.values());
    model
        .leases
        .keySet()
        .forEach(id -> assertThat(view.leases().keys(id)).isEqualTo(model.keysOf(id)));
  }

  @Test
  void compactionFreesValuesDeletedAtItsRevision() throws IOException {
    fill(3000);
    log.apply(Fixtures.delete("k", "l"));
    log.apply(new CompactionRequest(log.store.revision()));
    StoreView restored = SnapshotTest.restored(SnapshotTest.written(log.store.view())).view();
    assertThat(restored.history().stream(0).toList())
        .hasSize(3000)
        .allMatch(change -> change.before() == null && change.key().length() == 5);
    assertThat(log.store.sizeBytes())
        .isEqualTo(3000L * (Change.OVERHEAD_BYTES + Change.KEY_OVERHEAD_BYTES + 5));
  }

  @Test
  void pastRangeReadCountsTowardBudgetButSingleKeyIsCheap() {
    fill(3000);
    StoreLimits small = Fixtures.limits(1 << 20, 1000);
    assertThat(
            log.apply(
                Fixtures.command(Fixtures.txn(Fixtures.put("a", ""), EVERYTHING.at(2)), small)))
        .isEqualTo(new ErrorResponse(KvError.TOO_MANY_KEYS));
    assertThat(
            log.apply(
                Fixtures.command(
                    Fixtures.txn(Fixtures.put("a", ""), Fixtures.range("k3999", "").at(2)), small)))
        .isInstanceOf(TxnResponse.class);
  }

  private void fill(int keys) {
    for (int i = 0; i < keys; i++) {
      log.apply(Fixtures.put("k" + (1000 + i), "value"));
    }
  }
}
