package dev.balsa.server.limits;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.balsa.net.NetLimits;
import java.lang.management.ManagementFactory;

/**
 * The number of connections that fit below the limit of open files of this process ({@code ulimit
 * -n}). The log, snapshots and other members always need some files.
 */
public final class OpenFiles {
  /** Clients get one in this many of the free files. */
  public static final int CLIENTS_PART = 2;

  /** Health checks and metrics, and strangers at the peer port, get one in this many each. */
  public static final int OTHERS_PART = 8;

  private OpenFiles() {}

  /** How many more files this process may open, or {@link Long#MAX_VALUE} if that is not known. */
  public static long free() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            && unix.getMaxFileDescriptorCount() > 0
        ? unix.getMaxFileDescriptorCount() - unix.getOpenFileDescriptorCount()
        : Long.MAX_VALUE;
  }

  /** As many as wanted, but no more than a part of the free files, and one at least. */
  public static int atMost(int wanted, long free, int part) {
    return Math.clamp(free / part, 1, wanted);
  }

  /** The same limits with fewer unfinished handshakes, if so few files are free. */
  public static NetLimits fit(NetLimits limits, long free) {
    NetLimits.Handshakes wanted = limits.handshakes();
    int most = atMost(wanted.handshakesMax(), free, OTHERS_PART);
    return new NetLimits(
        limits.sizes(),
        limits.times(),
        limits.retries(),
        new NetLimits.Handshakes(most, Math.min(most, wanted.handshakesPerAddressMax())));
  }
}
