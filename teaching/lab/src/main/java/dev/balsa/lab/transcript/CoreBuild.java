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
 * Identifies the build of the core in this program by a checksum. That is enough, because the
 * core's effects are compared turn by turn anyway.
 */
public final class CoreBuild {
  /** Computed once, when first asked for. */
  private static final class Holder {
    static final String DIGEST = compute();
  }

  private CoreBuild() {}

  /**
   * A digest of the names and contents of all classes of the core, 8 hexadecimal digits.
   *
   * @throws UncheckedIOException if they cannot be read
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
      throw new UncheckedIOException("The classes of the core cannot be read: " + failed, failed);
    } catch (URISyntaxException e) {
      throw new IllegalStateException("classes come from files", e);
    }
  }

  private static String digest(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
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
