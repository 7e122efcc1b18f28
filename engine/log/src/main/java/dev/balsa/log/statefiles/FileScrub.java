package dev.balsa.log.statefiles;

import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Rereads the state files that were listed at the start of a round, and {@linkplain
 * StateDirectory#report reports} those that do not match the list. Not thread-safe.
 */
public final class FileScrub {
  // A round outlasts many lists, so it takes no pin and skips a file that is no longer listed.

  private final Disk disk;
  private final StateDirectory directory;

  private @Nullable Iterator<ListedFile> round;
  private @Nullable FileVerifier current;

  /** Creates a scrub that is between rounds. */
  public FileScrub(Disk disk, StateDirectory directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /**
   * Reads the next bytes into an empty buffer.
   *
   * @param list the list of the latest snapshot
   * @return the number of bytes read, or -1 at the end of a round
   */
  public int step(FileList list, ByteBuffer buffer) {
    Iterator<ListedFile> rest = round == null ? list.files().iterator() : round;
    round = rest;
    FileVerifier file = current;
    while (file == null || !directory.isListed(file.name())) {
      if (!rest.hasNext()) {
        round = null;
        current = null;
        return -1;
      }
      file = new FileVerifier(disk, rest.next());
    }
    current = null;
    try {
      current = file.step(buffer) ? null : file;
    } catch (CorruptFileException corrupt) {
      if (directory.isListed(file.name())) {
        directory.report(corrupt);
      }
    } catch (DiskFullException outOfDescriptors) {
      // The next round reads the file.
    }
    return buffer.position();
  }
}
