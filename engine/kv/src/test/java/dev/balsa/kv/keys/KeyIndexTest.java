package dev.balsa.kv.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.BlockCache;
import dev.balsa.kv.table.MemoryFiles;
import dev.balsa.kv.table.Table;
import dev.balsa.kv.table.TableName.Kind;
import dev.balsa.kv.table.TableSet;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.node.FileJob;
import dev.balsa.testing.FaultsTest;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyIndexTest {
  private final MemoryFiles files = new MemoryFiles();
  private final NavigableMap<Bytes, KeyValue> model = new TreeMap<>();
  private TableSettings settings = MemoryFiles.tinySettings(0);
  private KeyIndex index = KeyIndex.EMPTY;
  private long revision = 1;
  private long spills;

  private static Bytes key(int number) {
    return Bytes.utf8(Integer.toString(1_000_000 + number));
  }

  private void put(int number) {
    KeyValue pair = new KeyValue(key(number), key(0), 2, ++revision, 1, 0);
    index = index.with(model.put(pair.key(), pair.unloaded()), pair);
  }

  private void delete(int number) {
    KeyValue current = model.remove(key(number));
    index = current == null ? index : index.without(current);
  }

  private List<Table> run(FileJob job) {
    return TableSet.NONE.with(files.run(job), settings.cache()).of(Kind.KEYS);
  }

  private void spill(KeyIndex frozen) {
    spills++;
    FileJob job = frozen.spill(settings.newName(Kind.KEYS, spills, spills), settings);
    index = index.afterSpill(frozen, run(job));
  }

  private void merge() {
    for (FileJob job;
        (job = KeyMerge.next(index.tables().newestFirst().reversed(), 0, List.of(), settings))
            != null; ) {
      index = index.withTables(run(job));
      files.deleteUnlisted();
    }
  }

  private void assertMatchesModel(KeyRange range) {
    List<KeyValue> expected = model.values().stream().filter(p -> range.contains(p.key())).toList();
    List<KeyValue> scanned = new ArrayList<>();
    index.scan(range, pair -> scanned.add(pair.unloaded()));
    assertThat(scanned).isEqualTo(expected);
    assertThat(index.count(range)).isEqualTo(expected.size());
    for (int wanted = 1; wanted <= expected.size(); wanted += 1 + wanted) {
      assertThat(index.lastOf(range, wanted).from())
          .isEqualTo(expected.get(expected.size() - wanted).key());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  @FaultsTest
  void agreesWithASortedMapWhileSpillsOverlapWrites(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    settings = MemoryFiles.tinySettings(seed);
    KeyIndex frozen = index;
    for (int step = 0; step < 250; step++) {
      int from = random.nextInt(200);
      int to = from + (random.nextBoolean() ? 1 : random.nextInt(100));
      switch (random.nextInt(8)) {
        case 0, 1, 2 -> random.ints(to - from, from, to + 1).forEach(this::put);
        case 3, 4 -> IntStream.range(from, to).forEach(this::delete);
        case 5 -> frozen = index;
        case 6 -> {
          spill(frozen);
          frozen = index;
        }
        default -> merge();
      }
      assertThat(index.size()).isEqualTo(model.size());
      assertMatchesModel(KeyRange.of(key(from), Bytes.EMPTY));
      assertMatchesModel(new KeyRange(key(random.nextInt(100)), step % 2 == 0 ? key(to) : null));
    }
  }

  @Test
  void mergesKeepFewTablesAndDropDeletedKeys() {
    for (int i = 0; i < 300; i++) {
      put(i);
      spill(index);
      merge();
      assertThat(index.tables().newestFirst().size()).isLessThanOrEqualTo(5);
    }
    IntStream.range(0, 300).forEach(this::delete);
    spill(index);
    merge();

    assertThat(files.list().names()).isEmpty();
  }

  @Test
  void concurrentMergesShareNoTable() {
    for (int i = 0; i < 3; i++) {
      put(i);
      spill(index);
    }
    FileJob first =
        Objects.requireNonNull(
            KeyMerge.next(index.tables().newestFirst().reversed(), 0, List.of(), settings));
    assertThat(KeyMerge.next(index.tables().newestFirst().reversed(), 0, List.of(first), settings))
        .isNull();
    for (int i = 3; i < 5; i++) {
      put(i);
      spill(index);
    }

    FileJob second =
        Objects.requireNonNull(
            KeyMerge.next(index.tables().newestFirst().reversed(), 0, List.of(first), settings));

    assertThat(second.replaced()).hasSize(2).doesNotContainAnyElementsOf(first.replaced());
  }

  @Test
  @FaultsTest
  void headOfAQueueIsFoundWithoutReadingTheConsumedElements() {
    settings = TableSettings.of(0, new BlockCache(0));
    IntStream.range(0, 100_000).forEach(this::put);
    spill(index);
    IntStream.range(0, 90_000).forEach(this::delete);
    spill(index);
    assertThat(index.iterator().next().key()).isEqualTo(key(90_000));
    delete(90_000);
    long reads = files.reads();

    assertThat(index.iterator().next().key()).isEqualTo(key(90_001));

    assertThat(files.reads() - reads).as("of about 1,000 blocks").isLessThan(150);
  }

  @Test
  void mergesAvoidADamagedTable() {
    put(0);
    spill(index);
    String damaged = files.list().names().getFirst();
    var _ = files.list().corrupt(damaged, "a block has the wrong checksum");
    for (int i = 1; i <= 2 * KeyMerge.TABLES_MAX; i++) {
      put(i);
      spill(index);
      merge();
    }

    assertThat(files.list().names()).contains(damaged).hasSizeLessThan(6);
  }
}
