package dev.balsa.bench;

import dev.balsa.core.Check;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Compares Balsa with other Raft libraries; {@code bin/bench peers} builds them and starts this.
 */
@Command(
    name = "peers",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Compares Balsa with other Raft libraries for Java, three members each.",
      "In each round each library runs in a JVM of its own, one after the other, and syncs each"
          + " write. The table has the medians of all rounds, and of the ratios within a round."
          + " Nothing else should run on the machine. docs/performance.md says how to read it."
    })
public final class PeersBench implements Callable<Integer> {
  private static final Path CHECKOUT = Path.of(System.getProperty("balsa.checkout", "."));
  private static final Path OUTPUT = CHECKOUT.resolve("bench/peers/target");

  /** The same for all libraries. */
  private static final List<String> JVM =
      List.of(
          Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "-Xms2g",
          "-Xmx2g",
          "-XX:+UseParallelGC",
          "--enable-native-access=ALL-UNNAMED");

  @Spec private CommandSpec spec;

  @Option(
      names = "--outstanding",
      split = ",",
      defaultValue = "1,64,1024",
      description = "Writes kept outstanding (default: ${DEFAULT-VALUE}).")
  private List<Integer> outstanding = List.of();

  @Option(
      names = "--seconds",
      defaultValue = "5",
      description = "Measured seconds for each of them (default: ${DEFAULT-VALUE}).")
  private double seconds;

  @Option(
      names = "--warm-up",
      defaultValue = "5",
      description = "Seconds before each that do not count (default: ${DEFAULT-VALUE}).")
  private double warmUpSeconds;

  @Option(
      names = "--rounds",
      defaultValue = "3",
      description = "How often each library runs, 1 to 100 (default: ${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--dir",
      description =
          "Folder on the disk that counts; the data in it are deleted afterwards"
              + " (default: ${DEFAULT-VALUE}).")
  private Path folder = OUTPUT;

  @Option(names = "--json", description = "One JSON object for each row instead of the tables.")
  private boolean json;

  /** The libraries in the order of the table. */
  private enum Library {
    BALSA("Balsa", "bench", "dev.balsa.bench.LibraryBench"),
    BALSA_WITH_TLS("Balsa with TLS", "bench", "dev.balsa.bench.LibraryBench"),
    JGROUPS("JGroups-raft", "bench/peers/jgroups", "dev.balsa.bench.jgroups.JgroupsBench"),
    JRAFT("SOFAJRaft", "bench/peers/jraft", "dev.balsa.bench.jraft.JraftBench");

    private final String title;
    private final Path target;
    private final String main;

    /** From the Maven module whose class path it runs on, and its subclass of ClusterBench. */
    Library(String title, String module, String main) {
      this.title = title;
      this.target = CHECKOUT.resolve(module).resolve("target");
      this.main = main;
    }

    String classPath() throws IOException {
      return target.resolve("classes")
          + File.pathSeparator
          + Files.readString(target.resolve("class-path")).strip();
    }

    Path log(int round) {
      return OUTPUT.resolve(name().toLowerCase(Locale.ROOT) + "-" + round + ".log");
    }
  }

  @Override
  public Integer call() throws Exception {
    Check.range("--rounds", rounds, 1, 100);
    for (int each : outstanding) {
      Check.range("--outstanding", each, 1, 100_000);
    }
    Files.createDirectories(OUTPUT);
    PrintWriter err = spec.commandLine().getErr();
    PeersTable table = new PeersTable();
    boolean complete = true;
    List<Library> libraries = List.of(Library.values());
    for (int round = 1; round <= rounds; round++) {
      // Every second round backwards, so that no library always follows the same one.
      for (Library library : round % 2 == 1 ? libraries : libraries.reversed()) {
        err.printf("round %d of %d: %s%n", round, rounds, library.title);
        err.flush();
        List<Figures> figures = measure(library, round);
        table.add(library.title, figures);
        if (figures.isEmpty()) {
          complete = false;
          err.printf(
              "%s failed, and is left out of this round. %s says why; on a busy machine a leader"
                  + " may have been replaced. End what else runs and try again.%n",
              library.title, library.log(round));
        }
      }
    }
    print(spec.commandLine().getOut(), table);
    return complete ? 0 : 1;
  }

  /** Empty if the library failed. */
  private List<Figures> measure(Library library, int round)
      throws IOException, InterruptedException {
    Path data = folder.resolve("balsa-bench-peers");
    List<String> command = new ArrayList<>(JVM);
    command.addAll(List.of("-cp", library.classPath(), library.main));
    if (library == Library.BALSA_WITH_TLS) {
      command.add("--tls");
    }
    command.addAll(
        List.of(
            "--json",
            "--outstanding="
                + outstanding.stream().map(String::valueOf).collect(Collectors.joining(",")),
            "--seconds=" + seconds,
            "--warm-up=" + warmUpSeconds,
            "--dir=" + data));
    Path output = OUTPUT.resolve("figures.json");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(output.toFile())
            .redirectError(library.log(round).toFile())
            .start();
    long limit = Math.round(outstanding.size() * (seconds + warmUpSeconds + 10)) + 120;
    boolean ended = process.waitFor(limit, TimeUnit.SECONDS);
    if (!ended) {
      process.destroyForcibly().waitFor();
    }
    Folders.delete(data);
    if (!ended || process.exitValue() != 0) {
      return List.of();
    }
    // The libraries write there, too.
    return Files.readAllLines(output).stream()
        .filter(line -> line.startsWith("{"))
        .map(line -> Figures.parse(line).with(Figures.ROUND, round))
        .toList();
  }

  private void print(PrintWriter out, PeersTable table) {
    List<PeersTable.Row> ratios = new ArrayList<>();
    ratios.addAll(table.ratios(Library.BALSA.title, Library.JGROUPS.title));
    ratios.addAll(table.ratios(Library.BALSA.title, Library.JRAFT.title));
    ratios.addAll(table.ratios(Library.BALSA_WITH_TLS.title, Library.BALSA.title));
    if (json) {
      for (List<PeersTable.Row> rows : List.of(table.medians(), ratios)) {
        rows.forEach(
            row -> out.printf("{\"name\": \"%s\", %s}%n", row.name(), row.medians().json()));
      }
    } else {
      PeersTable.print(out, table.medians(), false);
      out.println();
      PeersTable.print(out, ratios, true);
    }
    out.flush();
  }
}
