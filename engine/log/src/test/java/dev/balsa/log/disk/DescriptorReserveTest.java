package dev.balsa.log.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.log.DiskFullException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

class DescriptorReserveTest {
  private int free = DescriptorReserve.COUNT;

  private Closeable open() throws IOException {
    if (free == 0) {
      throw new FileSystemException("0000.log", null, "Too many open files");
    }
    free--;
    return () -> free++;
  }

  @Test
  void releasesReservedDescriptorToOpenFile() throws IOException {
    DescriptorReserve spare = new DescriptorReserve(DescriptorReserve.COUNT, this::open);
    assertThat(free).isZero();
    Closeable first = spare.create(this::open);
    for (int i = 1; i < DescriptorReserve.COUNT; i++) {
      spare.create(this::open);
    }
    assertThatThrownBy(() -> spare.create(this::open))
        .isInstanceOf(DiskFullException.class)
        .hasMessageContaining("ulimit -n");
    first.close();
    spare.create(this::open);
    assertThat(free).isZero();
  }

  @Test
  void replenishesReserve() throws IOException {
    DescriptorReserve spare = new DescriptorReserve(DescriptorReserve.COUNT, this::open);
    spare.create(this::open);
    free += 3;
    spare.create(this::open);
    assertThat(free).as("of three descriptors, one was opened and one is reserved again").isOne();
  }

  @Test
  void openWaitsForFreeDescriptor() throws IOException {
    DescriptorReserve spare =
        new DescriptorReserve(
            DescriptorReserve.COUNT,
            () -> {
              throw new FileSystemException("/dev/null", null, "Too many open files in system");
            });
    free = -3;
    Closeable file =
        spare.open(() -> {
          if (free < 0) {
            free++;
            throw new FileSystemException("0000.log", null, "Too many open files in system");
          }
          return () -> {};
        });
    file.close();
    assertThat(free).isZero();
  }

  @Test
  void propagatesOtherErrors() {
    DescriptorReserve spare = new DescriptorReserve(DescriptorReserve.COUNT, this::open);
    assertThatThrownBy(() ->
            spare.open(() -> {
              throw new NoSuchFileException("0000.log");
            }))
        .isInstanceOf(NoSuchFileException.class);
    assertThat(free).isZero();
  }
}
