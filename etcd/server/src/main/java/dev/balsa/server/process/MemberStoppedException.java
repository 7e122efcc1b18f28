package dev.balsa.server.process;

import java.util.Objects;

/** Thrown when a running member stops without being asked to; {@link #reason} says why. */
public final class MemberStoppedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final long member;

  /** Creates an exception for the member with the given number. */
  public MemberStoppedException(long member, Throwable reason) {
    super(reason.getMessage(), reason);
    this.member = member;
  }

  /** Returns the number of the member. */
  public long member() {
    return member;
  }

  /** Returns the failure that stopped the member; see {@link ExitCode#stopped}. */
  public Throwable reason() {
    return Objects.requireNonNull(getCause());
  }
}
