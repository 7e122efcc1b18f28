package dev.balsa.cli;

import dev.balsa.cli.server.InProcessMember;
import dev.balsa.server.Server;
import dev.balsa.testing.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** An in-process single-member cluster with a client port. */
public final class Fixture implements AutoCloseable {
  public final Path directory;
  public final List<Integer> ports;
  private final Server process;

  private Fixture(Path directory, List<Integer> ports, Server process) {
    this.directory = directory;
    this.ports = ports;
    this.process = process;
  }

  public static Fixture start(Path directory, String... more) {
    List<Integer> ports = Ports.reserve(2);
    List<String> options = new ArrayList<>(options(directory, ports));
    options.addAll(List.of(more));
    return new Fixture(directory, ports, InProcessMember.start(options));
  }

  public static List<String> options(Path directory, List<Integer> ports) {
    return InProcessMember.flags(1, ports.subList(0, 1), ports.get(1), directory);
  }

  String endpoint() {
    return "127.0.0.1:" + ports.get(1);
  }

  /** Runs {@code balsa COMMAND --endpoints … rest}. */
  public Run run(String command, String... rest) {
    List<String> line = new ArrayList<>(List.of(command, "--endpoints", endpoint()));
    line.addAll(List.of(rest));
    return Run.client(line.toArray(String[]::new));
  }

  @Override
  public void close() {
    process.close();
  }
}
