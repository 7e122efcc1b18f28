package dev.balsa.log.faults;

import java.util.Random;

/** The effect of a power loss on unsynced writes. */
public interface CrashOutcome {
  /**
   * Returns whether a sector of an unsynced write reached the disk.
   *
   * @param write the index of the write among the file's unsynced writes
   * @param sector the index of the sector within the write
   * @param sectors the number of sectors in the write
   */
  boolean keeps(int write, int sector, int sectors);

  /** Returns how many of the unsynced directory changes reached the disk. They do so in order. */
  int namesKept(int changes);

  /** All unsynced changes are lost. */
  CrashOutcome ALL_LOST = of((write, sector, sectors) -> false, false);

  /** All unsynced changes survive. */
  CrashOutcome ALL_KEPT = of((write, sector, sectors) -> true, true);

  /** Writes survive, but directory changes are lost. */
  CrashOutcome NAMES_LOST = of((write, sector, sectors) -> true, false);

  /** Directory changes survive, but writes are lost. */
  CrashOutcome BYTES_LOST = of((write, sector, sectors) -> false, true);

  /** The first sector of each write is lost. */
  CrashOutcome HEAD_LOST = of((write, sector, sectors) -> sector > 0, true);

  /** The last sector of each write is lost. */
  CrashOutcome END_LOST = of((write, sector, sectors) -> sector < sectors - 1, true);

  /** Every second sector of each write is lost. */
  CrashOutcome STRIPES = of((write, sector, sectors) -> (sector & 1) == 0, true);

  /** Returns a random outcome determined by the seed. */
  static CrashOutcome random(long seed) {
    Random random = new Random(seed);
    int kept = random.nextInt(101);
    return new CrashOutcome() {
      @Override
      public boolean keeps(int write, int sector, int sectors) {
        return random.nextInt(100) < kept;
      }

      @Override
      public int namesKept(int changes) {
        return random.nextInt(changes + 1);
      }
    };
  }

  interface Sectors {
    boolean keeps(int write, int sector, int sectors);
  }

  private static CrashOutcome of(Sectors bytes, boolean names) {
    return new CrashOutcome() {
      @Override
      public boolean keeps(int write, int sector, int sectors) {
        return bytes.keeps(write, sector, sectors);
      }

      @Override
      public int namesKept(int changes) {
        return names ? changes : 0;
      }
    };
  }
}
