package dev.balsa.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalDouble;

/** The most memory that this process has held so far, in RAM and all together. */
public final class PeakMemory {

  private static final String PEAK = "VmHWM:";

  private PeakMemory() {}

  /** Empty where the system is not Linux. */
  public static OptionalDouble mebibytes() throws IOException {
    return mebibytes(ProcessHandle.current().pid());
  }

  /** The same of another process. */
  public static OptionalDouble mebibytes(long pid) throws IOException {
    Path status = Path.of("/proc/" + pid + "/status");
    if (!Files.exists(status)) {
      return OptionalDouble.empty();
    }
    return Files.readAllLines(status).stream()
        .filter(line -> line.startsWith(PEAK))
        .mapToDouble(line -> Double.parseDouble(line.replaceAll("\\D", "")) / 1024)
        .findFirst();
  }
}
