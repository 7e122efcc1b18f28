package dev.balsa.spring.boot;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.exception.LockLostException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.faults.ChildProcess;
import dev.balsa.recipes.Hold;
import dev.balsa.server.ClientPort;
import dev.balsa.testing.Await;
import dev.balsa.testing.CampaignOnly;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

/** Three Spring Boot processes divide partitions through a kill, a pause and a rolling restart. */
@SystemTest
@CampaignOnly
@CampaignPart("recipes")
class PartitionProcessesTest {
  private static final int PARTITIONS = 6;

  /** Numbers the writes of each partition. It never checks whether its holds are still valid. */
  @EnableAutoConfiguration
  static class Worker {
    public static void main(String[] arguments) {
      SpringApplication.run(Worker.class, arguments).getBean(Balsa.class).terminated().join();
    }

    Worker(Balsa balsa) {
      balsa.partitions("work", PARTITIONS).join((partition, hold) -> work(balsa, partition, hold));
    }

    private static void work(Balsa balsa, int partition, Hold hold) throws InterruptedException {
      while (true) {
        write(balsa, partition, hold);
        balsa.sleep(Duration.ofMillis(100));
      }
    }

    private static void write(Balsa balsa, int partition, Hold hold) {
      try {
        long number =
            balsa.transaction(tx -> {
              tx.require(hold);
              return balsa.counter("writes-" + partition).within(tx).addAndGet(1);
            });
        IO.println("wrote %d %d %d".formatted(partition, number, hold.token()));
      } catch (LockLostException | RequestFailedException fencedOrUnknown) {
        // The task is interrupted if its hold is lost.
      }
    }
  }

  private record Write(int process, long partition, long number, long token) {}

  @TempDir Path directory;
  private final Map<Integer, ChildProcess> processes = new HashMap<>();

  /** Guarded by itself. */
  private final List<Write> writes = new ArrayList<>();

  @AfterEach
  void stopProcesses() {
    processes.values().forEach(process -> process.stop(Duration.ZERO));
  }

  @Test
  void asMembers() throws Exception {
    String members =
        Ports.reserve(3).stream().map(port -> "127.0.0.1:" + port).collect(joining(","));
    play(id ->
        List.of(
            "--balsa.members=" + members,
            "--balsa.id=" + id,
            "--balsa.directory=" + directory.resolve("member-" + id)));
  }

  @Test
  void asClients() throws Exception {
    try (BalsaMember member =
            Balsa.builder().members("127.0.0.1:" + Ports.reserve()).directory(directory).start();
        ClientPort port = ClientPort.open(member, new InetSocketAddress("127.0.0.1", 0))) {
      play(_ -> List.of("--balsa.endpoints=127.0.0.1:" + port.address().getPort()));
    }
  }

  private void play(IntFunction<List<String>> options) throws Exception {
    for (int id = 1; id <= 3; id++) {
      start(id, options);
    }
    awaitEqualShares(Set.of(1, 2, 3));

    processes.get(1).kill();
    processes.get(1).awaitExit();
    awaitEqualShares(Set.of(2, 3));
    start(1, options);
    awaitEqualShares(Set.of(1, 2, 3));

    processes.get(2).pause();
    awaitEqualShares(Set.of(1, 3));
    processes.get(2).resume();
    awaitEqualShares(Set.of(1, 2, 3));

    for (int id = 1; id <= 3; id++) {
      processes.get(id).stop(Await.TIMEOUT);
      start(id, options);
      awaitEqualShares(Set.of(1, 2, 3));
    }

    for (List<Write> ofPartition :
        writes().stream().collect(groupingBy(Write::partition)).values()) {
      assertThat(ofPartition).map(Write::number).doesNotHaveDuplicates();
      assertThat(
              ofPartition.stream()
                  .sorted(Comparator.comparingLong(Write::number))
                  .map(Write::token))
          .isSorted();
    }
  }

  /** Waits until every partition has a new write, and the last ones are divided equally. */
  private void awaitEqualShares(Set<Integer> running) {
    int seen = writes().size();
    Await.until(
        running + " have equal shares",
        () -> {
          Map<Long, Integer> writers = new HashMap<>();
          writes().stream()
              .skip(seen)
              .forEach(write -> writers.put(write.partition, write.process));
          return running.stream()
              .allMatch(id ->
                  writers.values().stream().filter(id::equals).count()
                      == PARTITIONS / running.size());
        });
  }

  private List<Write> writes() {
    synchronized (writes) {
      return List.copyOf(writes);
    }
  }

  private void start(int id, IntFunction<List<String>> options) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var builder =
        new ProcessBuilder(java, "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
            .redirectErrorStream(true);
    builder
        .command()
        .addAll(
            List.of(Worker.class.getName(), "--balsa.lease-ttl=3s", "--balsa.startup-timeout=3m"));
    builder.command().addAll(options.apply(id));
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    ChildProcess process = new ChildProcess(builder);
    processes.put(id, process);
    Thread.ofPlatform()
        .daemon()
        .start(() -> process.process().inputReader().lines().forEach(line -> record(id, line)));
  }

  private void record(int id, String line) {
    if (!line.startsWith("wrote ")) {
      System.out.println(id + " " + line);
      return;
    }
    long[] fields =
        List.of(line.split(" ", -1)).subList(1, 4).stream().mapToLong(Long::parseLong).toArray();
    synchronized (writes) {
      writes.add(new Write(id, fields[0], fields[1], fields[2]));
    }
  }
}
