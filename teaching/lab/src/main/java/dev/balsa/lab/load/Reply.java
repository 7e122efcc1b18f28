package dev.balsa.lab.load;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The outcome of a request to a node. */
public sealed interface Reply {
  /**
   * It was done.
   *
   * @param pairs the keys and values that a read has found
   */
  record Done(Map<String, String> pairs) implements Reply {
    /** The value of the only key that was asked for, or null if it does not exist. */
    public @Nullable String value() {
      return pairs.isEmpty() ? null : pairs.values().iterator().next();
    }
  }

  /**
   * The node refused the request.
   *
   * @param certain whether the request certainly did not happen; otherwise it may have
   * @param message the text of the refusal
   */
  record Refused(boolean certain, String message) implements Reply {
    @Override
    public String toString() {
      return "the error '" + message + "'";
    }
  }

  /**
   * There was no answer.
   *
   * @param certain whether the request cannot have reached the node
   */
  record Unreachable(boolean certain, String message) implements Reply {
    @Override
    public String toString() {
      return "no response (" + message + ")";
    }
  }

  /** Whether it was done. */
  default boolean done() {
    return this instanceof Done;
  }

  /** Whether it certainly has not happened and never will. */
  default boolean certainlyNotDone() {
    return switch (this) {
      case Done done -> false;
      case Refused refused -> refused.certain();
      case Unreachable unreachable -> unreachable.certain();
    };
  }
}
