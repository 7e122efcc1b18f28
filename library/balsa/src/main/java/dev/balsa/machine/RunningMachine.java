package dev.balsa.machine;

import dev.balsa.CodecException;
import dev.balsa.Machine;
import dev.balsa.MachineType;
import dev.balsa.core.Bytes;

/** A state machine of a program, with the state it has now. For the applier thread. */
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
   * Applies a command.
   *
   * @throws IllegalStateException naming the command if that is impossible
   */
  Bytes apply(Bytes bytes) {
    used = true;
    C command;
    try {
      command = type.commands().decode(bytes);
    } catch (RuntimeException e) {
      throw new IllegalStateException(
          "this program is older than a command of its state machine "
              + type.name()
              + ", which it cannot read: "
              + e.getMessage(),
          e);
    }
    try {
      return type.answers().encode(machine.apply(command));
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      throw new IllegalStateException(
          type.name() + " cannot apply " + shortened(command.toString()) + ": " + e, e);
    }
  }

  private static String shortened(String text) {
    return text.length() <= TEXT_LENGTH_MAX ? text : text.substring(0, TEXT_LENGTH_MAX) + "…";
  }

  /** Whether it has applied a command. Without one it has the state it begins with. */
  boolean isUsed() {
    return used;
  }

  /** The whole state. */
  Bytes save() {
    return type.saved().encode(machine.save());
  }

  /**
   * Takes a state over.
   *
   * @throws CodecException if the bytes are none
   */
  void load(Bytes saved) {
    machine.load(type.saved().decode(saved));
    used = true;
  }

  Machine<C, R, S> machine() {
    return machine;
  }
}
