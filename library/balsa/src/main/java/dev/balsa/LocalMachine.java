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
   * state. An exception that it throws is rethrown to the caller.
   *
   * <p>The result is copied as follows, so that later commands do not change it:
   *
   * <ul>
   *   <li>Arrays, the {@link Cloneable} classes of {@code java.util}, such as {@code HashMap} and
   *       {@code ArrayList}, and its views and wrappers, such as {@code keySet()} and {@code
   *       Collections.unmodifiableMap}, are copied. The exception is a view whose keys differ only
   *       in identity.
   *   <li>So are such objects within arrays, lists, the values of maps and {@code Optional}s, at
   *       any depth. The keys of maps and the elements of sets and of an {@code ArrayDeque} are
   *       not.
   *   <li>An {@code Optional}, and an unmodifiable collection from {@code of}, {@code copyOf} or
   *       {@code Stream.toList} are copied only if they contain something that is.
   * </ul>
   *
   * <p>The query must copy any other mutable object itself, such as an instance of its own class, a
   * {@code PriorityQueue} or a collection of {@code java.util.concurrent}. A record is returned as
   * it is, so the query must also copy what it puts into one.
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
