package dev.balsa.cli.etcd;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import dev.balsa.kv.Store;
import java.lang.management.ManagementFactory;
import java.util.Set;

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
  private long limitBytes;

  private SoftHeapLimit() {}

  /** Follows a store from now on, unless the operator has set the limit. */
  static void follow(Store store) {
    SoftHeapLimit limit = new SoftHeapLimit();
    if (Set.of(VMOption.Origin.DEFAULT, VMOption.Origin.ERGONOMIC)
        .contains(limit.jvm.getVMOption(OPTION).getOrigin())) {
      store.addListener(view -> limit.adjust(view.sizeBytes()));
    }
  }

  static long bytesFor(long storeBytes, long heapBytes) {
    return Math.min(heapBytes, (BASE_BYTES + storeBytes * 3 / 2) / STEP_BYTES * STEP_BYTES);
  }

  private void adjust(long storeBytes) {
    long bytes = bytesFor(storeBytes, HEAP_BYTES);
    if (bytes != limitBytes) {
      limitBytes = bytes;
      jvm.setVMOption(OPTION, Long.toString(bytes));
    }
  }
}
