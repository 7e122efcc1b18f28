package dev.balsa.lab.raft;

import java.util.List;

/**
 * The network, disk, timer and state machine of one node. Pass it to the constructor of {@link
 * RaftServer}, and then use the methods of that class. Implement it only for your own unit tests.
 */
public interface Environment {
  /**
   * What a node keeps on its disk (Figure 2, State).
   *
   * @param currentTerm the node's term
   * @param votedFor its vote in that term, or {@link RaftServer#NONE}
   * @param log its entries, beginning with index 1
   */
  record PersistentState(int currentTerm, int votedFor, List<LogEntry> log) {}

  /** Returns the node's number, from 1. */
  int id();

  /** Returns the numbers of the other nodes. */
  List<Integer> peers();

  /** Returns the state that was last written, or term 0 with no vote and no entries. */
  PersistentState read();

  /** Replaces the contents of the disk. */
  void write(PersistentState state);

  /** Sends a message to a peer when the current handler returns. */
  void send(int to, Message message);

  /** Restarts the election timer. */
  void resetElectionTimer();

  /** Applies the entry at the given index to the state machine. */
  void apply(int index, LogEntry entry);
}
