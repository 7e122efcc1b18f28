package dev.balsa.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.AuthRequest;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.log.Disk;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.sessions.SessionCommand;
import dev.balsa.node.sessions.SessionLimits;
import dev.balsa.node.sessions.SessionResult;
import dev.balsa.simulator.machine.Incarnation;
import dev.balsa.simulator.machine.SimMachine;
import dev.balsa.simulator.machine.World;
import dev.balsa.simulator.plan.CalmPlan;
import dev.balsa.simulator.plan.LeadershipPlan;
import dev.balsa.simulator.plan.Plan;
import dev.balsa.simulator.plan.TablePlan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The files of a simulated member after a history that a seed determines, and the state after each
 * committed entry. The history has restarts, elections, overwritten entries, rejected writes,
 * snapshot transfers, recycled segments, spills and compactions.
 */
final class AgedDirectory implements World.Observer {
  static final int KEYS = 120;

  /** The length of the unique text with which each value begins and ends. */
  static final int TAG_BYTES = 8;

  static final int VALUE_BYTES_MAX = 1200;

  private static final long MILLI = 1_000_000;

  final Map<String, byte[]> files = new TreeMap<>();
  final int blockBytes;

  private final NavigableMap<Long, StoreView> states = new TreeMap<>();
  private final Map<Bytes, Bytes> keysByValue = new TreeMap<>();
  private final SplittableRandom random;
  private final World world;
  private int values;
  private long session;
  private long number = 1;

  /**
   * Runs a history.
   *
   * @param isInstalling whether the files have a received snapshot, but the log from before it
   */
  AgedDirectory(long seed, boolean isInstalling) throws IOException {
    random = new SplittableRandom(seed);
    Plan plan =
        CalmPlan.of(
            seed,
            random.nextBoolean() && !isInstalling ? 1 : 3,
            CalmPlan.CALM,
            8192 << random.nextInt(4),
            SnapshotLimits.DEFAULT.withLog(8192 << random.nextInt(4), random.nextInt(3) * 4096L),
            LeadershipPlan.PLAIN);
    world =
        new World(plan.withDisk(new Plan.Disk(MILLI / 2, 0, 0, random.nextInt(3) > 0)), null, this);
    world.machines().forEach(SimMachine::start);
    states.put(0L, leader().store().view());
    propose(leader(), encode(new AuthRequest.RoleAdd("reader")));
    await(() -> states.size() > 1);
    for (int steps = random.nextInt(20, isInstalling ? 100 : 500); steps > 0; steps--) {
      step();
    }
    await(this::hasConverged);
    // Leaves time for a segment's end mark, but not always for the snapshot after a compaction.
    advance(random.nextLong(50, 2000) * MILLI);
    await(this::hasConverged);
    if (isInstalling) {
      copyDuringInstallation();
    } else {
      SimMachine chosen = world.machine(1 + random.nextInt(world.size()));
      chosen.stop();
      copy(chosen, _ -> true);
    }
    // A table that arrived with a snapshot has the sender's block size.
    blockBytes =
        world.machines().stream()
            .mapToInt(machine -> TablePlan.of(world.plan(), machine.id()).sizes().blockBytes())
            .max()
            .orElseThrow();
    assertThat(world.violation()).isNull();
  }

  private void copy(SimMachine machine, Predicate<String> isWanted) throws IOException {
    for (String name : machine.disk().list().stream().filter(isWanted).toList()) {
      try (Disk.File file = machine.disk().open(name)) {
        ByteBuffer bytes = ByteBuffer.allocate((int) file.sizeBytes());
        file.read(0, bytes);
        files.put(name, bytes.array());
      }
    }
  }

  /**
   * Copies the log of a deposed leader, and then the snapshot that replaces it, in the order of a
   * backup. The log may be shorter or longer than the snapshot.
   */
  private void copyDuringInstallation() throws IOException {
    Incarnation former = leader();
    long commonIndex = former.node().status().core().lastIndex();
    isolate(former);
    for (int writes = random.nextInt(1 << random.nextInt(10)); writes > 0; writes--) {
      var _ = former.node().propose(encode(DeleteRangeRequest.of(key(random.nextInt(KEYS)))));
    }
    propose(former, encode(put()));
    advance(4 * world.plan().electionNanos());
    while (LogScanner.of(leader().machine().disk()).verify().start().index() <= commonIndex + 1) {
      for (int i = 0; i < 20; i++) {
        write(leader());
      }
    }
    SimMachine machine = former.machine();
    machine.stop();
    boolean keepsFormerSnapshot = random.nextBoolean();
    copy(machine, name -> keepsFormerSnapshot || name.endsWith(".segment"));
    world.network().healAll();
    machine.start();
    await(machine::isUp);
    await(this::hasConverged);
    machine.stop();
    copy(machine, name -> !name.endsWith(".segment"));
  }

  /** Returns whether a client has proposed a value for a key, with whatever outcome. */
  boolean wasProposed(Bytes key, Bytes value) {
    return key.equals(keysByValue.get(value));
  }

  /** Returns the state after a committed entry. */
  StoreView stateAt(long index) {
    return Objects.requireNonNull(states.floorEntry(index)).getValue();
  }

  static Bytes key(int number) {
    return Bytes.utf8("key-%03d".formatted(number));
  }

  private void step() {
    switch (random.nextInt(100)) {
      case 0 -> restart(SimMachine::stop);
      case 1 -> restart(SimMachine::kill);
      case 2 -> restart(SimMachine::cutPower);
      case 3 -> isolateLeader();
      case 4 -> openSession();
      default -> write(leader());
    }
  }

  private void restart(Consumer<SimMachine> end) {
    SimMachine machine = world.machine(1 + random.nextInt(world.size()));
    end.accept(machine);
    for (int writes = world.size() > 1 ? random.nextInt(60) : 0; writes > 0; writes--) {
      write(leader());
    }
    machine.start();
    await(machine::isUp);
  }

  /** Lets the leader append entries that its successor overwrites. */
  private void isolateLeader() {
    Incarnation former = leader();
    isolate(former);
    for (int writes = random.nextInt(1, 6); writes > 0; writes--) {
      write(former);
    }
    advance(4 * world.plan().electionNanos());
    write(leader());
    world.network().healAll();
  }

  private void isolate(Incarnation former) {
    for (SimMachine other : world.machines()) {
      world.network().block(former.machine().id(), other.id(), true);
      world.network().block(other.id(), former.machine().id(), true);
    }
  }

  private void openSession() {
    CompletableFuture<Bytes> response =
        leader().node().propose(new SessionCommand.Open(SessionLimits.DEFAULT).encode());
    propose(leader(), encode(put()));
    await(response::isDone);
    if (!response.isCompletedExceptionally()
        && SessionResult.decode(response.join()) instanceof SessionResult.Opened opened) {
      session = opened.session();
      number = 1;
    }
  }

  private void write(Incarnation leader) {
    Bytes command = encode(request(leader.store().revision()));
    if (session != 0 && random.nextInt(4) == 0) {
      // The session rejects a command that skips a number.
      long sent = random.nextInt(5) == 0 ? number + 1 : number++;
      command = new SessionCommand.Numbered(session, sent, number - 1, 0, command).encode();
    }
    propose(leader, command);
  }

  private void propose(Incarnation leader, Bytes command) {
    var _ = leader.node().propose(command);
    leader.requestSubmitted();
    advance(random.nextLong(5 * MILLI));
  }

  /** A put with a lease that does not exist, and a transaction whose key does, are rejected. */
  private Request request(long revision) {
    long lease = random.nextInt(1, 4);
    Bytes key = key(random.nextInt(KEYS));
    return switch (random.nextInt(40)) {
      case 0 -> new CompactionRequest(Math.max(1, revision - random.nextInt(30)));
      case 1, 2 -> new LeaseGrantRequest(lease, 600);
      case 3 -> new LeaseRevokeRequest(lease);
      case 4, 5, 6, 7 -> DeleteRangeRequest.of(key);
      case 8 -> DeleteRangeRequest.prefix(key.slice(0, key.length() - 1));
      case 9, 10, 11, 12, 13 -> put().withLease(lease);
      case 14, 15, 16, 17 ->
          new TxnRequest(List.of(Compare.absent(key)), List.of(put()), List.of());
      default -> put();
    };
  }

  private PutRequest put() {
    String tag = "<%06d>".formatted(values++);
    int padding = random.nextInt(random.nextInt(5) == 0 ? VALUE_BYTES_MAX - 2 * TAG_BYTES : 60);
    Bytes key = key(random.nextInt(KEYS));
    Bytes value = Bytes.utf8(tag + "v".repeat(padding) + tag);
    keysByValue.put(value, key);
    return PutRequest.of(key, value);
  }

  private static Bytes encode(Request request) {
    return Commands.encode(request, StoreLimits.DEFAULT);
  }

  private Incarnation leader() {
    await(() -> world.leader() != null);
    return Objects.requireNonNull(world.leader());
  }

  private boolean hasConverged() {
    Incarnation leader = world.leader();
    return leader != null
        && world.machines().stream()
            .map(machine -> Objects.requireNonNull(machine.process()).node().status())
            .allMatch(status ->
                status.appliedIndex() == status.core().lastIndex()
                    && status.appliedIndex() == leader.node().status().core().lastIndex());
  }

  private void await(BooleanSupplier condition) {
    for (int steps = 0; !condition.getAsBoolean(); steps++) {
      assertThat(steps).as("steps of the simulation").isLessThan(100_000);
      advance(5 * MILLI);
    }
  }

  private void advance(long nanos) {
    world.runUntil(world.nowNanos() + nanos);
  }

  @Override
  public void applied(Entry entry, Bytes result, StoreView view) {
    states.putIfAbsent(entry.index(), view);
  }

  @Override
  public void started(Incarnation process) {}

  @Override
  public void stopped(Incarnation process) {}

  @Override
  public void committed(long index) {}

  @Override
  public void truncating(SimMachine machine) {}

  @Override
  public void syncingSnapshot(SimMachine machine) {}

  @Override
  public void diskFull(SimMachine machine) {}

  @Override
  public boolean hasOpenRequests(SimMachine machine) {
    return true;
  }
}
