package dev.balsa;

import dev.balsa.exception.CodecException;
import dev.balsa.exception.RejectedException;
import dev.balsa.recipes.DistributedValue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A state machine of the program, shared by all members of the cluster. Safe for use by many
 * threads.
 *
 * <p>Calls end as those of {@link DistributedValue} do. Besides, {@link #apply} ends with {@link
 * RejectedException} and the reason {@code OLDER_MEMBER} as long as another member runs a program
 * that does not know the command yet.
 *
 * @param <M> the state machine
 * @param <C> its commands
 * @param <R> its answers
 */
public interface DistributedMachine<M, C, R extends @Nullable Object> {
  /**
   * Applies a command once on every member.
   *
   * @return the result of {@link Machine#apply}, which may be null
   * @throws CodecException if the command cannot be encoded, in which case it is not applied, or if
   *     it was applied and its result cannot be encoded
   */
  R apply(C command);

  /**
   * Reads the state, linearizably: it sees every command that any member answered before the call.
   *
   * @param question runs on the thread that applies commands. So it must be quick, change nothing,
   *     and return a copy of what may change later
   */
  <T extends @Nullable Object> T read(Function<M, T> question);
}
