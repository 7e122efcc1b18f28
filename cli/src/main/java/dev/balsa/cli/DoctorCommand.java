package dev.balsa.cli;

import dev.balsa.cli.output.Failure;
import dev.balsa.cli.output.Faq;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.lab.process.PortOwner;
import dev.balsa.log.disk.StrictFiles;
import dev.balsa.server.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Checks whether this machine and directory can run the lab. */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "doctor",
    mixinStandardHelpOptions = true,
    description =
        "Checks the requirements for running members: Java, directory, disk, ports and "
            + "optional tools.",
    footer = {
      "",
      "Examples:",
      "  balsa doctor",
      "  balsa doctor --json --size 5",
      "",
      "The last line is a summary. Exit codes: 0 ready, 2 not ready."
    })
final class DoctorCommand implements Callable<Integer> {
  private static final int JAVA_NEEDED = 25;
  private static final int SYNCS = 20;
  private static final int SYNC_BYTES = 4096;
  private static final double SLOW_SYNC_MILLIS = 20;
  private static final long FREE_BYTES_MIN = 1L << 30;

  @Spec private CommandSpec spec;

  @Option(
      names = "--dir",
      paramLabel = "DIRECTORY",
      description = "Working directory for the nodes (default: the current directory).")
  private Path directory = Path.of("");

  @Option(
      names = "--size",
      paramLabel = "N",
      description = "Number of nodes (default: ${DEFAULT-VALUE}).")
  private int size = 3;

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description = "Base port of the nodes (default: ${DEFAULT-VALUE}).")
  private int basePort = 8000;

  @Option(names = "--json", description = "Print the results as one JSON object.")
  private boolean json;

  /** The result of a check. A missing optional tool is only a note. */
  private enum Result {
    OK,
    NOTE,
    BAD
  }

  private record Check(String name, Result result, String text) {}

  @Override
  public Integer call() {
    Layout layout = new Layout(directory, size, basePort);
    List<Check> checks = new ArrayList<>();
    checks.add(java());
    checks.add(jdkSelection());
    checks.add(directory());
    checks.add(diskSync());
    checks.add(space());
    checks.add(ports(layout));
    checks.add(tool("tmux", "the lab's six panes: 'balsa lab tmux'", "tmux"));
    checks.add(tool("chromium", "PDF reports", "chromium", "chromium-browser", "google-chrome"));
    List<String> bad =
        checks.stream().filter(c -> c.result() == Result.BAD).map(Check::name).toList();
    String verdict =
        bad.isEmpty()
            ? "Ready: nodes can run here."
            : "Not ready: see " + String.join(", ", bad) + ".";
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(json(checks, verdict, bad.isEmpty()));
    } else {
      print(checks, verdict, out);
    }
    if (!bad.isEmpty()) {
      throw new Failure(ExitCode.USAGE, Faq.NOT_READY, verdict, null);
    }
    return ExitCode.DONE.number();
  }

  private void print(List<Check> checks, String verdict, PrintWriter out) {
    Ansi ansi = spec.commandLine().getColorScheme().ansi();
    for (Check check : checks) {
      String mark =
          switch (check.result()) {
            case OK -> ansi.string("@|green ok  |@");
            case NOTE -> ansi.string("@|yellow note|@");
            case BAD -> ansi.string("@|bold,red BAD |@");
          };
      out.printf("%s  %-10s %s%n", mark, check.name(), check.text());
    }
    out.println(verdict);
  }

  private static String json(List<Check> checks, String verdict, boolean ready) {
    List<String> all =
        checks.stream()
            .map(check ->
                new JsonWriter()
                    .text("name", check.name())
                    .text("result", check.result().name().toLowerCase(Locale.ROOT))
                    .text("text", check.text())
                    .end())
            .toList();
    return new JsonWriter()
        .bool("ready", ready)
        .text("verdict", verdict)
        .array("checks", all)
        .end();
  }

  private static Check java() {
    int found = Runtime.version().feature();
    return new Check(
        "java",
        found >= JAVA_NEEDED ? Result.OK : Result.BAD,
        "found "
            + Runtime.version()
            + " from "
            + System.getProperty("java.vendor")
            + "; required: "
            + JAVA_NEEDED
            + " or newer");
  }

  /** Reports how the running JDK was selected. */
  private static Check jdkSelection() {
    Path home = Path.of(System.getProperty("java.home"));
    for (String variable : List.of("BALSA_JAVA_HOME", "JAVA_HOME")) {
      String named = System.getenv(variable);
      if (named != null && isSame(home, Path.of(named))) {
        return new Check("chosen", Result.OK, home + ", set by " + variable);
      }
    }
    Path onPath = find("java");
    boolean isDefault = onPath != null && isSame(home.resolve("bin").resolve("java"), onPath);
    return new Check(
        "chosen",
        Result.OK,
        home
            + (isDefault
                ? ", the java on the PATH"
                : ", found in a standard location; the java on the PATH is "
                    + (onPath == null ? "missing" : onPath)
                    + " and is unchanged"));
  }

  private Check directory() {
    return new Check("directory", Result.OK, directory.toAbsolutePath().normalize().toString());
  }

  private Check diskSync() {
    Path file = null;
    try {
      file = Files.createTempFile(existing(), ".balsa-doctor", null);
      double millis = syncMillis(file);
      return new Check(
          "disk",
          millis > SLOW_SYNC_MILLIS ? Result.NOTE : Result.OK,
          String.format(
              Locale.ROOT,
              "a durable write (fsync) takes %.2f ms%s",
              millis,
              millis > SLOW_SYNC_MILLIS ? ", which is slow and delays every write" : ""));
    } catch (IOException failed) {
      return new Check(
          "disk",
          Result.BAD,
          "cannot write to the directory: " + failed + "; choose another with --dir");
    } finally {
      delete(file);
    }
  }

  /** Returns the median duration of several syncs. */
  private static double syncMillis(Path file) throws IOException {
    double[] millis = new double[SYNCS];
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      for (int i = 0; i < SYNCS; i++) {
        ByteBuffer block = ByteBuffer.allocate(SYNC_BYTES);
        long start = System.nanoTime();
        channel.write(block, (long) i * SYNC_BYTES);
        channel.force(false);
        millis[i] = (System.nanoTime() - start) / 1e6;
      }
    }
    Arrays.sort(millis);
    return millis[SYNCS / 2];
  }

  private static void delete(@Nullable Path file) {
    if (file != null && !file.toFile().delete()) {
      file.toFile().deleteOnExit();
    }
  }

  private Check space() {
    try {
      long free = existing().toFile().getUsableSpace();
      return new Check(
          "space", free < FREE_BYTES_MIN ? Result.NOTE : Result.OK, free / (1 << 20) + " MiB free");
    } catch (IOException failed) {
      return new Check("space", Result.NOTE, "unknown: " + failed.getMessage());
    }
  }

  private static Check ports(Layout layout) {
    List<String> busy = PortOwner.busyPorts(layout).stream().map(PortOwner::inUseMessage).toList();
    int last = layout.size();
    String all =
        layout.peerPort(1)
            + " to "
            + layout.peerPort(last)
            + " and "
            + layout.clientPort(1)
            + " to "
            + layout.clientPort(last);
    return busy.isEmpty()
        ? new Check("ports", Result.OK, all + " are free")
        : new Check(
            "ports", Result.BAD, String.join(" ", busy) + " Choose other ports with --base-port.");
  }

  private static Check tool(String name, String use, String... commands) {
    for (String command : commands) {
      Path found = find(command);
      if (found != null) {
        return new Check(name, Result.OK, found + " (optional, for " + use + ")");
      }
    }
    return new Check(name, Result.NOTE, "not found (optional, for " + use + ")");
  }

  private Path existing() throws IOException {
    Path path = directory.toAbsolutePath().normalize();
    while (!StrictFiles.isDirectory(path)) {
      Path parent = path.getParent();
      if (parent == null || StrictFiles.exists(path)) {
        throw new IOException(path + " is not a directory");
      }
      path = parent;
    }
    return path;
  }

  private static @Nullable Path find(String command) {
    String path = System.getenv("PATH");
    if (path == null) {
      return null;
    }
    for (String directory : path.split(java.io.File.pathSeparator, -1)) {
      Path file = Path.of(directory, command);
      if (Files.isExecutable(file) && Files.isRegularFile(file)) {
        return file;
      }
    }
    return null;
  }

  private static boolean isSame(Path one, Path other) {
    try {
      return Files.isSameFile(one, other);
    } catch (IOException missing) {
      return false;
    }
  }
}
