package dev.balsa.kv.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.table.TableName.Kind;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TableSetTest {
  private static final long REVISION = 12;

  @Test
  void findsACompleteIndexAmongTheRemainsOfOthers() throws IOException {
    for (long seed = 0; seed < 300; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      TableSettings settings = MemoryFiles.tinySettings(seed);
      MemoryFiles files = new MemoryFiles();
      for (long first = 1, last; first <= REVISION; first = last + 1) {
        last = random.nextLong(first, REVISION + 1);
        write(files, settings, first, last);
      }
      for (int others = random.nextInt(8); others > 0; others--) {
        long first = random.nextLong(1, REVISION + 2);
        write(files, settings, first, random.nextLong(first, REVISION + 3));
      }

      List<Table> index =
          TableSet.NONE.with(files.list(), settings.cache()).through(REVISION).of(Kind.KEYS);

      assertThat(
              index.stream()
                  .map(Table::name)
                  .flatMapToLong(name -> LongStream.rangeClosed(name.first(), name.last())))
          .as("the revisions selected from %s", files.list().names())
          .isEqualTo(LongStream.rangeClosed(1, REVISION).boxed().toList());
    }
  }

  private static void write(MemoryFiles files, TableSettings settings, long first, long last)
      throws IOException {
    TableWriter writer = new TableWriter(files, settings.newName(Kind.KEYS, first, last), settings);
    writer.add(Bytes.utf8("key"), 1, Bytes.EMPTY, Bytes.EMPTY);
    writer.finish();
  }
}
