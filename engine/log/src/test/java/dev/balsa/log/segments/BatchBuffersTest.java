package dev.balsa.log.segments;

import static dev.balsa.log.segments.SegmentedLogTest.command;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.HardState;
import dev.balsa.log.faults.MemoryDisk;
import dev.balsa.log.faults.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BatchBuffersTest {
  private final BatchBuffers buffers = new BatchBuffers(1000);

  @Test
  void reusesSmallestBufferThatIsLargeEnough() {
    List<ByteBuffer> used = Stream.of(100, 300, 500).map(buffers::take).toList();
    used.forEach(buffers::recycle);
    ByteBuffer taken = buffers.take(200);
    assertThat(taken).isSameAs(used.get(1));
    assertThat(taken.limit()).isEqualTo(200);
    assertThat(buffers.take(200)).isSameAs(used.get(2));
    assertThat(buffers.take(200).capacity()).isEqualTo(200);
  }

  @Test
  void dropsOldestBuffersBeyondByteLimit() {
    Stream.of(600, 500).map(buffers::take).toList().forEach(buffers::recycle);
    assertThat(buffers.take(1).capacity()).isEqualTo(500);
    assertThat(buffers.take(1).capacity()).isEqualTo(1);
  }

  @Test
  void dropsOldestBuffersBeyondCountLimit() {
    buffers.recycle(buffers.take(100));
    for (int i = 0; i < BatchBuffers.COUNT_MAX; i++) {
      buffers.recycle(ByteBuffer.allocate(1));
    }
    assertThat(buffers.take(2).capacity()).isEqualTo(2);
  }

  @Test
  void reusedLargeBufferDoesNotEnlargeBatches() throws IOException {
    MemoryDisk disk = new MemoryDisk();
    List<Integer> writes = new ArrayList<>();
    try (SegmentedLog log = SegmentedLog.open(disk, Workload.SETTINGS.withSizes(1 << 16, 1800))) {
      log.append(new HardState(1, 1), List.of(command(1, 1, "x".repeat(1800))));
      log.sync();
      disk.listen(operation -> {
        if (operation instanceof Operation.Write write) {
          writes.add(write.bytes().length());
        }
      });
      for (int index = 2; index <= 5; index++) {
        log.append(null, List.of(command(index, 1, "x".repeat(700))));
      }
      log.sync();
    }
    assertThat(writes).hasSize(4).containsOnly(Workload.SETTINGS.batchBytesMax());
  }
}
