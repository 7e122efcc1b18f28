package dev.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RangeRequest.SortOrder;
import dev.balsa.kv.requests.RangeRequest.SortTarget;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.table.BlockCache;
import dev.balsa.kv.table.Table;
import dev.balsa.kv.table.TableName;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.testing.FaultsTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares reads at past revisions with copies of a sorted map. One store is in memory and long
 * enough for runs of every size, and the other has tiny tables that are merged and compacted.
 */
class PastRevisionTest {
  private final Fixtures.Log inMemory = new Fixtures.Log(TableSettings.IN_MEMORY);
  private final NavigableMap<Bytes, Bytes> pairs = new TreeMap<>();
  private final NavigableMap<Long, NavigableMap<Bytes, Bytes>> copies = new TreeMap<>();
  private final RecentCounts counts = new RecentCounts();

  @Test
  void oneShortHistory() {
    readsMatchCopiesAndCostTheSameWithTables(2, 1500, 40, 64);
  }

  @ParameterizedTest
  @CsvSource({"1, 900, 5, 64", "3, 10000, 1000, 256"})
  @FaultsTest
  void readsMatchCopiesAndCostTheSameWithTables(
      long seed, int steps, int spillChanges, int blockBytes) {
    SplittableRandom random = new SplittableRandom(seed);
    var settings =
        new TableSettings(
            0,
            spillChanges,
            1 << 30,
            blockBytes,
            8 * blockBytes,
            1 << 20,
            8,
            new BlockCache(1 << 20),
            new SplittableRandom(seed)::nextLong);
    Fixtures.Log inTables = new Fixtures.Log(settings);
    for (int step = 1; step <= steps; step++) {
      Request request = step % (steps / 3) == 7 && step > 7 ? compaction() : write(random, step);
      assertThat(inTables.apply(request)).isEqualTo(inMemory.apply(request));
      if (random.nextInt(steps / 100) == 0) {
        copies.put(inMemory.store.revision(), new TreeMap<>(pairs));
      }
      if (!copies.isEmpty() && random.nextInt(steps / 300) == 0) {
        RangeRequest read = read(random);
        assertThat(check(inTables.store.view(), read))
            .as("the price of %s", read)
            .isEqualTo(check(inMemory.store.view(), read));
      }
    }
    assertThat(inTables.store.view().tables().of(TableName.Kind.VERSIONS)).isNotEmpty();
  }

  /** The history in memory gets runs of the largest size. */
  @Test
  @FaultsTest
  void readsMatchCopiesInALongHistory() {
    readsMatchCopiesAndCostTheSameWithTables(4, 75_000, 3000, 1024);
  }

  private Request compaction() {
    copies.pollFirstEntry();
    return new CompactionRequest(copies.firstKey());
  }

  private Request write(SplittableRandom random, int step) {
    Bytes key = key(random);
    Bytes value = Bytes.utf8("v" + step);
    int chance = random.nextInt(20);
    if (chance < 3) {
      pairs.remove(key);
      return DeleteRangeRequest.of(key);
    }
    if (chance == 3) {
      Bytes end = KeyRange.prefixEnd(key);
      pairs.keySet().removeIf(KeyRange.of(key, end)::contains);
      return new DeleteRangeRequest(key, end, false);
    }
    pairs.put(key, value);
    return PutRequest.of(key, value);
  }

  /** Short keys are written often, are prefixes of long ones, and have the bytes of the escapes. */
  private static Bytes key(SplittableRandom random) {
    byte[] key = new byte[random.nextInt(40) == 0 ? 1 : 2 + random.nextInt(5)];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) (random.nextInt(3) - 1);
    }
    return Bytes.wrap(key);
  }

  private RangeRequest read(SplittableRandom random) {
    long revision = List.copyOf(copies.keySet()).get(random.nextInt(copies.size()));
    Bytes end = List.of(Bytes.EMPTY, KeyRange.NO_END, key(random)).get(random.nextInt(3));
    return RangeRequest.range(key(random), end)
        .at(revision)
        .withLimit(random.nextBoolean() ? 0 : random.nextInt(60))
        .sorted(SortTarget.KEY, random.nextBoolean() ? SortOrder.DESCEND : SortOrder.NONE);
  }

  /** Returns the price of the read. */
  private long check(StoreView view, RangeRequest read) {
    List<Map.Entry<Bytes, Bytes>> all =
        Objects.requireNonNull(copies.get(read.revision())).entrySet().stream()
            .filter(entry -> read.keys().contains(entry.getKey()))
            .toList();
    RequestBudget budget = RequestBudget.unlimited();
    RangeResponse response = view.range(read, budget);
    assertThat(response.count()).as("%s", read).isEqualTo(all.size());
    assertThat(response.kvs().stream().map(pair -> Map.entry(pair.key(), pair.value())).toList())
        .as("%s", read)
        .isEqualTo(
            (read.sortOrder() == SortOrder.DESCEND ? all.reversed() : all)
                .stream().limit(read.limit() > 0 ? read.limit() : all.size()).toList());
    assertThat(counts.range(view, read, RequestBudget.unlimited())).isEqualTo(response);
    assertThat(counts.txn(view, Fixtures.txn(read), RequestBudget.unlimited()))
        .isEqualTo(view.txn(Fixtures.txn(read), RequestBudget.unlimited()));
    return budget.visits();
  }

  @Test
  void laterPagesDoNotCountTheRestOfTheRangeAgain() {
    fill("old");
    long revision = inMemory.store.revision();
    fill("new");
    inMemory.apply(Fixtures.delete("k2", "k3"));
    List<Long> prices = new ArrayList<>();
    for (int first = 1000; first < 4000; first += 100) {
      RangeRequest page = Fixtures.range("k" + first, "l").withLimit(100).at(revision);
      RequestBudget budget = new RequestBudget(1, 1 << 30, () -> false);
      assertThat(counts.range(inMemory.store.view(), page, budget))
          .isEqualTo(inMemory.store.range(page));
      prices.add(budget.visits());
    }
    assertThat(prices.subList(1, prices.size())).allMatch(price -> price < prices.getFirst() / 5);
  }

  private void fill(String value) {
    for (int i = 1000; i < 4000; i++) {
      inMemory.apply(Fixtures.put("k" + i, value));
    }
  }

  @Test
  void compactedVersionsLeaveTheDisk() {
    Fixtures.Log log =
        new Fixtures.Log(
            TableSettings.of(0, new BlockCache(0)).withSpillChanges(100).withSpillBytes(1 << 20));
    for (int i = 0; i < 2000; i++) {
      log.apply(Fixtures.put("k", "v"));
    }
    log.apply(new CompactionRequest(1900));
    for (int i = 0; i < 3; i++) {
      log.apply(Fixtures.put("k", "v"));
    }
    assertThat(
            log.store.view().tables().of(TableName.Kind.VERSIONS).stream()
                .mapToLong(Table::count)
                .sum())
        .isBetween(100L, 250L);
    assertThat(log.store.range(Fixtures.range("k", "").at(1900)).kvs().getFirst().version())
        .isEqualTo(1899);
  }
}
