package dev.balsa.log.directory;

import dev.balsa.log.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/** Moves a member's data aside so that the member restarts with a new ID. */
final class DirectoryArchive {
  /*
   * The MARK file is created first and never removed: a directory that has it is given a
   * replacement identity. The identity is moved before the log, because a log without an identity
   * is always rejected, whereas an identity with a partial log could pass for a complete member.
   * The operation can therefore be interrupted at any point and repeated.
   */
  static final String MARK = "successor";
  private static final String DIRECTORY = "lost-";
  private static final String LOCK = "lock";

  private DirectoryArchive() {}

  /** Moves all files except the lock and the marker to a new subdirectory and returns it. */
  static Path setAside(Path directory) throws IOException {
    DirectoryLock lock = DirectoryLock.acquire(directory);
    try {
      return moveAll(directory);
    } finally {
      lock.close();
    }
  }

  private static Path moveAll(Path directory) throws IOException {
    FileDisk disk = FileDisk.at(directory.toRealPath());
    disk.createEmpty(MARK);
    disk.sync();
    Path folder = freeDirectory(directory);
    Files.createDirectory(folder);
    disk.sync();
    List<String> names = new ArrayList<>(disk.list());
    names.removeIf(name -> name.equals(MARK) || name.equals(LOCK) || name.startsWith(DIRECTORY));
    names.sort((a, b) -> Boolean.compare(IdentityFile.isSlot(b), IdentityFile.isSlot(a)));
    for (String name : names) {
      Files.move(directory.resolve(name), folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
      if (IdentityFile.isSlot(name)) {
        disk.sync();
      }
    }
    FileDisk.at(folder).sync();
    disk.sync();
    return folder;
  }

  private static Path freeDirectory(Path directory) {
    int number = 1;
    while (Files.exists(directory.resolve(DIRECTORY + number))) {
      number++;
    }
    return directory.resolve(DIRECTORY + number);
  }
}
