package dev.balsa.internal.machine;

import dev.balsa.Machine;
import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.internal.threads.NonBlocking;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Describes a registered state machine.
 *
 * @param factory creates an instance in its initial state
 * @param schema the commands that this application version can decode
 */
public record MachineType<C, R, S>(
    String name,
    int stateVersion,
    Class<?> type,
    Supplier<? extends Machine<C, R, S>> factory,
    Codec<C> commands,
    ResultCodec<R> results,
    Codec<S> states,
    CommandSchema schema) {
  /** Half of the JSON codec's limit, so that a state can nest any command. */
  private static final int COMMAND_DEPTH_MAX = 250;

  /**
   * Validates the name and the state version.
   *
   * @throws IllegalArgumentException if either is invalid
   */
  public MachineType {
    KeyLayout.checked(name);
    if (stateVersion < 1) {
      throw new IllegalArgumentException(
          "the state version of %s is %s; it must be positive".formatted(name, stateVersion));
    }
  }

  /**
   * Returns the reason that a command must not enter the log, or null. It never throws, because the
   * leader calls it on its consensus thread with bytes from any client.
   */
  public @Nullable String rejection(Bytes command) {
    if (schema.isJson() && depth(command) > COMMAND_DEPTH_MAX) {
      return "a command of the state machine %s is nested more than %s levels deep"
          .formatted(name, COMMAND_DEPTH_MAX);
    }
    try {
      NonBlocking.call("the constructor of a command", () -> commands.decode(command.toArray()));
      return null;
    } catch (Exception | Error e) {
      return "the state machine " + name + " cannot decode the command: " + e.getMessage();
    }
  }

  private static int depth(Bytes json) {
    int deepest = 0;
    int depth = 0;
    boolean isInString = false;
    boolean isEscaped = false;
    for (int i = 0; i < json.length(); i++) {
      int next = json.at(i);
      if (isInString) {
        isInString = isEscaped || next != '"';
        isEscaped = !isEscaped && next == '\\';
      } else if (next == '"') {
        isInString = true;
      } else if (next == '[' || next == '{') {
        deepest = Math.max(deepest, ++depth);
      } else if (next == ']' || next == '}') {
        depth--;
      }
    }
    return deepest;
  }
}
