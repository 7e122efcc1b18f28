package dev.balsa.core;

/** The server states of §5.1, plus the Pre-Vote phase of dissertation §9.6. */
public enum RoleName {
  /** Responds to requests from leaders and candidates. */
  FOLLOWER,
  /** Checks whether it could win an election. */
  PRE_CANDIDATE,
  /** Requests votes to become leader. */
  CANDIDATE,
  /** Handles all client requests. */
  LEADER
}
