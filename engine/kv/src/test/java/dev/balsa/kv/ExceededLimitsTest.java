package dev.balsa.kv;

import static dev.balsa.kv.Fixtures.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.kv.auth.AuthState;
import dev.balsa.kv.auth.User;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.statefiles.StateDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExceededLimitsTest {
  private StoreView view;

  @BeforeEach
  void build(@TempDir Path directory) throws IOException {
    StoreBuilder builder =
        new StoreBuilder(TableSettings.IN_MEMORY, new StateDirectory(FileDisk.at(directory)));
    for (int i = 2; i < 5; i++) {
      builder.put(new KeyValue(bytes("k" + i), bytes("v".repeat(100)), i, i, 1, 2, 0));
      builder.lease(i, 60);
    }
    List<User> users =
        IntStream.range(0, 5000)
            .mapToObj(i -> new User("u".repeat(200) + i, bytes(""), true, 0, List.of()))
            .toList();
    builder.auth(AuthState.of(false, 1, users, List.of()));
    view = builder.build().view();
  }

  @Test
  void reportsEachExceededLimit() {
    StoreLimits limits = new StoreLimits(1, 101, 101, 1, 1000, 1L << 40, 0, 2, 0, 1024);
    assertThat(ExceededLimits.warnings(view, limits, false))
        .satisfiesExactly(
            line -> assertThat(line).contains("store in bytes is " + view.liveBytes()),
            line -> assertThat(line).contains("longest key is 2, above the limit of 1,"),
            line -> assertThat(line).contains("pair in bytes is 102, above the limit of 101,"),
            line -> assertThat(line).contains("number of keys is 3, above the limit of 2,"),
            line -> assertThat(line).contains("number of leases is 3, above the limit of 1,"),
            line -> assertThat(line).contains("one lease is 1218, above the limit of 1024,"),
            line -> assertThat(line).contains("users and roles", "limit of 1048576,"));
  }

  @Test
  void reportsNothingAtTheLimits() {
    StoreLimits limits = new StoreLimits(2, 102, 102, 1, 1 << 30, 1L << 40, 0, 3, 0, 1 << 28);
    assertThat(ExceededLimits.warnings(view, limits, true)).isEmpty();
  }

  @Test
  void historyCountsOnlyIfItIsKept() {
    StoreLimits limits = StoreLimits.DEFAULT.withStoreBytesMax(view.liveBytes());
    assertThat(ExceededLimits.warnings(view, limits, true)).anyMatch(line -> line.contains("puts"));
    assertThat(ExceededLimits.warnings(view, limits, false))
        .noneMatch(line -> line.contains("puts"));
  }
}
