package dev.balsa.log.segments;

import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A spare file as long as a segment. A start must copy the last segment (rule D6); on a full disk
 * it writes the copy into this file. For one thread.
 */
final class ReserveSegment {
  /*
   * The file that the copy replaces frees as many blocks as the reserve had, so a start on a full
   * disk ends with a reserve again. The reserve is filled and synced, because some file systems
   * allocate blocks only when they write them back.
   */
  static final String NAME = "reserve";
  static final String NEW = "reserve.new";

  private static final int PIECE_BYTES = 4096;

  private final Disk disk;
  private final LogSettings settings;
  private boolean whole;

  private ReserveSegment(Disk disk, LogSettings settings, boolean whole) {
    this.disk = disk;
    this.settings = settings;
    this.whole = whole;
  }

  /** Looks for the reserve among some files. */
  static ReserveSegment find(Disk disk, List<String> names, LogSettings settings)
      throws IOException {
    if (names.contains(NEW)) {
      disk.delete(NEW);
    }
    boolean whole = false;
    if (names.contains(NAME)) {
      try (Disk.File file = disk.open(NAME)) {
        whole = file.sizeBytes() == settings.segmentBytes();
      }
      if (!whole) {
        disk.delete(NAME);
      }
    }
    return new ReserveSegment(disk, settings, whole);
  }

  /** Whether the reserve exists. */
  public boolean isWhole() {
    return whole;
  }

  /**
   * Creates the reserve if it does not exist, from an old segment if possible.
   *
   * @throws DiskFullException if there is no room; the unfinished file is deleted then
   */
  public void make(SpareSegments spares) throws IOException {
    if (whole || spares.giveTo(NAME)) {
      whole = true;
      return;
    }
    Disk.File file = disk.create(NEW);
    try {
      fill(file);
    } catch (DiskFullException full) {
      file.close();
      disk.delete(NEW);
      throw full;
    }
    file.sync();
    file.close();
    disk.rename(NEW, NAME);
    disk.sync();
    whole = true;
  }

  private void fill(Disk.File file) throws IOException {
    ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
    Sectors unreached = new Sectors(settings.owner(), 0);
    for (int at = 0; at < settings.segmentBytes(); at += PIECE_BYTES) {
      unreached.fill(piece.clear().limit(Math.min(PIECE_BYTES, settings.segmentBytes() - at)), at);
      file.write(at, piece);
    }
  }

  /** Renames the reserve, for another use of its blocks. */
  void giveTo(String name) throws IOException {
    disk.rename(NAME, name);
    whole = false;
  }
}
