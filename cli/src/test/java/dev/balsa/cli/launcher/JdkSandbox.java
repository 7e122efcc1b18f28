package dev.balsa.cli.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Prerequisites;
import dev.balsa.testing.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A copy of the JDK scripts with a private home directory and {@code PATH}. It requests JDK 99, so
 * the JDKs of the real machine never qualify.
 */
final class JdkSandbox implements AutoCloseable {
  static final Path SCRIPTS = Sources.root().resolve("launcher");
  static final String VERSION = "99.0.1+2";

  /** The command that the launcher runs, including the capture of standard output. */
  static final String FIND = "home=$(\"$FIND_JDK\" 99) && echo \"$home\"";

  final Path home;
  final Map<String, String> environment = new HashMap<>();

  private final Path root;
  private final Path tools;
  private final List<Process> processes = new ArrayList<>();

  record Result(int code, String out, String err) {}

  record Run(Process process, Path out, Path err) {
    Result await() throws IOException, InterruptedException {
      return new Result(process.waitFor(), Files.readString(out), Files.readString(err));
    }
  }

  JdkSandbox(Path directory) throws IOException {
    root = directory.resolve("path with spaces");
    home = Files.createDirectories(root.resolve("home"));
    tools = Files.createDirectories(root.resolve("tools"));
    Path bin = Files.createDirectories(root.resolve("bin"));
    for (String script : List.of("find-jdk.sh", "install-jdk.sh")) {
      Files.copy(SCRIPTS.resolve(script), bin.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
    }
    addTools("cat", "cp", "cut", "dirname", "find", "gzip", "head", "mkdir", "mktemp", "mv", "rm");
    addTools("tail", "tar", "curl");
    addTools(Prerequisites.program("sha256sum", "shasum").getFileName().toString());
    simulate("Linux", "x86_64", "GNU libc");
    environment.put("PATH", tools.toString());
    environment.put("HOME", home.toString());
    environment.put("SHELL", "/bin/sh");
    environment.put("FIND_JDK", bin.resolve("find-jdk.sh").toString());
  }

  void addTools(String... names) throws IOException {
    for (String name : names) {
      // Not a symbolic link, because JUnit logs a warning for each one that it deletes.
      writeScript(tools.resolve(name), "exec '" + Prerequisites.program(name) + "' \"$@\"");
    }
  }

  void removeTool(String name) throws IOException {
    Files.deleteIfExists(tools.resolve(name));
  }

  void simulate(String system, String processor, String libc) throws IOException {
    writeScript(
        tools.resolve("uname"),
        "case $1 in -s) echo %s ;; -m) echo %s ;; esac".formatted(system, processor));
    writeScript(tools.resolve("ldd"), "echo " + libc + " >&2");
  }

  void pin(String platform, byte[] archive, String url) throws IOException {
    Files.writeString(
        root.resolve("bin/jdk-archives.txt"),
        "version %s\n%s %s %s\n".formatted(VERSION, platform, sha256(archive), url));
  }

  static String sha256(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  /** Writes a fake JDK whose {@code java} runs the given shell command. */
  static void writeJdk(Path jdk, String java) throws IOException {
    Files.createDirectories(jdk.resolve("bin"));
    Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"99.0.1\"\n");
    writeScript(jdk.resolve("bin/java"), java);
    writeScript(jdk.resolve("bin/javac"), "true");
    Files.write(jdk.resolve("modules"), new byte[100_000]);
  }

  /** Returns an archive with a fake JDK at the given path below its top-level directory. */
  byte[] archive(String path, String java) throws IOException, InterruptedException {
    Path contents = Files.createTempDirectory(root, "archive");
    writeJdk(contents.resolve("jdk-" + VERSION).resolve(path), java);
    Result tar = run("cd ../" + contents.getFileName() + " && tar -czf archive jdk-*", "");
    assertThat(tar.code()).as(tar.err()).isZero();
    return Files.readAllBytes(contents.resolve("archive"));
  }

  private static void writeScript(Path file, String body) throws IOException {
    Files.writeString(file, "#!/bin/sh\n" + body + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** Returns the names in a directory, including hidden ones, or none if it does not exist. */
  static List<String> list(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }

  Result find() throws IOException, InterruptedException {
    return run(FIND, "");
  }

  /** Runs a command on a pseudo-terminal. All terminal output is in {@link Result#out}. */
  Result runOnTerminal(String command, String typed) throws IOException, InterruptedException {
    Prerequisites.require(
        System.getProperty("os.name").equals("Linux"), "script from util-linux is not available");
    addTools("script");
    environment.put("COMMAND", command);
    return run("script --quiet --return --command \"$COMMAND\" /dev/null", typed);
  }

  Result run(String command, String input) throws IOException, InterruptedException {
    return start(command, input).await();
  }

  Run start(String command, String input) throws IOException {
    Path in = Files.write(Files.createTempFile(root, "in", ""), input.getBytes(UTF_8));
    Path out = Files.createTempFile(root, "out", "");
    Path err = Files.createTempFile(root, "err", "");
    ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", command).directory(home.toFile());
    builder.redirectInput(in.toFile()).redirectOutput(out.toFile()).redirectError(err.toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    Process process = builder.start();
    processes.add(process);
    return new Run(process, out, err);
  }

  @Override
  public void close() {
    for (Process process : processes) {
      if (process.isAlive()) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
    }
  }
}
