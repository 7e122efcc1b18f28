package dev.balsa.bench.library;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads the CPU time of this JVM's JIT compilers. */
final class CompilerTime {
  /** The JVM needs this option, because the time of a thread that exits would be lost. */
  static final String JVM_OPTION = "-XX:-UseDynamicNumberOfCompilerThreads";

  private static final Path THREADS = Path.of("/proc/self/task");
  private static final double TICKS_PER_SECOND = 100;

  private final List<Path> statFiles = new ArrayList<>();

  CompilerTime() throws IOException {
    if (Files.isDirectory(THREADS)) {
      try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
        for (Path thread : threads) {
          if (isCompiler(thread)) {
            statFiles.add(thread.resolve("stat"));
          }
        }
      }
    }
  }

  private static boolean isCompiler(Path thread) {
    try {
      return Files.readString(thread.resolve("comm")).contains(" Compiler");
    } catch (IOException exited) {
      return false;
    }
  }

  /** Returns the total in seconds. Outside Linux, it includes the time spent waiting for a core. */
  double seconds() throws IOException {
    if (statFiles.isEmpty()) {
      return ManagementFactory.getCompilationMXBean().getTotalCompilationTime() / 1e3;
    }
    double seconds = 0;
    for (Path file : statFiles) {
      seconds += cpuSeconds(Files.readString(file));
    }
    return seconds;
  }

  /** Returns the sum of utime and stime in a line of the format of proc_pid_stat(5). */
  static double cpuSeconds(String stat) {
    String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return (Long.parseLong(afterName[11]) + Long.parseLong(afterName[12])) / TICKS_PER_SECOND;
  }
}
