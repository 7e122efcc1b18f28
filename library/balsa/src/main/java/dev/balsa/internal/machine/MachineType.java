package dev.balsa.internal.machine;

import dev.balsa.Machine;
import dev.balsa.codec.Codec;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.requests.KeyLayout;
import java.util.List;
import java.util.function.Supplier;

/**
 * A state machine that a program names with {@link MemberConfig#machine}.
 *
 * @param name as {@link Machine#name}
 * @param type its class
 * @param maker makes one without a state
 * @param commands writes its commands
 * @param responses writes its answers
 * @param saved writes its state
 * @param known the names of the commands that this program knows
 */
public record MachineType<C, R, S>(
    String name,
    Class<?> type,
    Supplier<? extends Machine<C, R, S>> maker,
    Codec<C> commands,
    Codec<R> responses,
    Codec<S> saved,
    List<String> known) {
  /**
   * Checks the name.
   *
   * @throws IllegalArgumentException if it is no name of a structure
   */
  public MachineType {
    known = List.copyOf(known);
    KeyLayout.value(name);
  }
}
