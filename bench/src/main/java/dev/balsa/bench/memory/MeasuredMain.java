package dev.balsa.bench.memory;

import dev.balsa.bench.PeakMemory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Runs the program with one more thread. For each byte of input the thread collects the garbage and
 * prints the live heap and the peak resident memory in MiB. The process ends with its input, so it
 * never outlives the benchmark.
 */
public final class MeasuredMain {
  private MeasuredMain() {}

  /** The first word names the main class of the program; the others are its arguments. */
  public static void main(String[] words) throws ReflectiveOperationException {
    PrintWriter figures = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    System.setOut(System.err);
    Thread.ofPlatform().daemon().name("measure").start(() -> answer(figures));
    Object arguments = Arrays.copyOfRange(words, 1, words.length);
    Class.forName(words[0]).getMethod("main", String[].class).invoke(null, arguments);
  }

  private static void answer(PrintWriter figures) {
    try {
      while (System.in.read() >= 0) {
        System.gc();
        long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        figures.println((heap >> 20) + " " + Math.round(PeakMemory.mebibytes().orElse(0)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      Runtime.getRuntime().halt(0);
    }
  }
}
