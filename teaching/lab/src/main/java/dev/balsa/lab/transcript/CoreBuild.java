package dev.balsa.lab.transcript;

import dev.balsa.core.Raft;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Identifies the build of the core by a checksum. A checksum suffices because a replay also
 * compares the core's effects turn by turn.
 */
public final class CoreBuild {
  /** Computes the digest lazily. */
  private static final class Holder {
    static final String DIGEST = compute();
  }

  private CoreBuild() {}

  /**
   * Returns a checksum of the names and contents of the core's classes, as 8 hexadecimal digits.
   *
   * @throws UncheckedIOException if the classes cannot be read
   */
  public static String digest() {
    return Holder.DIGEST;
  }

  private static String compute() {
    String inside = Raft.class.getPackageName().replace('.', '/');
    try {
      URI place = Raft.class.getProtectionDomain().getCodeSource().getLocation().toURI();
      Path root = Path.of(place);
      if (Files.isDirectory(root)) {
        return digest(root.resolve(inside));
      }
      try (FileSystem jar = FileSystems.newFileSystem(root)) {
        return digest(jar.getPath(inside));
      }
    } catch (IOException failed) {
      throw new UncheckedIOException("Cannot read the classes of the core: " + failed, failed);
    } catch (URISyntaxException e) {
      throw new IllegalStateException("invalid location of the core's classes", e);
    }
  }

  private static String digest(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      CRC32 crc = new CRC32();
      List<Path> classes =
          all.filter(each -> each.toString().endsWith(".class"))
              .sorted((one, other) -> name(one).compareTo(name(other)))
              .toList();
      for (Path each : classes) {
        crc.update(name(each).getBytes(StandardCharsets.UTF_8));
        crc.update(Files.readAllBytes(each));
      }
      return HexFormat.of().toHexDigits((int) crc.getValue());
    }
  }

  private static String name(Path path) {
    return String.valueOf(path.getFileName());
  }
}
