package dev.balsa.internal.backend;

/** The future of a write that is waiting in a queue, where later writes can overtake it. */
public interface Withdrawable {
  /** Ensures that the write has already been sent or never will be. Never blocks. */
  void withdraw();
}
