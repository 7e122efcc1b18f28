package dev.balsa.bench.library;

import dev.balsa.bench.framework.MapStateMachine;
import java.io.Closeable;
import java.util.concurrent.CompletableFuture;

/** A member of some Raft library's cluster. */
public interface LibraryMember extends Closeable {
  /** Returns whether this member is the leader. */
  boolean isLeader();

  /**
   * Proposes a command, which the caller does not modify afterward.
   *
   * @return completes when a majority has synced the command and this member has applied it
   */
  CompletableFuture<?> propose(byte[] command);

  /** Returns the member's state machine. */
  MapStateMachine machine();
}
