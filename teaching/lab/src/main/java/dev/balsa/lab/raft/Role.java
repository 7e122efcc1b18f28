package dev.balsa.lab.raft;

/** The three states of a node (§5.1). */
public enum Role {
  /** Responds to requests from leaders and candidates. */
  FOLLOWER,
  /** Requests votes to become the leader. */
  CANDIDATE,
  /** Accepts commands from clients and replicates them. */
  LEADER
}
