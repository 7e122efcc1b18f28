package dev.balsa.bench.library;

import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.ChartOption;
import dev.balsa.core.Check;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares Balsa with the Raft libraries in bench/peers, which {@code bin/bench} builds first. */
@Command(
    name = "peers",
    sortOptions = false,
    description = {
      "Compares Balsa with other Raft libraries for Java, in warm JVMs.",
      "Each library runs three members in one JVM, syncs every write and takes snapshots. The JVMs"
          + " take turns of one second, and are suspended in between. A turn does not count if the"
          + " JIT compilers use more than "
          + Turn.COMPILER_PERCENT_MAX
          + "%% of its CPU time. Each JVM has a heap of 2 GiB. Takes less than four minutes. Use an"
          + " otherwise idle machine."
    })
public final class PeersBench extends Benchmark {
  private static final Path OUTPUT = PeerLibrary.MODULES.resolve("target");

  /** Runs the code for small batches often, and leaves CPU time for the compilers. */
  private static final int WARM_UP_OUTSTANDING = 4;

  @Option(
      names = "--outstanding",
      split = ",",
      defaultValue = "1,64,1024",
      description = "Numbers of concurrent writes to measure (default: ${DEFAULT-VALUE}).")
  private List<Integer> outstanding = List.of();

  @Option(
      names = "--warm-up",
      description = "Warm-up time of each JVM in seconds, 0 to 600 (default: ${DEFAULT-VALUE}).")
  private int warmUpSeconds = 15;

  @Option(
      names = "--rounds",
      description = "Number of turns per library and level, 1 to 100 (default: ${DEFAULT-VALUE}).")
  private int rounds = 8;

  @Option(names = "--tls", description = "Also measure Balsa with TLS between members.")
  private boolean tls;

  @Mixin private final ChartOption chart = new ChartOption();

  /** Defaults to a directory in the checkout, because the temporary one may be in memory. */
  public PeersBench() {
    super(OUTPUT);
  }

  @Override
  protected boolean run(Path directory) throws IOException, InterruptedException {
    outstanding.forEach(each -> Check.range("--outstanding", each, 1, 100_000));
    Check.range("--warm-up", warmUpSeconds, 0, 600);
    Check.range("--rounds", rounds, 1, 100);
    // The levels ascend, so that work left over from a heavy load does not fall into a light one.
    List<Integer> levels = outstanding.stream().distinct().sorted().toList();
    Files.createDirectories(OUTPUT);
    List<ContestantProcess> jvms = new ArrayList<>();
    try {
      progress("starting the JVMs, and waiting for the first elections");
      for (PeerLibrary library : PeerLibrary.values()) {
        if (tls || library != PeerLibrary.BALSA_WITH_TLS) {
          String name = library.name().toLowerCase(Locale.ROOT);
          jvms.add(
              new ContestantProcess(
                  library, directory.resolve(name), OUTPUT.resolve(name + ".log")));
        }
      }
      return report(measure(jvms, levels));
    } finally {
      jvms.forEach(ContestantProcess::close);
    }
  }

  private PeersTable measure(List<ContestantProcess> jvms, List<Integer> levels)
      throws IOException, InterruptedException {
    for (ContestantProcess jvm : jvms) {
      jvm.awaitReady();
    }
    for (ContestantProcess jvm : jvms) {
      jvm.suspend();
    }
    int second = 0;
    for (int level : warmUp(warmUpSeconds, levels)) {
      progress("warming up: second %d of %d".formatted(++second, warmUpSeconds));
      for (ContestantProcess jvm : jvms) {
        jvm.takeTurn(level);
      }
    }
    PeersTable table = new PeersTable();
    for (int level : levels) {
      for (int round = 1; round <= rounds; round++) {
        progress("%d outstanding: round %d of %d".formatted(level, round, rounds));
        for (ContestantProcess jvm : jvms) {
          Turn turn = jvm.takeTurn(level);
          table.add(jvm.library(), level, turn);
          progress(
              "  %s: p99 %.0f µs, %.1f snapshots"
                  .formatted(
                      jvm.library().title(), Turn.micros(List.of(turn), 99), turn.snapshots()));
        }
      }
    }
    progress("verifying that every member has every acknowledged write");
    for (ContestantProcess jvm : jvms) {
      jvm.finish();
    }
    for (ContestantProcess jvm : jvms) {
      jvm.awaitVerified();
    }
    return table;
  }

  /**
   * Returns the outstanding writes for each second of the warm-up. The middle part runs the given
   * levels, highest first, so that the recompilation that they cause ends before the measurement.
   */
  static List<Integer> warmUp(int seconds, List<Integer> levels) {
    List<Integer> turns = new ArrayList<>(Collections.nCopies(seconds, WARM_UP_OUTSTANDING));
    int each = Math.max(1, seconds * 2 / 5 / levels.size());
    levels.forEach(level -> turns.addAll(seconds / 3, Collections.nCopies(each, level)));
    return turns.subList(0, seconds);
  }

  private boolean report(PeersTable table) throws IOException {
    String conditions =
        String.format(
            Locale.ROOT,
            "Warm JVMs on %d cores. Three members on loopback sync every write of %d bytes. Unless"
                + " noted, each library takes a snapshot after every %d MiB of writes. Turns in"
                + " which the JIT compilers used more than %d%% of the CPU time do not count.",
            Runtime.getRuntime().availableProcessors(),
            Contestant.BYTES,
            Contestant.SNAPSHOT_EVERY_BYTES >> 20,
            Turn.COMPILER_PERCENT_MAX);
    if (!json()) {
      print(conditions + "\n");
    }
    print(table.results());
    if (!json()) {
      print("\nRatios to the better of JGroups-raft and SOFAJRaft in each column:\n");
    }
    print(table.ratios());
    chart.write(table.chart(conditions));
    List<String> cold = table.withoutWarmTurn();
    cold.forEach(each -> progress("No turn counted for " + each + ". Increase --warm-up."));
    return cold.isEmpty();
  }
}
