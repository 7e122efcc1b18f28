package dev.balsa.internal.machine;

import dev.balsa.Machine;
import dev.balsa.core.Bytes;
import dev.balsa.internal.threads.NonBlocking;
import java.util.function.Function;

/** An instance of an application's state machine. Confined to the applier thread. */
final class RunningMachine<C, R, S> {
  private static final String CODE = "a state machine";

  /** An encoded state and its {@link Machine#stateVersion}. */
  record SavedState(int version, Bytes bytes) {}

  private final MachineType<C, R, S> type;
  private final Machine<C, R, S> machine;
  private boolean used;

  RunningMachine(MachineType<C, R, S> type) {
    this.type = type;
    this.machine = type.factory().get();
  }

  /**
   * Applies a command and returns the encoded result.
   *
   * @param onFailure returns the result for an exception that every member encounters
   * @throws IllegalStateException if the member must stop, because others may have succeeded
   */
  Bytes apply(Bytes command, Function<Throwable, Bytes> onFailure) {
    used = true;
    return NonBlocking.call(CODE, () -> applyDecoded(decode(command), onFailure));
  }

  private C decode(Bytes command) {
    try {
      return type.commands().decode(command.toArray());
    } catch (RuntimeException e) {
      // The leader decoded the command before appending it, so skipping it would diverge.
      throw new IllegalStateException(
          "this application version cannot decode a committed command of the state machine %s;"
                  .formatted(type.name())
              + " start the member with the version that the other members run: "
              + e.getMessage(),
          e);
    }
  }

  private Bytes applyDecoded(C command, Function<Throwable, Bytes> onFailure) {
    R result;
    try {
      result = machine.apply(command);
    } catch (VirtualMachineError | LinkageError local) {
      throw new IllegalStateException(
          "the state machine %s failed with %s, which may not occur on other members"
              .formatted(type.name(), local),
          local);
    } catch (Exception | Error thrown) {
      return onFailure.apply(thrown);
    }
    return type.results().encode(result);
  }

  /** Returns whether the machine has applied a command or loaded a snapshot. */
  boolean isUsed() {
    return used;
  }

  SavedState save() {
    byte[] state = NonBlocking.call(CODE, () -> type.states().encode(machine.save()));
    return new SavedState(type.stateVersion(), Bytes.wrap(state));
  }

  /**
   * Replaces the initial state.
   *
   * @throws RuntimeException if the state is too new, or cannot be decoded, migrated or loaded
   */
  void load(SavedState saved) {
    if (saved.version() > type.stateVersion()) {
      throw new IllegalStateException(
          "this application has state version %s; upgrade it".formatted(type.stateVersion()));
    }
    byte[] bytes = saved.bytes().toArray();
    NonBlocking.run(
        CODE,
        () ->
            machine.load(
                saved.version() == type.stateVersion()
                    ? type.states().decode(bytes)
                    : machine.migrate(saved.version(), bytes)));
    used = true;
  }

  Machine<C, R, S> machine() {
    return machine;
  }
}
