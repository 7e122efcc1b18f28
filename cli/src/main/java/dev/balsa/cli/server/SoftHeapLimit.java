package dev.balsa.cli.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import dev.balsa.kv.Store;
import dev.balsa.log.snapshots.SnapshotHeader;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Adjusts the soft heap limit to the size of the store. ZGC collects only when the heap nears its
 * soft limit, which defaults to the maximum heap size, so a small store would accumulate gigabytes
 * of garbage. The heap can still grow beyond the soft limit when necessary.
 */
final class SoftHeapLimit {
  private static final String OPTION = "SoftMaxHeapSize";
  private static final long STEP_BYTES = 16 << 20;
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /** Headroom for cached entries, connections and garbage. */
  private static final long BASE_BYTES = 384 << 20;

  private final HotSpotDiagnosticMXBean jvm =
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
  private final boolean setByOperator =
      !Set.of(VMOption.Origin.DEFAULT, VMOption.Origin.ERGONOMIC)
          .contains(jvm.getVMOption(OPTION).getOrigin());
  private long limitBytes;

  /**
   * Sets the initial limit from the snapshot that the member will restore. Otherwise, startup
   * garbage would allocate new pages from the OS, which costs more than a collection.
   */
  SoftHeapLimit(Path dataDirectory) {
    adjust(snapshotBytes(dataDirectory));
  }

  /** Keeps the limit in step with the size of the given store. */
  void follow(Store store) {
    store.addListener(view -> adjust(view.sizeBytes()));
  }

  /**
   * Returns the size of the largest snapshot. Returns 0 if there is none or the directory is
   * unreadable, which startup reports later.
   */
  static long snapshotBytes(Path dataDirectory) {
    File[] files = dataDirectory.toFile().listFiles((in, name) -> SnapshotHeader.isSnapshot(name));
    return files == null ? 0 : Stream.of(files).mapToLong(File::length).max().orElse(0);
  }

  static long bytesFor(long storeBytes, long heapBytes) {
    return Math.min(heapBytes, (BASE_BYTES + storeBytes * 3 / 2) / STEP_BYTES * STEP_BYTES);
  }

  private void adjust(long storeBytes) {
    long bytes = bytesFor(storeBytes, HEAP_BYTES);
    if (bytes != limitBytes && !setByOperator) {
      limitBytes = bytes;
      jvm.setVMOption(OPTION, Long.toString(bytes));
    }
  }
}
