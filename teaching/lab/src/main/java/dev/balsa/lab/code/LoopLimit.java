package dev.balsa.lab.code;

import java.lang.classfile.CodeTransform;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Stops a handler that does not return. It counts calls and loop iterations rather than time, so
 * the result is the same on every machine. It is public only because a student's classes call it.
 */
public final class LoopLimit {
  private static final int ITERATIONS_MAX = 100_000;
  private static final ThreadLocal<int[]> ITERATIONS = ThreadLocal.withInitial(() -> new int[1]);

  static final String TOO_LONG = "The check takes too long";

  private static final String TITLE = "An endless loop";
  private static final Duration STUCK = Duration.ofSeconds(3);
  private static final long SAMPLE_MILLIS = 500;
  private static final AtomicLong HANDLERS = new AtomicLong();

  private LoopLimit() {}

  /** Counts one call or iteration, and throws an error if the current handler has had too many. */
  public static void count() {
    if (++ITERATIONS.get()[0] > ITERATIONS_MAX) {
      throw new Finding.Failure(
          Finding.of(
              TITLE, "a handler had not returned after %,d calls and iterations", ITERATIONS_MAX));
    }
  }

  /** Called before each handler. */
  static void reset() {
    ITERATIONS.get()[0] = 0;
    HANDLERS.lazySet(HANDLERS.get() + 1);
  }

  /**
   * Waits until the thread has spent several seconds of CPU time in one handler, which a loop
   * within the JDK can do without being counted, and then describes where it is.
   *
   * @param cpuTimeMax ends the wait too, once this process has used it. The parent cannot enforce
   *     that limit, because on macOS the JDK reports no CPU time for a child
   */
  static Finding awaitStuck(Thread thread, Duration cpuTimeMax) throws InterruptedException {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long handlers = -1;
    long startNanos = 0;
    while (true) {
      Thread.sleep(SAMPLE_MILLIS);
      Duration used = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
      if (used.compareTo(cpuTimeMax) > 0) {
        return new Finding(
            TOO_LONG,
            "It reached the limit of " + cpuTimeMax.toMinutes() + " minutes of CPU time.");
      }
      long cpuNanos = threads.getThreadCpuTime(thread.threadId());
      String place = Solution.place(thread.getStackTrace(), false);
      if (handlers != HANDLERS.get() || place.isEmpty()) {
        handlers = HANDLERS.get();
        startNanos = cpuNanos;
      } else if (cpuNanos - startNanos > STUCK.toNanos()) {
        return new Finding(
            TITLE,
            "A handler had not returned after " + STUCK.toSeconds() + " s of CPU time." + place);
      }
    }
  }

  /**
   * Returns a transform that calls {@link #count} on entry to a method and at each backward jump.
   */
  static CodeTransform instrumentation() {
    Set<Label> passed = new HashSet<>();
    boolean[] hasEntered = {false};
    return (code, element) -> {
      if (element instanceof LabelTarget target) {
        passed.add(target.label());
      } else if (element instanceof Instruction
          && (!hasEntered[0]
              || (element instanceof BranchInstruction branch
                  && passed.contains(branch.target())))) {
        hasEntered[0] = true;
        code.invokestatic(ClassDesc.of(LoopLimit.class.getName()), "count", ConstantDescs.MTD_void);
      }
      code.with(element);
    };
  }
}
