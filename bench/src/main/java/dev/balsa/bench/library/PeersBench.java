package dev.balsa.bench.library;

import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.Row;
import dev.balsa.core.Check;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares Balsa with the Raft libraries in bench/peers, which {@code bin/bench} builds first. */
@Command(
    name = "peers",
    sortOptions = false,
    description = {
      "Compares Balsa with other Raft libraries for Java.",
      "In each round, each library runs three members in a separate JVM and syncs every write. The"
          + " tables show the median results and the median per-round ratios. Use an "
          + "otherwise idle machine."
    })
public final class PeersBench extends Benchmark {
  private static final Path PEERS = CHECKOUT.resolve("bench/peers");
  private static final Path OUTPUT = PEERS.resolve("target");

  private static final List<String> JVM =
      List.of(
          Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "-Xms2g",
          "-Xmx2g",
          "-XX:+UseParallelGC",
          "--enable-native-access=ALL-UNNAMED",
          "-cp");

  @Option(
      names = "--outstanding",
      split = ",",
      defaultValue = "1,64,1024",
      description =
          "Concurrency levels (outstanding writes) to measure (default: ${DEFAULT-VALUE}).")
  private List<Integer> outstanding = List.of();

  @Option(
      names = "--seconds",
      description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
  private double seconds = 5;

  @Option(
      names = "--warm-up",
      description = "Warm-up time in seconds before each measurement (default: ${DEFAULT-VALUE}).")
  private double warmUpSeconds = 5;

  @Option(
      names = "--rounds",
      description = "Number of rounds, 1 to 100 (default: ${DEFAULT-VALUE}).")
  private int rounds = 3;

  private enum Library {
    BALSA("Balsa"),
    BALSA_WITH_TLS("Balsa with TLS"),
    JGROUPS("JGroups-raft"),
    JRAFT("SOFAJRaft");

    private final String title;

    Library(String title) {
      this.title = title;
    }

    /** Returns the class path, the main class and its first arguments. */
    List<String> program() throws IOException {
      String own = System.getProperty("java.class.path");
      return switch (this) {
        case BALSA -> List.of(own, "dev.balsa.bench.Main", "library");
        case BALSA_WITH_TLS -> List.of(own, "dev.balsa.bench.Main", "library", "--tls");
        case JGROUPS -> List.of(classPath("jgroups"), "dev.balsa.bench.jgroups.JgroupsBench");
        case JRAFT -> List.of(classPath("jraft"), "dev.balsa.bench.jraft.JraftBench");
      };
    }

    private static String classPath(String module) throws IOException {
      Path target = PEERS.resolve(module).resolve("target");
      return target.resolve("classes")
          + File.pathSeparator
          + Files.readString(target.resolve("class-path")).strip();
    }

    Path log(int round) {
      return OUTPUT.resolve(name().toLowerCase(Locale.ROOT) + "-" + round + ".log");
    }
  }

  /** Defaults to a directory in the checkout, because the temporary one may be in memory. */
  public PeersBench() {
    super(OUTPUT);
  }

  @Override
  protected boolean run(Path directory) throws IOException, InterruptedException {
    Check.range("--rounds", rounds, 1, 100);
    outstanding.forEach(each -> Check.range("--outstanding", each, 1, 100_000));
    Files.createDirectories(OUTPUT);
    PeersTable table = new PeersTable();
    boolean complete = true;
    List<Library> libraries = List.of(Library.values());
    for (int round = 1; round <= rounds; round++) {
      // Alternating the order keeps a library from always following the same other one.
      for (Library library : round % 2 == 1 ? libraries : libraries.reversed()) {
        progress("round %d of %d: %s".formatted(round, rounds, library.title));
        List<String> rows = measure(library, round, directory);
        for (String row : rows) {
          table.add(library.title, round, row);
        }
        if (rows.isEmpty()) {
          complete = false;
          progress(
              "%s failed and is omitted from this round; see %s. A busy machine can cause a leader change."
                  .formatted(library.title, library.log(round)));
        }
      }
    }
    print(libraries.stream().flatMap(each -> table.medians(each.title).stream()).toList());
    if (!json()) {
      print("");
    }
    List<Row> ratios = new ArrayList<>();
    ratios.addAll(table.ratios(Library.BALSA.title, Library.JGROUPS.title));
    ratios.addAll(table.ratios(Library.BALSA.title, Library.JRAFT.title));
    ratios.addAll(table.ratios(Library.BALSA_WITH_TLS.title, Library.BALSA.title));
    print(ratios);
    return complete;
  }

  /** Returns the library's JSON rows, or none if it failed. */
  private List<String> measure(Library library, int round, Path directory)
      throws IOException, InterruptedException {
    Path data = directory.resolve("data");
    List<String> command = new ArrayList<>(JVM);
    command.addAll(library.program());
    outstanding.forEach(each -> command.add("--outstanding=" + each));
    command.addAll(
        List.of(
            "--json",
            "--debug",
            "--seconds=" + seconds,
            "--warm-up=" + warmUpSeconds,
            "--dir=" + data));
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(output.toFile())
            .redirectError(library.log(round).toFile())
            .start();
    if (!process.waitFor(ofSeconds(outstanding.size() * (seconds + warmUpSeconds + 10) + 180))) {
      process.destroyForcibly().waitFor();
    }
    delete(data);
    // The other libraries also write to standard output.
    return process.exitValue() != 0
        ? List.of()
        : Files.readAllLines(output).stream().filter(line -> line.startsWith("{")).toList();
  }
}
