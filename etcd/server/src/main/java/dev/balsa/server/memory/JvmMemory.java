package dev.balsa.server.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;

/** Measures the memory of this JVM. */
final class JvmMemory implements MemoryMonitor.Jvm {
  private final Runtime runtime = Runtime.getRuntime();

  /** Loaded on first use, so that it does not delay startup. */
  private static final class Options {
    static final boolean ZGC = Boolean.parseBoolean(value("UseZGC"));
    static final long DIRECT_BYTES = Long.parseLong(value("MaxDirectMemorySize"));

    private static String value(String option) {
      try {
        HotSpotDiagnosticMXBean jvm =
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return jvm == null ? "0" : jvm.getVMOption(option).getValue();
      } catch (IllegalArgumentException notHotSpot) {
        return "0";
      }
    }
  }

  @Override
  public long heapMax() {
    return runtime.maxMemory();
  }

  @Override
  public long heapUsed() {
    return runtime.totalMemory() - runtime.freeMemory();
  }

  /**
   * Requests a collection only from ZGC, which performs it concurrently. Other collectors would
   * pause the member, and the application that embeds it.
   */
  @Override
  public long heapLive() {
    if (Options.ZGC) {
      System.gc();
      return heapUsed();
    }
    long bytes = 0;
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      MemoryUsage collected = pool.getType() == MemoryType.HEAP ? pool.getCollectionUsage() : null;
      bytes += collected == null ? 0 : collected.getUsed();
    }
    return bytes;
  }

  @Override
  public long directMax() {
    return Options.DIRECT_BYTES > 0 ? Options.DIRECT_BYTES : runtime.maxMemory();
  }

  @Override
  public long directUsed() {
    return ByteBufAllocator.DEFAULT instanceof ByteBufAllocatorMetricProvider allocator
        ? allocator.metric().usedDirectMemory()
        : 0;
  }
}
