package dev.balsa.bench.groups;

import dev.balsa.bench.framework.Benchmark;
import dev.balsa.bench.framework.InProcessCluster;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.bench.framework.MapStateMachine;
import dev.balsa.bench.framework.Measurement;
import dev.balsa.bench.framework.Row;
import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.core.HardState;
import dev.balsa.faults.LocalCluster;
import dev.balsa.node.driver.RaftNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the cost of many idle Raft groups, and their throughput. */
@Command(
    name = "groups",
    description = {
      "Measures the cost of many Raft groups.",
      "Runs three members, first idle and then with durable writes to random groups. A single group"
          + " is the baseline. Threads, heap, CPU (percent of one core) and frames are summed"
          + " over all three members."
    })
public final class GroupsBench extends Benchmark {
  private static final int MEMBERS = 3;

  @Option(
      names = "--groups",
      description = "Number of groups, 1 to 10000 (default: ${DEFAULT-VALUE}).")
  private int groups = 1000;

  @Option(
      names = "--settle",
      description = "Idle time in seconds before the measurement (default: ${DEFAULT-VALUE}).")
  private int settleSeconds = 20;

  @Option(
      names = "--seconds",
      description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
  private int seconds = 10;

  @Option(
      names = "--outstanding",
      description = "Number of concurrent writes (default: ${DEFAULT-VALUE}).")
  private int outstanding = 64;

  @Option(
      names = "--log-threads",
      description = "Number of log writer threads per member, 1 to 64 (default: ${DEFAULT-VALUE}).")
  private int logThreads = 4;

  @Option(
      names = "--processes",
      description = "Run each member as a separate process, and measure only idle groups.")
  private boolean processes;

  @Override
  protected boolean run(Path directory) throws Exception {
    Check.range("--groups", groups, 1, 10_000);
    Check.range("--settle", settleSeconds, 0, 3_600);
    Check.range("--seconds", seconds, 1, 3_600);
    Check.range("--outstanding", outstanding, 1, 100_000);
    Check.range("--log-threads", logThreads, 1, 64);
    List<Row> rows = new ArrayList<>();
    for (int count : new TreeSet<>(List.of(1, groups))) {
      progress("groups: " + count);
      Path data = directory.resolve("groups-" + count);
      rows.add(processes ? measureProcesses(data, count) : measureInProcess(data, count));
      delete(data);
    }
    print(rows);
    return true;
  }

  private Row measureInProcess(Path data, int count) throws Exception {
    long start = System.nanoTime();
    try (var cluster =
        InProcessCluster.start(
            MEMBERS, data, config -> GroupsMember.start(config, count, logThreads))) {
      List<GroupsMember> members = cluster.members();
      for (int group = 0; group < count; group++) {
        for (GroupsMember member : members) {
          member.addGroup();
        }
      }
      cluster.await("every group has a leader", members.getFirst()::hasLeaders);
      long startupNanos = System.nanoTime() - start;
      Thread.sleep(Duration.ofSeconds(settleSeconds));
      Row row = row(count, startupNanos, Idle.measure(seconds, members));
      addWrites(row, members, count);
      cluster.await(
          "every member has applied all committed entries",
          () -> IntStream.range(0, count).allMatch(group -> hasCaughtUp(members, group)));
      return row;
    }
  }

  private void addWrites(Row row, List<GroupsMember> members, int count)
      throws IOException, InterruptedException {
    AtomicLong next = new AtomicLong();
    LoadGenerator load =
        LoadGenerator.closedLoop(
            outstanding,
            _ -> {
              long number = next.getAndIncrement();
              Bytes command = Bytes.wrap(MapStateMachine.command(number % 16, number, 32));
              return leader(members, ThreadLocalRandom.current().nextInt(count)).propose(command);
            });
    try (load) {
      Thread.sleep(ofSeconds(seconds / 2.0));
      Measurement measured = load.measure(Duration.ofSeconds(seconds));
      row.add("writesPerSecond", "writes/s", measured.perSecond(), 0)
          .add("p50Micros", "p50 µs", measured.micros(50), 0)
          .add("p99Micros", "p99 µs", measured.micros(99), 0);
    }
    load.failures().ifPresent(this::progress);
  }

  /** During an election this returns the first member, which forwards the write afterward. */
  private static RaftNode leader(List<GroupsMember> members, int group) {
    long leader = members.getFirst().nodes().get(group).status().leader();
    return members.get(leader == HardState.NONE ? 0 : (int) leader - 1).nodes().get(group);
  }

  private static boolean hasCaughtUp(List<GroupsMember> members, int group) {
    long committed = members.getFirst().nodes().get(group).status().commitIndex();
    return members.stream()
        .allMatch(member -> member.nodes().get(group).status().appliedIndex() == committed);
  }

  private Row measureProcesses(Path data, int count) throws IOException, InterruptedException {
    long start = System.nanoTime();
    try (LocalCluster cluster =
        LocalCluster.create(MEMBERS, GroupsMemberProcess.command(count, logThreads), data)) {
      cluster.startAll();
      readLines(cluster);
      long startupNanos = System.nanoTime() - start;
      Thread.sleep(Duration.ofSeconds(settleSeconds));
      for (long id : cluster.ids()) {
        cluster.process(id).process().outputWriter().append(seconds + "\n").flush();
      }
      return row(
          count,
          startupNanos,
          readLines(cluster).stream().map(Idle::parse).reduce(Idle.ZERO, Idle::plus));
    }
  }

  /** Reads one line from each member. */
  private static List<String> readLines(LocalCluster cluster) throws IOException {
    List<String> lines = new ArrayList<>();
    for (long id : cluster.ids()) {
      String line = cluster.lastProcess(id).orElseThrow().process().inputReader().readLine();
      if (line == null) {
        throw new IOException("member " + id + " exited" + cluster.member(id).logTail());
      }
      lines.add(line);
    }
    return lines;
  }

  private static Row row(int count, long startupNanos, Idle idle) {
    return new Row()
        .add("groups", "groups", count)
        .add("startSeconds", "start s", startupNanos / 1e9, 1)
        .add("threads", "threads", idle.threads())
        .add("heapMiB", "heap MiB", idle.heapMiB(), 1)
        .add("idleCpuPercent", "idle CPU %", idle.cpuPercent(), 2)
        .add("idleFramesPerSecond", "idle frames/s", idle.framesPerSecond(), 0);
  }
}
