package dev.balsa.server.limits;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.balsa.net.NetLimits;
import java.lang.management.ManagementFactory;

/**
 * Derives connection limits from the process's open file limit ({@code ulimit -n}), leaving file
 * descriptors for the log, snapshots and peers.
 */
public final class OpenFiles {
  /** Client connections may use the free file descriptors divided by this. */
  public static final int CLIENTS_DIVISOR = 2;

  /**
   * Each metrics port, and pending peer handshakes, may use the free file descriptors divided by
   * this.
   */
  public static final int OTHERS_DIVISOR = 8;

  private OpenFiles() {}

  /** Returns the number of free file descriptors, or {@link Long#MAX_VALUE} if it is unknown. */
  public static long free() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            && unix.getMaxFileDescriptorCount() > 0
        ? unix.getMaxFileDescriptorCount() - unix.getOpenFileDescriptorCount()
        : Long.MAX_VALUE;
  }

  /** Returns {@code free / part}, clamped between 1 and {@code wanted}. */
  public static int atMost(int wanted, long free, int part) {
    return Math.clamp(free / part, 1, wanted);
  }

  /**
   * Returns a copy of the limits in which pending handshakes are capped to fit the free file
   * descriptors.
   */
  public static NetLimits fit(NetLimits limits, long free) {
    NetLimits.Handshakes wanted = limits.handshakes();
    int limit = atMost(wanted.handshakesMax(), free, OTHERS_DIVISOR);
    return new NetLimits(
        limits.sizes(),
        limits.timeouts(),
        limits.retries(),
        new NetLimits.Handshakes(limit, Math.min(limit, wanted.handshakesPerAddressMax())));
  }
}
