package dev.balsa.node.driver;

import static java.util.stream.Collectors.toMap;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.RoleName;
import dev.balsa.core.Settings;
import dev.balsa.log.Disk;
import dev.balsa.log.LogSettings;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.node.ListMachine;
import dev.balsa.node.MemoryNetwork;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.NodeStatus;
import dev.balsa.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/** A cluster with real threads, real files and an in-memory network. */
final class ThreadCluster implements AutoCloseable {
  private static final LogSettings LOG = LogSettings.DEFAULT.withSizes(1 << 20, 1 << 18);

  final MemoryNetwork network = new MemoryNetwork();
  final Map<Long, Member> members = new ConcurrentHashMap<>();

  private final Path directory;
  private final Configuration configuration;
  private final Settings times;
  private final NodeLimits limits;
  private final AtomicLong seed = new AtomicLong(1);

  /** A running member. */
  public record Member(long id, RaftNode node, ListMachine machine) {
    String write(String command) throws Exception {
      return Await.result(node.propose(Bytes.utf8(command))).utf8();
    }

    public List<String> read() throws Exception {
      return Await.result(node.read(machine::applied));
    }
  }

  ThreadCluster(Path directory, int size, Settings times, NodeLimits limits) {
    this.directory = directory;
    this.configuration = new Configuration(LongStream.rangeClosed(1, size).boxed().toList());
    this.times = times;
    this.limits = limits;
  }

  /** Starts a cluster whose leader changes only by a transfer. */
  static ThreadCluster of(Path directory, int size) {
    return of(directory, size, RealTimers.STABLE_LEADER, RealTimers.LIMITS);
  }

  /** Starts a cluster and waits for its first leader. */
  static ThreadCluster of(Path directory, int size, Settings times, NodeLimits limits) {
    ThreadCluster cluster = new ThreadCluster(directory, size, times, limits);
    cluster.startAll();
    if (size > 1) {
      cluster.elect(size);
    }
    return cluster;
  }

  /** Starts a cluster that replaces a failed leader within seconds. */
  static ThreadCluster withFailover(Path directory, int size) {
    return of(directory, size, RealTimers.FAILOVER, RealTimers.LIMITS);
  }

  void startAll() {
    configuration.voters().forEach(id -> start(id));
  }

  /** Makes a member the first leader. */
  void elect(long id) {
    RealTimers.elect(member(id).node(), members.values().stream().map(Member::node).toList());
  }

  Member start(long id) {
    return start(id, new ListMachine(), UnaryOperator.identity());
  }

  Member start(long id, ListMachine machine, UnaryOperator<Disk> disk) {
    try {
      Path home = Files.createDirectories(directory.resolve("member-" + id));
      SegmentedLog log = SegmentedLog.open(disk.apply(FileDisk.at(home)), LOG);

      NodeSettings settings =
          NodeSettings.of(id, configuration, seed.getAndIncrement())
              .withConsensus(times)
              .withLimits(limits);
      RaftNode node = RaftNode.start(settings, log, network.transport(id), machine);
      Member member = new Member(id, node, machine);
      members.put(id, member);
      return member;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Member member(long id) {
    return Objects.requireNonNull(members.get(id));
  }

  /** Waits until all members agree on a leader, and returns it. */
  Member leader() {
    AtomicLong leader = new AtomicLong();
    Await.until(
        "all members agree on the leader", () -> leader.updateAndGet(previous -> agreed()) != 0);
    return member(leader.get());
  }

  /** Returns any follower. */
  Member follower() {
    long leader = leader().id();
    return members.values().stream().filter(m -> m.id() != leader).findFirst().orElseThrow();
  }

  private long agreed() {
    Map<Long, NodeStatus> all =
        members.values().stream()
            .filter(m -> m.node().status().phase() == NodeStatus.Phase.RUNNING)
            .collect(toMap(Member::id, m -> m.node().status()));
    List<Long> known = all.values().stream().map(NodeStatus::leader).distinct().toList();
    if (known.size() != 1) {
      return 0;
    }
    NodeStatus leader = all.get(known.get(0));
    return leader != null && leader.role() == RoleName.LEADER ? leader.member() : 0;
  }

  /** Stops a member and keeps its files. */
  void stop(long id) {
    Member member = members.remove(id);
    if (member != null) {
      member.node().close();
    }
  }

  @Override
  public void close() {
    // Otherwise a leader might wait for a transfer to a member that was just closed.
    members.values().forEach(member -> member.node().shutdown());
    members.keySet().forEach(this::stop);
  }
}
