package dev.balsa.cli;

import dev.balsa.cli.member.InProcessMember;
import dev.balsa.cli.member.MemberArguments;
import dev.balsa.server.process.MemberProcess;
import dev.balsa.testing.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/** A cluster of one, with its client port, in this process. */
public final class Fixture implements AutoCloseable {
  public final Path directory;
  public final List<Integer> ports;
  private final MemberProcess process;

  private Fixture(Path directory, List<Integer> ports, MemberProcess process) {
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

  /** What the command line makes of options. */
  public static MemberArguments arguments(List<String> options) {
    MemberArguments arguments = new MemberArguments();
    new CommandLine(arguments).parseArgs(options.toArray(String[]::new));
    return arguments;
  }

  public static List<String> options(Path directory, List<Integer> ports) {
    return List.of(
        "--id",
        "1",
        "--members",
        "1=127.0.0.1:" + ports.get(0),
        "--client",
        "127.0.0.1:" + ports.get(1),
        "--data-dir",
        directory.toString());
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
