package dev.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RangeRequest.SortOrder;
import dev.balsa.kv.requests.RangeRequest.SortTarget;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.responses.PairList;
import dev.balsa.kv.table.BlockCache;
import dev.balsa.kv.table.BlockingGuard;
import dev.balsa.kv.table.MemoryFiles;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.node.FileBackedState.Need;
import dev.balsa.testing.FaultsTest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoreTablesTest {
  private static final RangeRequest EVERYTHING =
      RangeRequest.range(KeyRange.NO_END, KeyRange.NO_END);

  private final List<Entry> log = new ArrayList<>();
  private final Store inMemory = new Store();
  private final List<Bytes> responses = new ArrayList<>();
  private TableMember member =
      new TableMember(
          TableSettings.of(0, new BlockCache(1 << 20))
              .withSpillChanges(10)
              .withSpillBytes(1 << 20));

  private Entry append(Request request, StoreLimits limits) {
    Bytes command = Commands.encode(Fixtures.command(request, limits));
    log.add(new Entry(log.size() + 1, 1, EntryKind.COMMAND, command));
    responses.add(inMemory.apply(log.getLast()));
    return log.getLast();
  }

  private void apply(Request request) {
    member.store.apply(append(request, StoreLimits.DEFAULT));
  }

  private void put(int count, int valueBytes) {
    for (int i = 0; i < count; i++) {
      apply(Fixtures.put("k" + log.size(), "v".repeat(valueBytes)));
    }
  }

  private void snapshot() {
    member.freeze();
    member.spill();
  }

  private Need need() {
    return member.store.fileBackedState().need();
  }

  private void catchUp(TableMember lagging) {
    for (int i = (int) lagging.store.appliedIndex(); i < log.size(); i++) {
      assertThat(Commands.decodeResponse(lagging.store.apply(log.get(i))))
          .as("%s", Commands.decode(log.get(i).payload()).request())
          .isEqualTo(Commands.decodeResponse(responses.get(i)));
    }
    assertThat(lagging.store.stateHash()).isEqualTo(inMemory.stateHash());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  @FaultsTest
  void responsesDoNotDependOnTables(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    Fixtures.Requests requests = new Fixtures.Requests(seed);
    member = new TableMember(MemoryFiles.tinySettings(seed));
    TableMember other = new TableMember(MemoryFiles.tinySettings(-seed));
    for (int step = 0; step < 1200; step++) {
      append(request(random, requests), Fixtures.limits(1 << 20, 50 + random.nextInt(1500)));
      catchUp(member);
      switch (random.nextInt(20)) {
        case 0, 1, 2 -> member.freeze();
        case 3, 4, 5 -> member.spill();
        case 6, 7 -> member.maintain();
        case 8 -> {
          if (member.store.view().hasTables()) {
            member.restore(member);
          }
        }
        case 9 -> {
          snapshot();
          if (member.store.view().hasTables()) {
            other.restore(member);
            TableMember former = member;
            member = other;
            other = former;
          }
        }
        default -> {}
      }
      member.files.deleteUnlisted();
      catchUp(member);
      if (step % 20 == 0) {
        assertSameContents();
      }
    }
    assertThat(member.store.view().hasTables()).isTrue();
  }

  private Request request(SplittableRandom random, Fixtures.Requests requests) {
    long oldest = Math.max(1, inMemory.view().compactRevision());
    long retained = random.nextLong(oldest, inMemory.revision() + 1);
    return switch (random.nextInt(30)) {
      case 0 -> new CompactionRequest(retained);
      case 1, 2, 3 -> Fixtures.txn(Fixtures.put("t", ""), requests.range().at(retained));
      case 4 -> new TakeRequest(Fixtures.bytes("k"), Fixtures.bytes("m"), 0, Bytes.EMPTY);
      default -> requests.any();
    };
  }

  private void assertSameContents() throws IOException {
    StoreView view = member.store.view();
    assertThat(SnapshotTest.written(view)).isEqualTo(SnapshotTest.written(inMemory.view()));
    for (Lease lease : inMemory.view().leases().all()) {
      assertThat(view.leases().keys(lease.id()))
          .isEqualTo(inMemory.view().leases().keys(lease.id()));
    }
  }

  @Test
  void smallStoreStaysInMemory() {
    member =
        new TableMember(
            TableSettings.of(100_000, new BlockCache(0))
                .withSpillChanges(1)
                .withSpillBytes(10_000));
    put(9, 10_000);
    snapshot();
    assertThat(need()).isEqualTo(Need.NOTHING);
    assertThat(member.store.view().hasTables()).isFalse();

    put(1, 10_000);
    assertThat(need()).isEqualTo(Need.SNAPSHOT);
    put(3, 10_000);
    assertThat(need()).isEqualTo(Need.PAUSE);
    snapshot();

    assertThat(need()).isEqualTo(Need.NOTHING);
    assertThat(member.store.view().tree().inMemory().size()).isZero();
    assertThat(member.store.range(EVERYTHING)).isEqualTo(inMemory.range(EVERYTHING));
  }

  @Test
  void changesAndCompactionsNeedSnapshots() {
    put(1, 1);
    snapshot();
    put(9, 1);
    assertThat(need()).isEqualTo(Need.NOTHING);
    apply(new CompactionRequest(5));
    assertThat(need()).isEqualTo(Need.EVENTUAL_SNAPSHOT);
    put(1, 1);
    assertThat(need()).isEqualTo(Need.SNAPSHOT);
    member.freeze();
    put(20, 1);
    assertThat(need()).isEqualTo(Need.PAUSE);
    member.spill();
    assertThat(need()).isEqualTo(Need.SNAPSHOT);
    snapshot();

    apply(Fixtures.delete("k", "l"));
    assertThat(need()).as("one short command with many changes").isEqualTo(Need.PAUSE);
  }

  @Test
  void leasesAndOtherStateLengthenTheDistanceBetweenSnapshots() {
    for (int id = 1; id <= 200; id++) {
      apply(new LeaseGrantRequest(id, 60));
    }
    snapshot();
    put(30, 1);
    assertThat(need()).isEqualTo(Need.NOTHING);
    put(30, 1);
    assertThat(need()).isEqualTo(Need.SNAPSHOT);
    member.store.setOtherSnapshotBytes(100_000);
    assertThat(need()).isEqualTo(Need.NOTHING);
  }

  @Test
  void commandsWaitForMerges() {
    for (int i = 0; i < 12; i++) {
      assertThat(need()).isEqualTo(Need.NOTHING);
      put(1, 1);
      snapshot();
    }
    assertThat(need()).isEqualTo(Need.PAUSE);
    member.maintain();
    assertThat(need()).isEqualTo(Need.NOTHING);
  }

  @Test
  void restoreReadsOnlyTheFootersOfKeyTables() throws IOException {
    for (int i = 0; i < 3; i++) {
      put(100, 2000);
      snapshot();
    }
    TableMember restarted = new TableMember(TableSettings.IN_MEMORY);

    restarted.restore(member);

    assertThat(restarted.files.reads()).isEqualTo(3);
    assertThat(restarted.store.range(EVERYTHING)).isEqualTo(inMemory.range(EVERYTHING));
  }

  @Test
  void streamIsRejectedWithoutItsTables() throws IOException {
    put(1, 1);
    byte[] stream = SnapshotTest.written(member.store.freeze());
    Store other = new Store();

    assertThatThrownBy(() -> other.restore(new ByteArrayInputStream(stream)))
        .hasMessageContaining("without its tables");
    other.fileBackedState().open(new MemoryFiles().list());
    assertThatThrownBy(() -> other.restore(new ByteArrayInputStream(stream)))
        .hasMessageContaining("has 1 keys, but its tables have 0");
  }

  private static RangeRequest sorted(SortTarget target, long limit) {
    Bytes all = KeyRange.NO_END;
    return new RangeRequest(
        all, all, limit, 0, SortOrder.ASCEND, target, false, true, false, 0, 0, 0, 0);
  }

  private long heldBytes(RangeRequest request) {
    AtomicLong most = new AtomicLong();
    RequestBudget budget =
        RequestBudget.unlimited().streaming(bytes -> most.accumulateAndGet(bytes, Math::max));
    assertThat(List.copyOf(member.store.view().range(request, budget).kvs()))
        .isEqualTo(inMemory.range(request).kvs());
    return most.get();
  }

  @Test
  void sortCountsTheLongKeysThatItKeepsBeyondItsLimit() {
    put(10, 1);
    for (int i = 0; i < 9; i++) {
      apply(Fixtures.put("z" + i + "z".repeat(10_000), ""));
    }
    snapshot();

    assertThat(heldBytes(sorted(SortTarget.MOD, 10))).isGreaterThan(90_000);
  }

  @Test
  void sortByValueLoadsEachValueOnceAndCountsIt() {
    member = new TableMember(TableSettings.of(0, new BlockCache(0)));
    for (int i = 0; i < 100; i++) {
      apply(Fixtures.put("k" + i, (i * 37 % 100) + "v".repeat(2000)));
    }
    snapshot();

    assertThat(heldBytes(sorted(SortTarget.VALUE, 0))).isGreaterThan(200_000);
    assertThat(member.files.reads()).as("at most two blocks and a value each").isLessThan(310);
  }

  @Test
  void scanOfChangedKeysStopsWhenTheRequestIsCanceled() {
    put(3000, 1);
    snapshot();
    RequestBudget canceled = RequestBudget.unlimited(() -> true);
    assertThatThrownBy(() -> member.store.view().range(EVERYTHING.at(1), canceled))
        .isInstanceOf(CancellationException.class);
  }

  @ParameterizedTest
  @CsvSource({"NONE, 0", "NONE, 2500", "DESCEND, 0", "DESCEND, 2500"})
  void largeRangeIsStreamedWithFixedMemory(SortOrder order, long revision) {
    put(3000, 1);
    snapshot();
    apply(Fixtures.delete("k1", "k12"));
    RangeRequest request = EVERYTHING.sorted(SortTarget.KEY, order).at(revision);
    assertThat(heldBytes(request)).isLessThanOrEqualTo(RequestBudget.LOADED_BYTES_MAX);
    assertThat(
            member
                .store
                .view()
                .range(request, RequestBudget.unlimited().streaming(bytes -> {}))
                .kvs())
        .isInstanceOf(PairList.class);
  }

  @Test
  void prefetchedPutNeedsNoDisk() {
    put(500, 1);
    snapshot();
    Entry entry = append(Fixtures.put("k250", "new"), StoreLimits.DEFAULT);

    member.store.prefetch(entry.payload());

    assertThat(BlockingGuard.tryWithoutBlocking(() -> member.store.apply(entry)))
        .contains(responses.getLast());
  }

  @Test
  void aDamagedVersionTableIsDroppedOnceItIsCompacted() {
    put(20, 10);
    snapshot();
    String damaged =
        member.files.list().names().stream()
            .filter(name -> name.startsWith("versions"))
            .findFirst()
            .orElseThrow();
    member.files.list().corrupt(damaged, "a bit has flipped");
    put(20, 10);
    apply(new CompactionRequest(member.store.view().revision()));
    snapshot();

    member.maintain();

    assertThat(member.files.list().names()).doesNotContain(damaged);
  }
}
