package dev.balsa;

import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Configures and starts an embedded member. Not thread-safe. */
public interface MemberBuilder {
  /** Sets the {@code host:port} addresses of all members, in the order of their IDs. */
  MemberBuilder members(String... addresses);

  /** Sets the ID of this member, starting at 1. */
  MemberBuilder id(long id);

  /** Sets the data directory, which is created if it does not exist. */
  MemberBuilder directory(Path directory);

  /** Registers a state machine. */
  <C, R extends @Nullable Object, S> MemberBuilder machine(
      Supplier<? extends Machine<C, R, S>> factory);

  /** Starts the member. */
  BalsaMember start();
}
