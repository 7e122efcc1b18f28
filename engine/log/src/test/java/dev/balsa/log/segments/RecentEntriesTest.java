package dev.balsa.log.segments;

import static dev.balsa.log.segments.SegmentedLogTest.command;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecentEntriesTest {
  @ParameterizedTest
  @ValueSource(longs = {0, 31, 32, 100, 1000, 50_000})
  void keepsLatestEntriesWithinLimit(long bytesMax) {
    Random random = new Random(bytesMax);
    RecentEntries recentEntries = new RecentEntries(bytesMax);
    List<Entry> log = new ArrayList<>();
    for (int i = 0; i < 3000; i++) {
      if (!log.isEmpty() && random.nextInt(10) == 0) {
        log.subList(log.size() - 1 - random.nextInt(Math.min(20, log.size())), log.size()).clear();
      }
      Entry entry = command(log.size() + 1, 1 + i, "x".repeat(random.nextInt(60)));
      log.add(entry);
      recentEntries.add(entry);
      List<Entry> all = recentEntries.all();
      assertThat(all).isEqualTo(log.subList(log.size() - all.size(), log.size()));
      assertThat(Entry.sizeBytes(all)).isLessThanOrEqualTo(bytesMax);
      assertThat(recentEntries.contains(log.size() + 1)).isFalse();
      assertThat(recentEntries.contains(log.size() - all.size())).isFalse();
      assertThat(recentEntries.contains(log.size())).isEqualTo(!all.isEmpty());
    }
  }

  @Test
  void evictsOnlyAsNeeded() {
    RecentEntries recentEntries = new RecentEntries(4 * 33);
    for (int i = 1; i <= 10; i++) {
      recentEntries.add(command(i, 1, "x"));
    }
    assertThat(recentEntries.all()).extracting(Entry::index).containsExactly(7L, 8L, 9L, 10L);
    assertThat(recentEntries.from(8, 10, 66)).extracting(Entry::index).containsExactly(8L, 9L);
    assertThat(recentEntries.from(8, 10, 1)).extracting(Entry::index).containsExactly(8L);
  }

  @Test
  void keepsFewAppliedEntries() {
    RecentEntries recentEntries = new RecentEntries(32 * 2 * 33);
    for (int i = 1; i <= 50; i++) {
      recentEntries.add(command(i, 1, "x"));
    }
    recentEntries.applied(40);
    assertThat(recentEntries.all()).extracting(Entry::index).startsWith(41L).endsWith(50L);
    recentEntries.applied(50);
    assertThat(recentEntries.all()).extracting(Entry::index).containsExactly(49L, 50L);
  }
}
