package dev.balsa.lab.raft;

import java.util.List;
import java.util.Objects;

/**
 * One node of a Raft cluster. It has the fields of Figure 2 in the Raft paper, and you write the
 * four handlers that change them.
 *
 * <p>The handlers of a node run one at a time on one thread, so they need no locks. A handler must
 * return without waiting. The messages that it sends leave the node when it returns.
 *
 * <p>A node can crash between any two handlers. It then restarts as a new object, in which {@link
 * #currentTerm}, {@link #votedFor} and {@link #log} have the values of the last call of {@link
 * #persist}. All other fields, including those that you add, have their initial values.
 */
public abstract class RaftServer {
  /** The value of {@link #votedFor} if this node has not voted in the current term. */
  public static final int NONE = 0;

  /** This node's number. The nodes are numbered from 1. */
  public final int id;

  /** The numbers of the other nodes, in an unmodifiable list. A cluster has three to five nodes. */
  public final List<Integer> peers;

  /** Whether this node is a follower, a candidate or the leader. It starts as a follower. */
  public Role role = Role.FOLLOWER;

  /** The latest term that this node has seen. It starts at 0 and is persistent. */
  public int currentTerm;

  /** The candidate that this node voted for in the current term, or {@link #NONE}; persistent. */
  public int votedFor;

  /** The log, whose first entry has index 1. It starts empty and is persistent. */
  public final Log log;

  /** The index of the highest entry that is known to be committed. It starts at 0. */
  public int commitIndex;

  /** The index of the highest entry that you have passed to {@link #apply}. It starts at 0. */
  public int lastApplied;

  /** On a leader, {@code nextIndex[peer]} is the index of the next entry to send to that peer. */
  public final int[] nextIndex;

  /** On a leader, {@code matchIndex[peer]} is the highest index known to be stored on that peer. */
  public final int[] matchIndex;

  private final Environment environment;

  /**
   * Starts a node from the contents of its disk.
   *
   * @param environment the argument of your constructor
   */
  protected RaftServer(Environment environment) {
    this.environment = environment;
    id = environment.id();
    peers = List.copyOf(environment.peers());
    Environment.PersistentState state = environment.read();
    currentTerm = state.currentTerm();
    votedFor = state.votedFor();
    log = new Log(state.log());
    nextIndex = new int[peers.size() + 2];
    matchIndex = new int[peers.size() + 2];
  }

  /**
   * Called on a follower or a candidate when its election timer expires (§5.2). The timer has
   * already been restarted. It also restarts when a leader becomes a follower.
   */
  public abstract void onElectionTimeout();

  /**
   * Called on a leader at regular intervals. Send {@link AppendEntries} to every peer, with or
   * without entries, so that their election timers do not expire (§5.2).
   */
  public abstract void onHeartbeatTimeout();

  /**
   * Called on a leader when a client sends a command (§5.3). You need not reply to the client.
   *
   * @param command the text to append to the log; never empty, but possibly equal to an earlier
   *     command
   */
  public abstract void onClientCommand(String command);

  /**
   * Called when a request or a response arrives. It may be a duplicate, or be many terms old.
   *
   * @param from the number of the node that sent it
   * @param message the request or response
   */
  public abstract void onMessage(int from, Message message);

  /**
   * Sends a request or a response when the current handler returns. The network may lose, delay,
   * reorder or duplicate it.
   *
   * @param to one of the {@link #peers}
   * @param message the request or response
   * @throws IllegalArgumentException if {@code to} is not a peer
   */
  protected final void send(int to, Message message) {
    if (!peers.contains(to)) {
      throw new IllegalArgumentException(
          "node " + id + " can send to " + peers + ", but not to " + to);
    }
    environment.send(to, Objects.requireNonNull(message, "the message is null"));
  }

  /**
   * Writes {@link #currentTerm}, {@link #votedFor} and {@link #log} to the disk, as they are now.
   * Call it after you change them, before the handler returns.
   */
  protected final void persist() {
    environment.write(new Environment.PersistentState(currentTerm, votedFor, log.entriesFrom(1)));
  }

  /** Restarts this node's election timer with a new random timeout (§5.2). */
  protected final void resetElectionTimer() {
    environment.resetElectionTimer();
  }

  /**
   * Applies a committed entry to this node's state machine (§5.3). Apply each entry once and in
   * order; you may skip no-op entries. After a restart, the state machine is empty and you begin
   * again at index 1. This method does not change {@link #lastApplied}.
   *
   * @param index from 1 to {@link #commitIndex}, which you may raise later in the same handler
   * @throws IndexOutOfBoundsException if the log has no such entry
   */
  protected final void apply(int index) {
    environment.apply(index, log.get(index));
  }
}
