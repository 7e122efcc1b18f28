package dev.balsa.node.turns;

/**
 * Turns one {@link Agent}: on a thread of its own, on a shared thread, or by hand in a simulator.
 * Safe for use by many threads.
 */
public interface AgentRunner {
  /** Begins to turn the agent. */
  void start();

  /** Tells that the agent has work. Cheap if the agent is being turned already. */
  void wake();

  /**
   * Tells that mail came which can wait for the next turn, but may have an earlier deadline. A
   * thread that sleeps until {@link Agent#deadlineNanos} need not wake for it.
   */
  default void deadlineChanged() {}

  /** Whether the caller is the thread that turns the agent. */
  boolean isCurrent();

  /** Whether the agent is not closed yet. */
  boolean isAlive();

  /** The code that the agent's thread is in, outside of the JDK, to report a stuck thread. */
  String whereabouts();

  /** The code that a thread is in, outside of the JDK. */
  static String whereabouts(Thread thread) {
    for (StackTraceElement frame : thread.getStackTrace()) {
      if (!frame.getClassName().startsWith("java.") && !frame.getClassName().startsWith("jdk.")) {
        return thread.getName() + " is in " + frame;
      }
    }
    return thread.getName() + " is ending";
  }
}
