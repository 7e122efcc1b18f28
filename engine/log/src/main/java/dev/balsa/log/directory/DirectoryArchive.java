package dev.balsa.log.directory;

import dev.balsa.log.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/** Moves the data of a member aside, so that the member begins again with a new id. */
final class DirectoryArchive {
  /*
   * The file MARK is created first and stays: a directory with it gets the identity of a
   * replacement. The identity is moved before the log. A log without an identity is always
   * refused, while an identity with a part of its log could look like a complete member. So this
   * can be interrupted at any point and repeated.
   */
  static final String MARK = "successor";
  private static final String FOLDER = "lost-";
  private static final String LOCK = "lock";

  private DirectoryArchive() {}

  /** Moves all files except the lock and the mark into a new folder, and returns that folder. */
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
    Path folder = freeFolder(directory);
    Files.createDirectory(folder);
    disk.sync();
    List<String> names = new ArrayList<>(disk.list());
    names.removeIf(name -> name.equals(MARK) || name.equals(LOCK) || name.startsWith(FOLDER));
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

  private static Path freeFolder(Path directory) {
    int number = 1;
    while (Files.exists(directory.resolve(FOLDER + number))) {
      number++;
    }
    return directory.resolve(FOLDER + number);
  }
}
