package dev.balsa;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives a member access to its own instance of a {@link Machine}, so that it can read the state
 * without writing a command to the log. Obtain one from {@link BalsaMember#machine(Class)}.
 * Thread-safe.
 *
 * {@snippet :
 * abstract class Bank implements Machine<String, Boolean, Map<String, Long>> {
 *   final Map<String, Long> accounts = new TreeMap<>();
 * }
 * int accounts = member.machine(Bank.class).read(bank -> bank.accounts.size());
 * }
 *
 * <p>Applications must not implement this interface; a release may add methods.
 *
 * @param <M> the class of the state machine
 * @param <C> the type of commands
 * @param <R> the type of results
 */
public interface LocalMachine<M, C, R extends @Nullable Object> extends DistributedMachine<C, R> {
  /**
   * Reads the state linearizably: the query sees every command that completed before this call.
   *
   * <p>The query runs on the thread that applies commands. It must be fast, and must not modify the
   * state. Arrays and the maps, lists and sets of {@code java.util} that it returns are copied,
   * including those nested in arrays, lists and the values of maps. It must copy any other mutable
   * object itself. An exception that it throws is rethrown to the caller.
   *
   * @param <T> the type of the result
   * @param query computes the result from the state machine
   * @return the result of the query, which may be null
   * @throws dev.balsa.exception.RequestFailedException if the member cannot confirm that its state
   *     is current
   * @throws IllegalStateException if the query makes a blocking Balsa call or a write
   */
  <T extends @Nullable Object> T read(Function<? super M, T> query);
}
