package dev.balsa;

import dev.balsa.testing.Prerequisites;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** A small in-memory file system that a test can fill. */
final class SmallDisk implements AutoCloseable {
  private static final int PIECE_BYTES = 4096;

  private final Path directory;
  private final Path ballast;

  private SmallDisk(Path directory) {
    this.directory = directory;
    this.ballast = directory.resolve("ballast");
  }

  /** Mounts the file system, which requires root or passwordless {@code sudo}. */
  static SmallDisk at(Path directory, int sizeMebibytes) throws IOException {
    Files.createDirectories(directory);
    String options = "size=" + sizeMebibytes + "m,mode=0700,uid=" + owner(directory);
    boolean mounted =
        runAsRoot(
                directory,
                "mount",
                "-t",
                "tmpfs",
                "-o",
                options,
                "balsa-test",
                directory.toString())
            == 0;
    Prerequisites.require(mounted, "cannot mount a tmpfs; run as root or allow sudo -n");
    return new SmallDisk(directory);
  }

  /** Uses up all free space. */
  void fill() throws IOException {
    try (FileChannel file =
        FileChannel.open(ballast, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      while (true) {
        file.write(ByteBuffer.allocate(PIECE_BYTES));
      }
    } catch (IOException full) {
      if (ballast.toFile().getUsableSpace() >= PIECE_BYTES) {
        throw full;
      }
    }
  }

  /** Frees the space used by {@link #fill}. */
  void free() throws IOException {
    Files.deleteIfExists(ballast);
  }

  @Override
  public void close() throws IOException {
    // Unmount lazily, because a member that failed to stop may still have a file open.
    runAsRoot(directory, "umount", "-l", directory.toString());
  }

  /** The test created the directory, so its owner is the user who runs the test. */
  private static int owner(Path directory) throws IOException {
    return (Integer) Files.getAttribute(directory, "unix:uid");
  }

  private static int runAsRoot(Path directory, String... command) throws IOException {
    List<String> words = new ArrayList<>();
    if (owner(directory) != 0) {
      words.addAll(List.of(Prerequisites.program("sudo").toString(), "-n"));
    }
    words.addAll(List.of(command));
    Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
    process.getInputStream().transferTo(System.out);
    return process.onExit().join().exitValue();
  }
}
