package dev.balsa.member;

import dev.balsa.kv.Store;
import dev.balsa.log.directory.Identity;
import dev.balsa.machine.CombinedMachine;
import dev.balsa.net.tcp.TcpTransport;
import dev.balsa.node.EntriesLostException;
import dev.balsa.node.driver.RaftNode;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A member that runs, with the parts that {@link dev.balsa.Balsa} uses. */
public interface RunningMember extends AutoCloseable {
  RaftNode node();

  /** The state of the node. */
  Store store();

  /** The state machines of the program, beside the store. */
  CombinedMachine machines();

  /** The identity of its data directory. */
  Identity identity();

  /** The threads of the program around it. */
  ProgramThreads threads();

  /** The connections to the other members. */
  TcpTransport transport();

  /** Whether another member runs, as far as the connections show. */
  boolean isConnected(long other);

  /** Whether this member has been connected with another one, now or in an earlier run. */
  boolean hasMet(long other);

  /** Fails when the member must stop for good: other members have refused it, for example. */
  CompletableFuture<@Nullable Void> retired();

  /** Fences the data directory: the member has lost entries that it had acknowledged. */
  void entriesLost(EntriesLostException lost);

  @Override
  void close();
}
