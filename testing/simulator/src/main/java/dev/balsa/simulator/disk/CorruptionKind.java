package dev.balsa.simulator.disk;

import dev.balsa.simulator.marks.SimMarks;

/** The kinds of corruption of synced data. */
public enum CorruptionKind {
  /** Some bits are flipped. */
  FLIPPED_BITS(SimMarks.FLIP_NOTICED),
  /** A page reads as zeros. */
  ZEROED_PAGE(SimMarks.ZEROS_NOTICED),
  /** An acknowledged write is lost, so the previous bytes remain. */
  PHANTOM_WRITE(SimMarks.PHANTOM_NOTICED),
  /** A write goes to the wrong position and overwrites other data. */
  MISDIRECTED_WRITE(SimMarks.MISDIRECTED_NOTICED);

  private final String noticed;

  CorruptionKind(String noticed) {
    this.noticed = noticed;
  }

  /** Returns the mark that is recorded when a node detects this corruption. */
  public String noticed() {
    return noticed;
  }
}
