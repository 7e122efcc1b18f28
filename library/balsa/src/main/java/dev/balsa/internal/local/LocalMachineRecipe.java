package dev.balsa.internal.local;

import dev.balsa.LocalMachine;
import dev.balsa.Machine;
import dev.balsa.internal.machine.CombinedMachine;
import dev.balsa.internal.machine.MachineRecipe;
import dev.balsa.internal.machine.MachineType;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.threads.NonBlocking;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Adds reads of a member's own instance to the commands of a state machine. */
public final class LocalMachineRecipe<M extends Machine<?, ?, ?>, C, R extends @Nullable Object>
    extends MachineRecipe<C, R> implements LocalMachine<M, C, R> {
  private final Requests requests;
  private final LocalBackend backend;
  private final Supplier<M> instance;

  public LocalMachineRecipe(
      Requests requests,
      LocalBackend backend,
      CombinedMachine machines,
      MachineType<C, R, ?> type,
      Class<M> machineClass) {
    super(requests, type.name(), type.commands(), type.results(), machines::failure);
    this.requests = requests;
    this.backend = backend;
    this.instance = () -> machines.machine(machineClass);
  }

  @Override
  public <T extends @Nullable Object> T read(Function<? super M, T> query) {
    Objects.requireNonNull(query, "query");
    Supplier<T> read =
        () ->
            NonBlocking.call(
                "the query of a state machine",
                () -> QueryResults.<T>copy(query.apply(instance.get())));
    return requests.reading(() -> backend.query(read)).about(() -> " (" + this + ")").await();
  }
}
