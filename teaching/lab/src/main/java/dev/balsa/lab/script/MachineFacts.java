package dev.balsa.lab.script;

import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.lab.process.PortOwner;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The information about the machine that step 1a reports.
 *
 * @param lines one line per fact
 * @param fault the problem that prevents the lab from running, or null if there is none
 */
public record MachineFacts(List<String> lines, @Nullable String fault) {
  private static final int JAVA_RELEASE = 25;

  /** Inspects this machine. */
  public static MachineFacts gather(Layout layout) {
    List<String> lines = new ArrayList<>();
    String fault = null;
    int release = Runtime.version().feature();
    lines.add("Java            " + Runtime.version() + " from " + System.getProperty("java.home"));
    if (release < JAVA_RELEASE) {
      fault = "Java " + release + " is too old; " + JAVA_RELEASE + " is required";
    }
    lines.add(
        "System          "
            + System.getProperty("os.name")
            + " "
            + System.getProperty("os.arch")
            + ", processors: "
            + Runtime.getRuntime().availableProcessors());
    Path directory = layout.directory().toAbsolutePath().normalize();
    lines.add("Lab directory   " + directory);
    try {
      Files.createDirectories(directory);
      Path probe = Files.createTempFile(directory, "probe", ".unfinished");
      Files.delete(probe);
      lines.add("Write access    yes");
    } catch (IOException denied) {
      lines.add("Write access    no: " + denied);
      fault = "the lab directory " + directory + " is not writable";
    }
    List<Integer> busy = PortOwner.busyPorts(layout);
    String ports =
        layout.peerPort(1)
            + "-"
            + layout.peerPort(layout.size())
            + ", "
            + layout.clientPort(1)
            + "-"
            + layout.clientPort(layout.size());
    lines.add("Ports           " + ports + (busy.isEmpty() ? " are free" : "; in use: " + busy));
    if (!busy.isEmpty()) {
      fault =
          PortOwner.inUseMessage(busy.getFirst())
              + " Stop that process, or choose other ports with --base-port";
    }
    lines.add(
        "tmux            "
            + (onPath("tmux") ? "yes" : "not on the PATH; 'balsa lab watch' works without it"));
    return new MachineFacts(lines, fault);
  }

  /** Returns whether an executable is on the {@code PATH}. */
  public static boolean onPath(String program) {
    String path = Objects.requireNonNullElse(System.getenv("PATH"), "");
    return Stream.of(path.split(File.pathSeparator))
        .filter(directory -> !directory.isEmpty())
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }
}
