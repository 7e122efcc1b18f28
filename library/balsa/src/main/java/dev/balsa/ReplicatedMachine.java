package dev.balsa;

import dev.balsa.machine.MachineCommand;
import dev.balsa.requests.Requests;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A state machine of the program, shared by all members of the cluster. Safe for use by many
 * threads.
 *
 * <p>Calls end as those of {@link Replicated} do. Besides, {@link #apply} ends with {@link
 * dev.balsa.node.RequestException.NotDone} and the reason {@code OLDER_MEMBER} as long as another
 * member runs a program that does not know the command yet.
 *
 * @param <M> the state machine
 * @param <C> its commands
 * @param <R> its answers
 */
public final class ReplicatedMachine<M, C, R extends @Nullable Object> {
  private final Requests requests;
  private final MachineType<C, R, ?> type;
  private final Supplier<M> machine;
  private final KnownCommands known;

  ReplicatedMachine(
      Requests requests, MachineType<C, R, ?> type, Supplier<M> machine, KnownCommands known) {
    this.requests = requests;
    this.type = type;
    this.machine = machine;
    this.known = known;
  }

  /**
   * Applies a command once on every member.
   *
   * @return the result of {@link Machine#apply}, which may be null
   * @throws CodecException if the command cannot be encoded, in which case it is not applied, or if
   *     it was applied and its result cannot be encoded
   */
  public R apply(C command) {
    known.await(type, command);
    return requests
        .command(new MachineCommand(type.name(), type.commands().encode(command)), type.responses())
        .await();
  }

  /**
   * Reads the state, linearizably: it sees every command that any member answered before the call.
   *
   * @param question runs on the thread that applies commands. So it must be quick, change nothing,
   *     and return a copy of what may change later
   */
  public <T extends @Nullable Object> T read(Function<M, T> question) {
    return requests.query(() -> question.apply(machine.get())).await();
  }
}
