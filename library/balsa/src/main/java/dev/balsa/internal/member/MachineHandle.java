package dev.balsa.internal.member;

import dev.balsa.DistributedMachine;
import dev.balsa.core.Bytes;
import dev.balsa.internal.machine.MachineType;
import dev.balsa.internal.requests.Requests;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link DistributedMachine}. */
public final class MachineHandle<M, C, R extends @Nullable Object>
    implements DistributedMachine<M, C, R> {
  private final Requests requests;
  private final MachineType<C, R, ?> type;
  private final Supplier<M> machine;
  private final KnownCommands known;

  public MachineHandle(
      Requests requests, MachineType<C, R, ?> type, Supplier<M> machine, KnownCommands known) {
    this.requests = requests;
    this.type = type;
    this.machine = machine;
    this.known = known;
  }

  @Override
  public R apply(C command) {
    known.await(type, command);
    Bytes encoded = Bytes.wrap(type.commands().encode(command));
    return requests.command(type.name(), encoded, type.responses()).await();
  }

  @Override
  public <T extends @Nullable Object> T read(Function<M, T> question) {
    return requests.query(() -> question.apply(machine.get())).await();
  }
}
