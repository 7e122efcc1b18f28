package dev.balsa.log.statefiles;

import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.zip.CRC32C;

/** Reads one state file in steps, and compares it with its entry in a list. Not thread-safe. */
final class FileVerifier {
  private final Disk disk;
  private final ListedFile listed;
  private final CRC32C checksum = new CRC32C();
  private long position;

  FileVerifier(Disk disk, ListedFile listed) {
    this.disk = disk;
    this.listed = listed;
  }

  long remainingBytes() {
    return listed.sizeBytes() - position;
  }

  String name() {
    return listed.name();
  }

  /**
   * Reads the next bytes into an empty buffer, and returns whether the whole file has been
   * verified. Each step opens the file again, because a descriptor would hide a deletion or a
   * repair.
   *
   * @throws CorruptFileException if the file cannot be read or does not match
   * @throws DiskFullException if the process has no file descriptors left
   */
  boolean step(ByteBuffer buffer) throws DiskFullException {
    try (Disk.File file = disk.open(listed.fileName())) {
      if (file.sizeBytes() != listed.sizeBytes()) {
        throw new CorruptFileException(
            name(), "it has " + file.sizeBytes() + " bytes, not " + listed.sizeBytes());
      }
      position += file.read(position, buffer);
    } catch (NoSuchFileException missing) {
      throw new CorruptFileException(name(), "it is missing");
    } catch (DiskFullException outOfDescriptors) {
      throw outOfDescriptors;
    } catch (IOException e) {
      throw CorruptFileException.readFailed(name(), position, e);
    }
    checksum.update(buffer.flip());
    if (position >= listed.sizeBytes() && (int) checksum.getValue() != listed.checksum()) {
      throw new CorruptFileException(name(), "it does not match its checksum");
    }
    return position >= listed.sizeBytes();
  }
}
