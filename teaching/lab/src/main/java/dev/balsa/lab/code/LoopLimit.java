package dev.balsa.lab.code;

import java.lang.classfile.CodeTransform;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.HashSet;
import java.util.Set;

/**
 * Stops a handler that does not return. It counts calls and loop iterations rather than time, so
 * the result is the same on every machine. It is public only because a student's classes call it.
 */
public final class LoopLimit {
  private static final int ITERATIONS_MAX = 100_000;
  private static final ThreadLocal<int[]> ITERATIONS = ThreadLocal.withInitial(() -> new int[1]);

  private LoopLimit() {}

  /** Counts one call or iteration, and throws an error if the current handler has had too many. */
  public static void count() {
    if (++ITERATIONS.get()[0] > ITERATIONS_MAX) {
      throw new Finding.Failure(
          Finding.of(
              "An endless loop",
              "a handler had not returned after %,d calls and iterations",
              ITERATIONS_MAX));
    }
  }

  static void reset() {
    ITERATIONS.get()[0] = 0;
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
