package dev.balsa.node.driver;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.RoleName;
import dev.balsa.core.Settings;
import dev.balsa.log.LogSettings;
import dev.balsa.log.RecordedLevel;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.node.Build;
import dev.balsa.node.FaultyDisk;
import dev.balsa.node.ListMachine;
import dev.balsa.node.MemoryNetwork;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.ScrubLimits;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.TestClock;
import dev.balsa.node.Transport;
import dev.balsa.node.agents.Agent;
import dev.balsa.node.agents.Scheduler;
import dev.balsa.node.sessions.Sessions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A single-threaded cluster. The test steps the agents in a seeded random order and advances the
 * clock.
 */
public final class SteppedCluster implements AutoCloseable {
  static final NodeLimits LIMITS =
      new NodeLimits(
          new NodeLimits.Queues(1 << 20, 1000, 1000, 1 << 20),
          1 << 16,
          new NodeLimits.Timeouts(2000, 20_000, 50, 1000, 2000));
  private static final LogSettings LOG = LogSettings.DEFAULT.withSizes(1 << 16, 1 << 13);
  private static final Settings TIMES =
      new Settings(400, 80, 4096, 8192, 65536, 65536, 65536, 1000);

  /** Scrubs frequently, so that scrubbing overlaps with every test. */
  private static final ScrubLimits SCRUB = new ScrubLimits(1 << 20, 1000);

  public final TestClock clock = new TestClock();
  public final MemoryNetwork network = new MemoryNetwork();
  public final Random random;
  public final Map<Long, Member> members = new TreeMap<>();
  public final Configuration configuration;

  /** The build of each member from its next start; the default is the current one. */
  final Map<Long, Build> builds = new TreeMap<>();

  /** The record of each member's level from its next start; by default there is none. */
  final Map<Long, RecordedLevel> levels = new TreeMap<>();

  /** The stalled members, which are not stepped. */
  final Set<Long> stalled = new HashSet<>();

  private final Path directory;
  private final SnapshotLimits snapshots;
  private final int entriesBetweenHashes;
  private final LongFunction<ListMachine> machines;

  /** A running member. */
  public record Member(
      long id,
      RaftNode node,
      ManualScheduler turned,
      ListMachine machine,
      FaultyDisk disk,
      SegmentedLog log,
      Transport transport) {
    List<Agent> agents() {
      return turned.agents();
    }

    Agent consensus() {
      return turned.agent(Scheduler.Duty.CONSENSUS);
    }

    Agent logWriter() {
      return turned.agent(Scheduler.Duty.LOG);
    }

    Agent applier() {
      return turned.agent(Scheduler.Duty.APPLIER);
    }

    /** Returns the cause of the node's failure, or null. */
    public @Nullable Throwable failure() {
      return turned.failure();
    }

    /** Stops the node, which completes all pending requests. */
    void stop() {
      node.close();
      agents().forEach(Agent::close);
    }

    /** Completes all pending requests, as if one of the node's threads were stuck. */
    public void abandon() {
      node.awaitTermination(0);
    }

    public CompletableFuture<Bytes> propose(String command) {
      return node.propose(Bytes.utf8(command));
    }

    public CompletableFuture<List<String>> read() {
      return node.read(machine::applied);
    }
  }

  public SteppedCluster(Path directory, int size, long seed) {
    this(directory, size, seed, SnapshotLimits.DEFAULT);
  }

  public SteppedCluster(Path directory, int size, long seed, SnapshotLimits snapshots) {
    this(
        directory,
        size,
        seed,
        snapshots,
        NodeSettings.ENTRIES_BETWEEN_HASHES_DEFAULT,
        id -> new ListMachine());
  }

  public SteppedCluster(
      Path directory,
      int size,
      long seed,
      SnapshotLimits snapshots,
      int entriesBetweenHashes,
      LongFunction<ListMachine> machines) {
    this.directory = directory;
    this.snapshots = snapshots;
    this.entriesBetweenHashes = entriesBetweenHashes;
    this.machines = machines;
    this.random = new Random(seed);
    this.configuration = new Configuration(LongStream.rangeClosed(1, size).boxed().toList());
    configuration.voters().forEach(this::start);
  }

  /** Starts one of the initial members. */
  public Member start(long id) {
    return start(id, configuration);
  }

  /** Starts a member that waits to be added. */
  Member join(long id) {
    return start(id, Configuration.NONE);
  }

  private Member start(long id, Configuration began) {
    try {
      Path home = Files.createDirectories(directory.resolve("member-" + id));
      FaultyDisk disk = new FaultyDisk(FileDisk.at(home));
      SegmentedLog log = SegmentedLog.open(disk, LOG);
      log.recordLevelIn(levels.getOrDefault(id, RecordedLevel.NONE));
      Build build = builds.getOrDefault(id, Build.current());
      NodeSettings settings =
          NodeSettings.of(id, began, random.nextLong())
              .withConsensus(TIMES)
              .withLimits(LIMITS)
              .withSnapshots(snapshots)
              .withEntriesBetweenHashes(entriesBetweenHashes)
              .withScrub(SCRUB)
              .withBuild(build);
      ListMachine machine = machines.apply(id);
      Transport transport = network.transport(id, build);
      ManualScheduler turned = new ManualScheduler(clock);
      RaftNode node =
          RaftNode.start(settings, log, transport, new Sessions(machine), List.of(), turned);
      Member member = new Member(id, node, turned, machine, disk, log, transport);
      members.put(id, member);
      return member;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Member member(long id) {
    return Objects.requireNonNull(members.get(id));
  }

  /** Simulates a killed process: clients get no response, and unsynced writes are lost. */
  public void kill(long id) {
    Member member = Objects.requireNonNull(members.remove(id));
    member.transport().close();
    try {
      member.log().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Steps each agent once, in a seeded random order. Returns whether any did work. */
  public boolean turn() {
    List<Agent> agents = new ArrayList<>();
    for (Member member : members.values()) {
      if (!stalled.contains(member.id())) {
        agents.addAll(member.agents());
      }
    }
    Collections.shuffle(agents, random);
    boolean worked = false;
    for (Agent agent : agents) {
      worked |= agent.doWork() > 0;
    }
    return worked;
  }

  /** Steps the agents until all are idle. */
  public void settle() {
    while (turn()) {}
  }

  /** Advances time until the condition holds. */
  public void until(String what, BooleanSupplier condition) {
    for (int step = 0; step < 6000; step++) {
      settle();
      if (condition.getAsBoolean()) {
        return;
      }
      clock.advanceMillis(10);
    }
    throw new AssertionError("timed out after one minute: " + what);
  }

  /** Advances time by the given amount. */
  public void advance(long millis) {
    long end = clock.nanos() + millis * 1_000_000;
    until("time passes", () -> clock.nanos() >= end);
  }

  /** Waits until all members agree on a leader, and returns it. */
  public Member leader() {
    until("all members agree on the leader", () -> agreed() != 0);
    return member(agreed());
  }

  /** Returns any follower. */
  public Member follower() {
    long leader = leader().id();
    return members.values().stream().filter(m -> m.id() != leader).findFirst().orElseThrow();
  }

  long agreed() {
    List<Long> known =
        members.values().stream().map(m -> m.node().status().leader()).distinct().toList();
    if (known.size() != 1) {
      return 0;
    }
    Member leader = members.get(known.get(0));
    return leader != null && leader.node().status().role() == RoleName.LEADER ? leader.id() : 0;
  }

  @Override
  public void close() {
    for (long id : List.copyOf(members.keySet())) {
      member(id).stop();
      kill(id);
    }
  }
}
