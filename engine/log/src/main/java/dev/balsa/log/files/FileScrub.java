package dev.balsa.log.files;

import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Iterator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Rereads the state files that were listed at the start of a round, and {@linkplain
 * StateDirectory#report reports} those that do not match the list. Not thread-safe.
 */
public final class FileScrub {
  /*
   * A round outlasts many lists, so it takes no pin and skips a file that is no longer listed. Each
   * step opens the file again, because a descriptor would hide a deletion or a repair.
   */
  private final Disk disk;
  private final StateDirectory directory;
  private final CRC32C checksum = new CRC32C();
  private @Nullable Iterator<ListedFile> round;
  private @Nullable ListedFile current;
  private long position;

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
    ListedFile file = current;
    while (file == null || !directory.isListed(file.name())) {
      if (!rest.hasNext()) {
        round = null;
        current = null;
        return -1;
      }
      file = rest.next();
      position = 0;
      checksum.reset();
    }
    current = file;
    String problem = read(file, buffer);
    if (problem != null && directory.isListed(file.name())) {
      directory.report(file.name(), problem);
    }
    if (problem != null || position >= file.sizeBytes()) {
      current = null;
    }
    return buffer.position();
  }

  private @Nullable String read(ListedFile listed, ByteBuffer buffer) {
    try (Disk.File file = disk.open(listed.fileName())) {
      if (file.sizeBytes() != listed.sizeBytes()) {
        return "it has " + file.sizeBytes() + " bytes, not " + listed.sizeBytes();
      }
      position += file.read(position, buffer);
    } catch (NoSuchFileException missing) {
      return "it is missing";
    } catch (DiskFullException outOfDescriptors) {
      current = null;
      return null;
    } catch (IOException e) {
      return "it cannot be read at byte " + position + ": " + e.getMessage();
    }
    checksum.update(buffer.flip());
    return position >= listed.sizeBytes() && (int) checksum.getValue() != listed.checksum()
        ? "it does not match its checksum"
        : null;
  }
}
