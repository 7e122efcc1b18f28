package dev.balsa.simulator.disk;

/** The ways to damage a file that is never written again. */
public enum FileDamage {
  /** One bit flips. */
  ROT,

  /** One sector never reached the disk and reads as zeros. */
  LOST_WRITE,

  /** Every read that includes one sector fails. */
  READ_ERROR,

  /** The file is deleted. Handles that are open still read it. */
  MISSING
}
