package dev.balsa.internal.machine;

import static java.util.Objects.requireNonNull;

import dev.balsa.DistributedMachine;
import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.CodecException;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.internal.requests.PendingResult;
import dev.balsa.internal.requests.Requests;
import java.lang.reflect.Type;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Sends the commands of a state machine to a backend. */
public class MachineRecipe<C, R extends @Nullable Object> implements DistributedMachine<C, R> {
  private final Requests requests;
  private final String name;
  private final Codec<C> commands;
  private final ResultCodec<R> results;
  private final LongFunction<@Nullable Throwable> causes;

  /**
   * Creates a handle from codecs.
   *
   * @param causes returns the exception that the state machine threw at a log index, or null
   */
  protected MachineRecipe(
      Requests requests,
      String name,
      Codec<C> commands,
      ResultCodec<R> results,
      LongFunction<@Nullable Throwable> causes) {
    this.requests = requests;
    this.name = name;
    this.commands = commands;
    this.results = results;
    this.causes = causes;
  }

  /**
   * Creates a handle from the types that {@code C} and {@code R} stand for.
   *
   * @throws IllegalArgumentException if the name is invalid or a type has no codec
   */
  public static <C, R> DistributedMachine<C, R> of(
      Requests requests,
      String name,
      Type commandType,
      Type resultType,
      LongFunction<@Nullable Throwable> causes) {
    KeyLayout.checked(name);
    return new MachineRecipe<>(
        requests,
        name,
        MachineTypes.<C>codec(requireNonNull(commandType, "commandType")),
        new ResultCodec<R>(name, requireNonNull(resultType, "resultType")),
        causes);
  }

  @Override
  public R apply(C command) {
    return request(command).await();
  }

  @Override
  public CompletableFuture<R> applyAsync(C command) {
    try {
      return request(command).async();
    } catch (CodecException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private PendingResult<?, R> request(C command) {
    Bytes encoded = Bytes.wrap(commands.encode(requireNonNull(command, "command")));
    return requests
        .command(name, encoded, Codec.bytes())
        .as(result -> results.decode(Bytes.wrap(result), causes));
  }

  @Override
  public String toString() {
    return "state machine " + name;
  }
}
