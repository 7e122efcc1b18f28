package dev.balsa.bench.etcd;

import dev.balsa.bench.Folders;
import dev.balsa.bench.LibraryCluster;
import dev.balsa.bench.PeakMemory;
import dev.balsa.bench.memory.LoadClient;
import dev.balsa.etcd.rpc.StatusResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A new cluster on loopback of a program that takes etcd's flags. Closing kills it and deletes its
 * data.
 */
final class ServerProcesses implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  private final ProcessBuilder program;
  private final List<String> command;
  private final Path folder;
  private final List<InetSocketAddress> addresses;
  private final Process[] members;
  private final List<LoadClient> clients = new ArrayList<>();

  ServerProcesses(ProcessBuilder program, int size, Path parent) throws IOException {
    this.program = program;
    this.command = List.copyOf(program.command());
    this.folder = Files.createTempDirectory(parent, "bench-etcd");
    this.addresses = LibraryCluster.freeAddresses(2 * size);
    this.members = new Process[size];
    for (int i = 0; i < size; i++) {
      start(i);
    }
  }

  int size() {
    return members.length;
  }

  private String url(int address) {
    return "http://127.0.0.1:" + addresses.get(address).getPort();
  }

  void start(int member) throws IOException {
    String cluster =
        IntStream.range(0, size())
            .mapToObj(i -> "m" + i + "=" + url(size() + i))
            .collect(Collectors.joining(","));
    Stream<String> flags =
        Stream.of(
            "--name=m" + member,
            "--data-dir=" + folder.resolve("m" + member),
            "--listen-client-urls=" + url(member),
            "--advertise-client-urls=" + url(member),
            "--listen-peer-urls=" + url(size() + member),
            "--initial-advertise-peer-urls=" + url(size() + member),
            "--initial-cluster=" + cluster,
            "--quota-backend-bytes=-1",
            "--log-level=error");
    members[member] =
        program
            .command(Stream.concat(command.stream(), flags).toList())
            .redirectErrorStream(true)
            .redirectOutput(log(member).toFile())
            .start();
  }

  private Path log(int member) {
    return folder.resolve(member + ".log");
  }

  void kill(int member) {
    members[member].destroyForcibly().onExit().join();
  }

  /** A new connection, open until {@link #disconnect}. */
  LoadClient connect(int member) {
    clients.add(new LoadClient(addresses.get(member)));
    return clients.getLast();
  }

  void disconnect() {
    clients.forEach(LoadClient::close);
    clients.clear();
  }

  /** Waits until every member answers a linearizable read, and returns the leader. */
  int awaitLeader() throws IOException, InterruptedException {
    long start = System.nanoTime();
    int leader = -1;
    for (int i = 0; i < size() || leader < 0; i++) {
      StatusResponse status = awaitRead(i % size(), start);
      if (status.getLeader() == status.getHeader().getMemberId()) {
        leader = i % size();
      }
    }
    return leader;
  }

  private StatusResponse awaitRead(int member, long startNanos)
      throws IOException, InterruptedException {
    while (members[member].isAlive() && System.nanoTime() - startNanos < START_TIMEOUT.toNanos()) {
      try (LoadClient client = new LoadClient(addresses.get(member))) {
        client.count("absent");
        return client.status();
      } catch (CompletionException notYet) {
        Thread.sleep(20);
      }
    }
    throw new IOException(
        "a member of " + command + " does not serve; it wrote:\n" + Files.readString(log(member)));
  }

  long cpuNanos() {
    return Stream.of(members)
        .mapToLong(member -> member.info().totalCpuDuration().orElseThrow().toNanos())
        .sum();
  }

  double peakMebibytes(int member) throws IOException {
    return PeakMemory.mebibytes(members[member].pid())
        .orElseThrow(() -> new IOException("this benchmark reads /proc, so it needs Linux"));
  }

  @Override
  public void close() throws IOException {
    disconnect();
    IntStream.range(0, size()).forEach(this::kill);
    Folders.delete(folder);
  }
}
