package dev.balsa.bench.framework;

import dev.balsa.faults.PortBlock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Members of any kind that run in this process, each with its own loopback port and data directory.
 * Not thread-safe.
 */
public final class InProcessCluster<M extends AutoCloseable> implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Starts one member, without waiting for the others. */
  @FunctionalInterface
  public interface Starter<M> {
    /** Returns the running member. */
    M start(MemberConfig config) throws Exception;
  }

  private final PortBlock ports;
  private final List<MemberConfig> configs = new ArrayList<>();
  private final List<M> members = new ArrayList<>();

  private InProcessCluster() throws IOException {
    ports = PortBlock.claim();
  }

  /** Starts the members, without waiting for a leader. */
  public static <M extends AutoCloseable> InProcessCluster<M> start(
      int size, Path directory, Starter<M> starter) throws Exception {
    InProcessCluster<M> cluster = new InProcessCluster<>();
    try {
      InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
      List<InetSocketAddress> addresses = new ArrayList<>();
      for (int i = 0; i < size; i++) {
        addresses.add(new InetSocketAddress(loopback, cluster.ports.next()));
      }
      for (long id = 1; id <= size; id++) {
        MemberConfig config = new MemberConfig(id, addresses, directory.resolve("m" + id));
        cluster.configs.add(config);
        cluster.members.add(starter.start(config));
      }
      return cluster;
    } catch (Exception e) {
      cluster.close();
      throw e;
    }
  }

  /** Returns the members, ordered by ID. */
  public List<M> members() {
    return Collections.unmodifiableList(members);
  }

  /** Starts a successor to a member that the caller has closed, with the same port and data. */
  public M restart(M closed, Starter<M> starter) throws Exception {
    int index = members.indexOf(closed);
    members.set(index, starter.start(configs.get(index)));
    return members.get(index);
  }

  /** Waits until a member is the leader, and returns it. */
  public M awaitLeader(Predicate<M> isLeader) throws IOException, InterruptedException {
    List<M> found = new ArrayList<>();
    await("a leader is elected", () -> found.addAll(members.stream().filter(isLeader).toList()));
    return found.getFirst();
  }

  /**
   * Polls a condition until it is true.
   *
   * @param description the condition in words, for the error message
   * @throws IOException if it is still false after two minutes
   */
  public void await(String description, BooleanSupplier condition)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new IOException("timed out waiting until " + description);
      }
      Thread.sleep(5);
    }
  }

  /** Stops the members in parallel, so that the last ones do not start elections. */
  private void stopAll() throws IOException {
    List<Future<M>> stops = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (M member : members) {
        stops.add(
            threads.submit(() -> {
              member.close();
              return member;
            }));
      }
    }
    members.clear();
    for (Future<M> stop : stops) {
      if (stop.state() == Future.State.FAILED) {
        throw new IOException("cannot stop a member: " + stop.exceptionNow(), stop.exceptionNow());
      }
    }
  }

  @Override
  public void close() throws IOException {
    try (ports) {
      stopAll();
    }
  }
}
