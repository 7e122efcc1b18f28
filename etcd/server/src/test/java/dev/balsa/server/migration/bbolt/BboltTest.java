package dev.balsa.server.migration.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.log.backup.DamagedBackupException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BboltTest {
  @TempDir Path directory;

  private static Map<Bytes, Bytes> pairs(int count, int keyBytes, int valueBytesMax) {
    Random random = new Random(count);
    Map<Bytes, Bytes> pairs = new TreeMap<>();
    while (pairs.size() < count) {
      byte[] key = new byte[keyBytes];
      byte[] value = new byte[random.nextInt(valueBytesMax)];
      random.nextBytes(key);
      random.nextBytes(value);
      pairs.put(Bytes.wrap(key), Bytes.wrap(value));
    }
    return pairs;
  }

  private static byte[] write(Map<Bytes, Bytes> pairs) {
    BboltWriter writer =
        new BboltWriter(Map.of("key", Bucket.of(pairs), "empty", Bucket.of(Map.of())));
    byte[] file = new byte[(int) writer.sizeBytes()];
    for (int at = 0; at < file.length; at += 1000) {
      writer.fill(ByteBuffer.wrap(file, at, Math.min(1000, file.length - at)));
    }
    return file;
  }

  private Map<Bytes, Bytes> read(byte[] bytes) throws IOException {
    Path path = Files.write(directory.resolve("db"), bytes);
    Map<Bytes, Bytes> pairs = new TreeMap<>();
    try (FileChannel file = FileChannel.open(path)) {
      new BboltReader(path, file).forEach("key", pairs::put);
    }
    return pairs;
  }

  @ParameterizedTest
  @CsvSource({"0,8,1", "1,8,1", "5000,17,300", "41,3000,20000"})
  void readsWhatWasWritten(int count, int keyBytes, int valueBytesMax) throws IOException {
    Map<Bytes, Bytes> pairs = pairs(count, keyBytes, valueBytesMax);
    assertThat(read(write(pairs))).isEqualTo(pairs);
  }

  @Test
  void oneValidMetaPageIsEnough() throws IOException {
    Map<Bytes, Bytes> pairs = pairs(10, 8, 10);
    byte[] file = write(pairs);
    file[32]++;
    assertThat(read(file)).isEqualTo(pairs);
    file[4096 + 32]++;
    assertThatThrownBy(() -> read(file)).hasMessageContaining("not an etcd snapshot");
  }

  @Test
  void rejectsTruncatedFile() {
    byte[] file = write(pairs(100, 8, 100));
    assertThatThrownBy(() -> read(Arrays.copyOf(file, file.length - 1)))
        .isInstanceOf(DamagedBackupException.class)
        .hasMessageContaining("truncated");
  }

  @Test
  void corruptNodesThrowOnlyDamagedBackupException() throws IOException {
    byte[] whole = write(pairs(80, 8, 100));
    int rejected = 0;
    for (int page = 3 * 4096; page < whole.length; page += 4096) {
      for (int at = page; at < page + 48; at++) {
        for (int bits : new int[] {2, 0x80}) {
          byte[] file = whole.clone();
          file[at] = (byte) (file[at] ^ bits);
          try {
            read(file);
          } catch (DamagedBackupException e) {
            rejected++;
          }
        }
      }
    }
    assertThat(rejected).isGreaterThan(200);
  }
}
