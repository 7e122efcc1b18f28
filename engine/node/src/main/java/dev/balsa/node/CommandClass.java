package dev.balsa.node;

/**
 * The purpose of a command, which decides whether it is admitted when resources are scarce. Every
 * class except {@link #ORDINARY} may use the reserve of a full disk.
 */
public enum CommandClass {
  /** A command that may add data. */
  ORDINARY,
  /**
   * A command that recurs for as long as the cluster runs, such as a tick or a keepalive. It may
   * use only a part of the reserve, which it would otherwise exhaust before an operator arrives.
   */
  PERIODIC,
  /**
   * A small command that clients or members need before any other, such as a login. The state that
   * such commands add must be bounded, because they may be applied during a pause.
   */
  CONTROL,
  /** A command that only removes data, such as a deletion. Recording that may take memory. */
  CLEANUP,
  /** A command that discards old versions of data, which takes no memory. */
  COMPACTION
}
