package dev.balsa.node.statefiles;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.statefiles.FileDrafts;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.log.statefiles.StateDirectory;
import dev.balsa.log.statefiles.StateFiles;
import dev.balsa.node.FileMachine;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.divergence.HashedMachine;
import dev.balsa.node.divergence.StateHashes;
import dev.balsa.node.sessions.Sessions;
import dev.balsa.testing.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrefetcherTest {
  private final FileMachine machine = new FileMachine();
  private final List<Runnable> tasks = new ArrayList<>();
  private final AtomicLong nowNanos = new AtomicLong();

  /** Every reading of the clock advances it by this much, which is thus the time of a read. */
  private final AtomicLong stepNanos = new AtomicLong();

  private StateDirectory directory;
  private StateFiles files;
  private Prefetcher prefetcher;
  private long nextIndex = 1;

  @BeforeEach
  void open(@TempDir Path home) throws IOException {
    directory = new StateDirectory(FileDisk.at(home));
    try (FileDrafts drafts = directory.newFiles()) {
      drafts.create("a").write(1);
      FileList list = new FileList(drafts.finish());
      directory.setListed(list);
      files = directory.open(list);
    }
    prefetcher =
        new Prefetcher(
            new HashedMachine(new Sessions(machine), 16, new StateHashes()),
            directory,
            NodeSettings.Files.DEFAULT.withPrefetch(tasks::add),
            () -> nowNanos.addAndGet(stepNanos.get()));
  }

  @AfterEach
  void close() {
    directory.close();
  }

  private List<Entry> beginBatch(int size) {
    List<Entry> batch =
        LongStream.range(nextIndex, nextIndex + size)
            .mapToObj(index -> new Entry(index, 1, EntryKind.COMMAND, Bytes.utf8("c" + index)))
            .toList();
    nextIndex += size;
    prefetcher.applying(batch, 0);
    return batch;
  }

  private void read(int times, long micros) {
    stepNanos.set(micros * 1000);
    for (int i = 0; i < times; i++) {
      files.read("a", 0, ByteBuffer.allocate(1));
    }
    stepNanos.set(0);
  }

  @Test
  void prefetchesOnlyWhatTheApplierHasNotReached() {
    beginBatch(1);
    read(Prefetcher.SAMPLE_READS / 4, 100);
    prefetcher.applying(beginBatch(4), 1);
    tasks.forEach(Runnable::run);
    assertThat(machine.prefetched).containsExactly("c4", "c5");
  }

  @Test
  void ignoresOccasionalSlowReadsAndThoseOfOtherThreads() throws Exception {
    beginBatch(1);
    for (int i = 0; i < 10; i++) {
      read(1, 5_000);
      read(7, 99);
    }
    Await.result(CompletableFuture.runAsync(() -> read(100, 5_000), r -> new Thread(r).start()));
    beginBatch(4);
    assertThat(tasks).isEmpty();
  }

  @Test
  void limitsItsTasksAndStopsASecondAfterTheSlowReads() {
    beginBatch(1);
    read(Prefetcher.SAMPLE_READS, 100);
    beginBatch(20);
    beginBatch(20);
    assertThat(tasks).hasSize(Prefetcher.TASKS_MAX);
    tasks.forEach(Runnable::run);
    assertThat(machine.prefetched).hasSize(19);
    tasks.clear();
    beginBatch(2);
    assertThat(tasks).hasSize(1);
    nowNanos.addAndGet(1_000_000_000L);
    beginBatch(20);
    assertThat(tasks).hasSize(1);
  }
}
