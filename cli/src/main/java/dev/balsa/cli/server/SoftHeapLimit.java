package dev.balsa.cli.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import dev.balsa.kv.Store;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Lets the memory of the process follow the size of the store. ZGC collects only when the heap
 * nears its soft limit, which is the largest heap unless it is set: a small store would fill
 * gigabytes with garbage. The heap still grows beyond the soft limit when it must.
 */
final class SoftHeapLimit {
  private static final String OPTION = "SoftMaxHeapSize";
  private static final long STEP_BYTES = 16 << 20;
  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /** Room for cached entries, connections and new garbage. */
  private static final long BASE_BYTES = 384 << 20;

  private final HotSpotDiagnosticMXBean jvm =
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
  private final boolean setByOperator =
      !Set.of(VMOption.Origin.DEFAULT, VMOption.Origin.ERGONOMIC)
          .contains(jvm.getVMOption(OPTION).getOrigin());
  private long limitBytes;

  /**
   * Sets the limit for the snapshot that the member will restore. Without it the garbage of the
   * start would take new pages from the system, which costs more than a collection.
   */
  SoftHeapLimit(Path dataDirectory) {
    adjust(snapshotBytes(dataDirectory));
  }

  /** Follows a store from now on. */
  void follow(Store store) {
    store.addListener(view -> adjust(view.sizeBytes()));
  }

  /**
   * The length of the longest file, which is a snapshot unless the store is small. It is 0 if the
   * folder cannot be read; the start reports that.
   */
  static long snapshotBytes(Path dataDirectory) {
    File[] files = dataDirectory.toFile().listFiles();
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
