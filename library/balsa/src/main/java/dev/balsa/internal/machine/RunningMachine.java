package dev.balsa.internal.machine;

import dev.balsa.Machine;
import dev.balsa.core.Bytes;
import dev.balsa.exception.CodecException;

/** An instance of an application's state machine. Confined to the applier thread. */
final class RunningMachine<C, R, S> {
  private static final int TEXT_LENGTH_MAX = 500;

  private final MachineType<C, R, S> type;
  private final Machine<C, R, S> machine;
  private boolean used;

  RunningMachine(MachineType<C, R, S> type) {
    this.type = type;
    this.machine = type.maker().get();
  }

  /**
   * Applies a command and returns the encoded result.
   *
   * @throws IllegalStateException if the command cannot be decoded or applied
   */
  Bytes apply(Bytes bytes) {
    used = true;
    C command;
    try {
      command = type.commands().decode(bytes.toArray());
    } catch (RuntimeException e) {
      throw new IllegalStateException(
          "this application version is too old for a command of state machine "
              + type.name()
              + " and cannot decode it: "
              + e.getMessage(),
          e);
    }
    try {
      return Bytes.wrap(type.responses().encode(machine.apply(command)));
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      throw new IllegalStateException(
          type.name() + " cannot apply " + shortened(command.toString()) + ": " + e, e);
    }
  }

  private static String shortened(String text) {
    return text.length() <= TEXT_LENGTH_MAX ? text : text.substring(0, TEXT_LENGTH_MAX) + "…";
  }

  /** Returns whether the machine has applied a command or loaded a snapshot. */
  boolean isUsed() {
    return used;
  }

  Bytes save() {
    return Bytes.wrap(type.saved().encode(machine.save()));
  }

  /**
   * Replaces the state.
   *
   * @throws CodecException if the bytes cannot be decoded
   */
  void load(Bytes saved) {
    machine.load(type.saved().decode(saved.toArray()));
    used = true;
  }

  Machine<C, R, S> machine() {
    return machine;
  }
}
