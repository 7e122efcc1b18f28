package dev.balsa.lab.grading;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.faults.FileTrees;
import dev.balsa.lab.submission.LabFixtures;
import dev.balsa.lab.submission.Student;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Builds submissions and downloads in memory, as maps from path to content. */
final class Submissions {
  /** The default modification time of ZIP entries. */
  static final long NOON_MILLIS = 1_767_614_400_000L;

  private Submissions() {}

  /** Returns the files of a complete simulated run; different seeds give different runs. */
  static Map<String, byte[]> run(Path scratch, Student student, int seed) throws Exception {
    Path directory =
        LabFixtures.directory(Files.createTempDirectory(scratch, "run"), student, seed * 10_000L);
    Map<String, byte[]> files = new TreeMap<>();
    try (Stream<Path> all = Files.list(directory)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(file.getFileName().toString(), Files.readAllBytes(file));
      }
    }
    FileTrees.delete(directory);
    return files;
  }

  static Map<String, byte[]> with(Map<String, byte[]> files, String name, String text) {
    Map<String, byte[]> copy = new TreeMap<>(files);
    copy.put(name, text.getBytes(UTF_8));
    return copy;
  }

  static Map<String, byte[]> under(String prefix, Map<String, byte[]> files) {
    Map<String, byte[]> moved = new TreeMap<>();
    files.forEach((name, content) -> moved.put(prefix + name, content));
    return moved;
  }

  static byte[] zip(Map<String, byte[]> files) throws IOException {
    return zip(files, NOON_MILLIS, UTF_8);
  }

  static byte[] zip(Map<String, byte[]> files, long millis, Charset names) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes, names)) {
      zip.setLevel(Deflater.BEST_SPEED);
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        ZipEntry entry = new ZipEntry(file.getKey());
        entry.setTime(millis);
        zip.putNextEntry(entry);
        zip.write(file.getValue());
      }
    }
    return bytes.toByteArray();
  }

  static void unpack(Map<String, byte[]> files, Path directory) throws IOException {
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Path path = directory.resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.write(path, file.getValue());
    }
  }
}
