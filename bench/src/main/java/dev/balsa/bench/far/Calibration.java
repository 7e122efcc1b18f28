package dev.balsa.bench.far;

import dev.balsa.bench.framework.Row;
import dev.balsa.bench.framework.Samples;
import dev.balsa.log.Disk;
import dev.balsa.log.disk.FileDisk;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * What the proxy and the disk achieve without a cluster. The limits derive from the fastest
 * samples, so that a busy machine cannot make a result look better.
 *
 * @param roundTripMillis the times for one byte to cross the proxy and return
 * @param bytesPerSecond the rate of one connection
 * @param syncMillis the times to overwrite and sync one page
 */
record Calibration(
    Conditions conditions, Samples roundTripMillis, double bytesPerSecond, Samples syncMillis) {
  private static final int SAMPLES = 15;
  private static final int PAGE_BYTES = 4096;
  private static final long TRANSFER_BYTES_MAX = 32 << 20;

  static Calibration measure(Conditions conditions, Path directory) throws IOException {
    try (Environment environment = new Environment();
        ServerSocket listener = new ServerSocket(0, 1, Environment.LOOPBACK);
        Socket near =
            new Socket(Environment.LOOPBACK, environment.proxy(listener.getLocalPort()).getPort());
        Socket far = listener.accept()) {
      environment.set(conditions);
      near.setTcpNoDelay(true);
      far.setTcpNoDelay(true);
      return new Calibration(
          conditions,
          roundTripMillis(near, far),
          bytesPerSecond(near, far, conditions),
          syncMillis(new SlowDisk(FileDisk.at(directory), environment)));
    }
  }

  private static Samples roundTripMillis(Socket near, Socket far) throws IOException {
    Samples millis = new Samples();
    for (int i = 0; i < SAMPLES; i++) {
      long start = System.nanoTime();
      near.getOutputStream().write(0);
      far.getInputStream().skipNBytes(1);
      far.getOutputStream().write(0);
      near.getInputStream().skipNBytes(1);
      millis.add(i, (System.nanoTime() - start) / 1e6);
    }
    return millis;
  }

  /** Transfers what the link carries in a second, and measures from the first byte to the last. */
  private static double bytesPerSecond(Socket near, Socket far, Conditions conditions)
      throws IOException {
    long total =
        conditions.bitsPerSecond() == Conditions.UNLIMITED
            ? TRANSFER_BYTES_MAX
            : Math.min(TRANSFER_BYTES_MAX, conditions.bitsPerSecond() / Byte.SIZE);
    Environment.start(() -> {
      byte[] zeros = new byte[Link.READ_BYTES_MAX];
      try (OutputStream out = near.getOutputStream()) {
        for (long left = total; left > 0; left -= zeros.length) {
          out.write(zeros, 0, (int) Math.min(left, zeros.length));
        }
      }
    });
    byte[] buffer = new byte[Link.READ_BYTES_MAX];
    far.getInputStream().skipNBytes(Link.readBytes(conditions));
    long start = System.nanoTime();
    long received = 0;
    for (int length = 0; length >= 0; length = far.getInputStream().read(buffer)) {
      received += length;
    }
    return received * 1e9 / (System.nanoTime() - start);
  }

  private static Samples syncMillis(Disk disk) throws IOException {
    Samples millis = new Samples();
    try (Disk.File file = disk.create("calibration")) {
      for (int i = 0; i < SAMPLES; i++) {
        long start = System.nanoTime();
        file.write(0, ByteBuffer.allocate(PAGE_BYTES));
        file.sync();
        millis.add(i, (System.nanoTime() - start) / 1e6);
      }
    }
    disk.delete("calibration");
    return millis;
  }

  /** Returns the least time in which a majority can confirm a read. */
  double readMillis() {
    return roundTripMillis.min();
  }

  /** Returns the least time in which a majority can have synced a write. */
  double writeMillis() {
    return roundTripMillis.min() + syncMillis.min();
  }

  /** Returns the highest rate of a connection, in MB/s. */
  double megabytesPerSecond() {
    return conditions.bitsPerSecond() == Conditions.UNLIMITED
        ? bytesPerSecond / 1e6
        : conditions.bitsPerSecond() / 8e6;
  }

  /** Returns the configured values beside the measured medians. */
  Row row(Scenario scenario) {
    boolean limited = conditions.bitsPerSecond() != Conditions.UNLIMITED;
    boolean slow = conditions.slowSyncs().share() > 0;
    double megabits = limited ? conditions.bitsPerSecond() / 1e6 : Double.NaN;
    double slowPercent = slow ? 100 * conditions.slowSyncs().share() : Double.NaN;
    double slowMillis = slow ? conditions.slowSyncs().time().toNanos() / 1e6 : Double.NaN;
    return new Row()
        .add("scenario", "scenario", scenario.toString())
        .add("roundTripMillis", "round trip, ms", conditions.roundTrip().toNanos() / 1e6, 1)
        .add("measuredRoundTripMillis", "measured trip", roundTripMillis.median(), 2)
        .add("linkMegabits", "link, Mbit/s", megabits, 0)
        .add("measuredLinkMegabits", "measured link", bytesPerSecond * Byte.SIZE / 1e6, 1)
        .add("syncMillis", "sync, ms", conditions.sync().toNanos() / 1e6, 1)
        .add("measuredSyncMillis", "measured sync", syncMillis.median(), 2)
        .add("slowSyncPercent", "slow syncs, %", slowPercent, 1)
        .add("slowSyncMillis", "slow sync, ms", slowMillis, 1);
  }
}
