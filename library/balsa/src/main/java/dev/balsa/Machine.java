package dev.balsa;

import dev.balsa.exception.CodecException;
import dev.balsa.internal.machine.DeterminismCheck;
import dev.balsa.internal.member.MemberConfig;
import org.jspecify.annotations.Nullable;

/**
 * A state machine of a program, replicated beside the values, maps and lists: every member applies
 * the same commands in the same order, so all have the same state. Name it with {@link
 * MemberConfig#machine} on every member, and use it through {@link Balsa#machine}.
 *
 * <p>Everything it does must follow from the commands before it: no clock, no chance, no settings
 * of this computer, and no order of a {@code HashMap} in an answer. {@link DeterminismCheck} finds
 * many such mistakes.
 *
 * <p>One thread makes all calls, so it needs no locks.
 *
 * @param <C> the commands: best a sealed interface of records
 * @param <R> the results; may be {@link Void} or an {@link java.util.Optional}
 * @param <S> the state in a snapshot
 */
public interface Machine<C, R extends @Nullable Object, S> {
  /**
   * Applies a command.
   *
   * @return the result, which may be null. If it cannot be encoded, the command still takes effect,
   *     and only its caller gets a {@link CodecException}
   * @throws RuntimeException if that is impossible. Then this member stops, and so do the others,
   *     until they are started with a program that can apply the command. So answer what a caller
   *     can do wrong, and throw nothing for it
   */
  R apply(C command);

  /**
   * The whole state, for a snapshot. It is written before the next command is applied, so it need
   * not be copied.
   */
  S save();

  /** Takes over a state that {@link #save} gave, here or on another member. Called before all. */
  void load(S saved);

  /**
   * Its name in the log, in snapshots and in messages. It must stay the same when the class gets
   * another name.
   */
  default String name() {
    return getClass().getSimpleName();
  }
}
