package dev.balsa.simulator.disk;

import dev.balsa.simulator.marks.SimMarks;

/** The ways in which synced bytes can change. */
public enum Damage {
  /** Some bits turned. */
  FLIPPED_BITS(SimMarks.FLIP_NOTICED),
  /** A page reads as zeros. */
  ZEROED_PAGE(SimMarks.ZEROS_NOTICED),
  /** A write that was reported as done never happened, so the earlier bytes are still there. */
  PHANTOM_WRITE(SimMarks.PHANTOM_NOTICED),
  /** A write landed in another place: missing here, and a stranger there. */
  MISDIRECTED_WRITE(SimMarks.MISDIRECTED_NOTICED);

  private final String noticed;

  Damage(String noticed) {
    this.noticed = noticed;
  }

  /** The rare event that a node found it and gave up. */
  public String noticed() {
    return noticed;
  }
}
