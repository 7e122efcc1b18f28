package dev.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.table.BlockCache;
import dev.balsa.kv.table.TableSettings;
import org.junit.jupiter.api.Test;

/** Tests the cache on a store with tables. {@link HistoryModelTest} covers one without. */
class RecentViewsTest {
  private static final RangeRequest PAGE = Fixtures.range("k", "l").withLimit(2);

  private final TableMember member = new TableMember(TableSettings.of(0, new BlockCache(0)));
  private final RecentViews recent = new RecentViews();

  private void apply(Request request) {
    member.store.apply(
        new Entry(
            member.store.appliedIndex() + 1,
            1,
            EntryKind.COMMAND,
            Commands.encode(Fixtures.command(request, StoreLimits.DEFAULT))));
  }

  private void fill(int keys, String value) {
    for (int i = 0; i < keys; i++) {
      apply(Fixtures.put("k" + i, value));
    }
  }

  private void spill() {
    member.freeze();
    member.spill();
  }

  private RangeResponse read(StoreView view, RangeRequest request, long visitedKeysMax) {
    return recent.range(view, request, new RequestBudget(visitedKeysMax, 1 << 30, () -> false), 0);
  }

  private RangeResponse read(RangeRequest request, long visitedKeysMax) {
    return read(member.store.view(), request, visitedKeysMax);
  }

  private void sweep() {
    recent.expire(member.store.view(), 1_000_000_000);
  }

  @Test
  void treeSurvivesSpillsAndIsRebuiltWhenItsTablesAreDeleted() {
    fill(50, "old");
    spill();
    RangeResponse first = read(PAGE, 10);
    RangeRequest again = PAGE.at(first.revision());
    fill(50, "new");
    spill();
    member.maintain();
    long reads = member.files.reads();
    sweep();
    assertThat(member.files.reads()).isEqualTo(reads);
    assertThat(read(again, 10).kvs()).isEqualTo(first.kvs());

    member.files.deleteUnlisted();

    assertThatThrownBy(() -> read(again, 10)).hasMessage(KvError.TOO_MANY_KEYS.text());
    assertThat(read(again, 100).kvs()).isEqualTo(first.kvs());
    assertThat(recent.retainedBytes()).isGreaterThan(50 * 400);
    assertThat(read(again, 10).kvs()).isEqualTo(first.kvs());
  }

  @Test
  void olderViewDoesNotUseATreeOfNewerTables() {
    fill(5, "old");
    RangeRequest page = PAGE.at(member.store.revision());
    apply(Fixtures.put("a", ""));
    StoreView older = member.store.view();
    spill();
    assertThat(read(page, 100)).isEqualTo(read(older, page, 100));
  }

  @Test
  void spilledLayersCountOnceAndAreBounded() {
    String value = "v".repeat(1 << 20);
    fill(3, "");
    spill();
    fill(17, value);
    read(PAGE, 10);
    apply(Fixtures.put("a", ""));
    read(PAGE, 10);
    assertThat(recent.retainedBytes()).isLessThan(1 << 20);
    spill();
    sweep();
    assertThat(recent.size()).isEqualTo(2);
    assertThat(recent.retainedBytes()).isBetween(17L << 20, 18L << 20);

    fill(17, value);
    read(PAGE, 10);
    spill();
    sweep();

    assertThat(recent.size()).isEqualTo(1);
  }
}
