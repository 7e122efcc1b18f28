package dev.balsa.cli;

import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** A member as a process of its own, below a shell that sets its surroundings. */
final class SpawnedMember implements AutoCloseable {
  private final Process process;
  private final String endpoint;
  private final int peerPort;

  private SpawnedMember(Process process, String endpoint, int peerPort) {
    this.process = process;
    this.endpoint = endpoint;
    this.peerPort = peerPort;
  }

  /**
   * Starts all members of a cluster.
   *
   * @param surroundings a command of the shell that comes before each
   * @param folder for their data, and for what they print if that is read
   * @param console what becomes of standard output and error
   */
  static List<SpawnedMember> cluster(
      int size, String surroundings, Path folder, Console console, String... options)
      throws IOException {
    List<Integer> ports = Ports.reserve(2 * size);
    String members =
        IntStream.range(0, size)
            .mapToObj(i -> (i + 1) + "=127.0.0.1:" + ports.get(i))
            .collect(Collectors.joining(","));
    List<String> java = java(folder);
    List<SpawnedMember> started = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      String endpoint = "127.0.0.1:" + ports.get(size + i);
      String id = Integer.toString(i + 1);
      String data = folder.resolve("data-" + id).toString();
      List<String> command =
          new ArrayList<>(List.of("sh", "-c", surroundings + "; exec \"$0\" \"$@\""));
      command.addAll(java);
      command.addAll(List.of("node", "--id", id, "--members", members, "--client", endpoint));
      command.addAll(List.of("--data-dir", data));
      command.addAll(List.of(options));
      ProcessBuilder builder = new ProcessBuilder(command);
      if (console == Console.FILE) {
        builder.redirectErrorStream(true).redirectOutput(folder.resolve("out-" + id).toFile());
      }
      started.add(new SpawnedMember(builder.start(), endpoint, ports.get(i)));
    }
    return started;
  }

  /** What standard output and error are. */
  enum Console {
    /** The file {@code out-ID}. */
    FILE,
    /** Pipes that are never read. */
    UNREAD
  }

  /** The command line of Balsa in a process of its own, without arguments. */
  static List<String> java(Path folder) throws IOException {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx128m",
        "-XX:ActiveProcessorCount=2",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-cp",
        classPath(folder.resolve("classes.jar")),
        Main.class.getName());
  }

  /**
   * That of this test with its folders as one jar, since each class in a folder is a file to open.
   */
  private static String classPath(Path jar) throws IOException {
    String own =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    List<String> parts = new ArrayList<>(List.of(jar.toString()));
    Set<String> names = new HashSet<>();
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
      out.setLevel(Deflater.NO_COMPRESSION);
      for (String part : own.split(File.pathSeparator, -1)) {
        Path root = Path.of(part);
        if (Files.isRegularFile(root)) {
          parts.add(part);
        } else if (Files.isDirectory(root)) {
          try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
              String name = root.relativize(file).toString().replace(File.separatorChar, '/');
              if (names.add(name)) {
                out.putNextEntry(new ZipEntry(name));
                Files.copy(file, out);
              }
            }
          }
        }
      }
    }
    return String.join(File.pathSeparator, parts);
  }

  /** Where it listens to clients. */
  String endpoint() {
    return endpoint;
  }

  /** Where it listens to other members. */
  int peerPort() {
    return peerPort;
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Sends SIGTERM, waits for the process to exit and returns its exit code. */
  int terminate() throws ExecutionException {
    // Process.destroy() would also close the pipes, which would unblock a write to a full one.
    process.toHandle().destroy();
    return Await.result(process.onExit()).exitValue();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
