package dev.balsa.internal.running;

import dev.balsa.internal.machine.CombinedMachine;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.kv.Store;
import dev.balsa.log.Daemons;
import dev.balsa.log.directory.Identity;
import dev.balsa.net.tcp.TcpTransport;
import dev.balsa.node.EntriesLostException;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.node.sessions.Sessions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The components of a running member that {@link dev.balsa.Balsa} uses. */
public interface RunningMember extends AutoCloseable {
  RaftNode node();

  Store store();

  CombinedMachine machines();

  Sessions sessions();

  /** Returns the identity of the data directory. */
  Identity identity();

  ApplicationThreads threads();

  TcpTransport transport();

  /** Returns whether this member has a connection to or from another member. */
  boolean isConnected(long other);

  /**
   * Returns whether this member has ever connected to another member, including in earlier runs.
   */
  boolean hasMet(long other);

  /**
   * Returns a future that fails when the member must stop permanently, for example when it is
   * fenced.
   */
  CompletableFuture<@Nullable Void> fenced();

  /** Returns the initial members without which this new member does not form a cluster. */
  default List<Long> awaitedMembers() {
    return List.of();
  }

  /** Completes {@link #fenced} before returning if the data directory has disappeared. */
  default void checkDirectory() {}

  /** Fences the data directory: the member has lost entries that it had acknowledged. */
  void entriesLost(EntriesLostException lost);

  /** Returns where to run {@link #close}, for which a disk or a state machine may never return. */
  default Executor closer() {
    return task -> Daemons.forCaller("balsa-close").newThread(task).start();
  }

  @Override
  void close();
}
