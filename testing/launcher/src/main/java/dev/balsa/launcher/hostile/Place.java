package dev.balsa.launcher.hostile;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Where a case plays: a folder of its own, an environment, and the processes started there, which
 * end with it.
 */
final class Place implements AutoCloseable {
  private static final int PORT_FIRST = 10_100;
  private static final int PORT_LAST = 10_999;
  private static int nextPort = PORT_FIRST;

  final Path folder;
  final Map<String, String> environment = new HashMap<>(System.getenv());
  private final List<String> before;
  private final Path launcher;
  private final List<Process> started = new ArrayList<>();

  /**
   * Creates one.
   *
   * @param before words of a command that starts the launcher, or none
   */
  Place(List<String> before, Path launcher, Path folder) throws IOException {
    this.before = List.copyOf(before);
    this.launcher = launcher;
    this.folder = Files.createDirectories(folder);
  }

  /** A free port that this run has not given away yet. */
  static int freePort() throws IOException {
    while (nextPort <= PORT_LAST) {
      int port = nextPort++;
      if (isFree(port)) {
        return port;
      }
    }
    throw new IOException("no port from " + PORT_FIRST + " to " + PORT_LAST + " is free");
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException busy) {
      return false;
    }
  }

  /**
   * Starts {@code ./balsa}.
   *
   * @param prologue shell commands before it, which end in a semicolon
   */
  Process start(String prologue, Redirect output, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(before);
    command.addAll(List.of("sh", "-c", prologue + " exec \"$0\" \"$@\"", launcher.toString()));
    command.addAll(Arrays.asList(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    builder.redirectErrorStream(true).redirectOutput(output);
    Process process = builder.start();
    started.add(process);
    return process;
  }

  /** Runs a short command to its end and returns its output, with the exit code at the end. */
  String run(String... arguments) throws IOException, InterruptedException, CaseFailed {
    Path output = Files.createTempFile(folder.getParent(), "output", ".txt");
    Process process = start("", Redirect.to(output.toFile()), arguments);
    awaitEnd(process);
    return Files.readString(output).strip() + "\n" + process.exitValue();
  }

  /** Asks a process to end (SIGTERM) and waits for it. */
  static void stop(Process process) throws CaseFailed, InterruptedException {
    process.destroy();
    awaitEnd(process);
  }

  private static void awaitEnd(Process process) throws CaseFailed, InterruptedException {
    CaseFailed.unless(
        process.waitFor(Waiting.SECONDS_MAX, TimeUnit.SECONDS),
        "process " + process.pid() + " does not end");
  }

  @Override
  public void close() {
    started.forEach(Process::destroyForcibly);
  }
}
