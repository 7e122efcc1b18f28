package dev.balsa.lab.replay;

import dev.balsa.core.Bytes;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.lab.transcript.Assignment;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/**
 * Runs the exercise deterministically on three real cores in simulated time: a leader writes and
 * stops, its successor writes, and the old leader rejoins.
 */
public final class SimulatedRun {
  private static final long MILLI = 1_000_000;
  private static final long TIMEOUT_NANOS = 60_000 * MILLI;

  private record Task(long nanos, long number, Runnable work) {}

  public final Assignment assignment;
  final List<SimulatedNode> nodes;
  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::nanos).thenComparingLong(Task::number));
  private long nanos = 1_000_000_000_000L;
  private long number;
  private long isolated;
  private Instant booted = Instant.parse("2026-01-05T10:00:00Z");

  private SimulatedRun(Assignment assignment, int seed) {
    this.assignment = assignment;
    this.nodes =
        List.of(
            new SimulatedNode(this, 1, seed),
            new SimulatedNode(this, 2, seed),
            new SimulatedNode(this, 3, seed));
  }

  /**
   * Runs steps 2a, 2b and 2c.
   *
   * @param killed whether the leader is killed rather than stopped
   */
  public static SimulatedRun exercise(Assignment assignment, boolean killed) {
    return exercise(assignment, killed, 0);
  }

  /** Like {@link #exercise(Assignment, boolean)}, with the given seed for the election timeouts. */
  public static SimulatedRun exercise(Assignment assignment, boolean killed, int seed) {
    SimulatedRun run = of(assignment, seed).startAll().write(assignment.first());
    long old = run.stopLeader(killed);
    return run.write(assignment.second()).rejoin(old).stopAll();
  }

  /** Returns a run in which no node has started. */
  public static SimulatedRun of(Assignment assignment, int seed) {
    return new SimulatedRun(assignment, seed);
  }

  /** Starts every stopped node. */
  public SimulatedRun startAll() {
    nodes.stream().filter(node -> !node.isRunning()).forEach(SimulatedNode::start);
    return this;
  }

  /** Starts one node. */
  public SimulatedRun start(long id) {
    nodes.get((int) id - 1).start();
    return this;
  }

  /** Stops every running node. */
  public SimulatedRun stopAll() {
    nodes.stream().filter(SimulatedNode::isRunning).forEach(node -> node.stop(false));
    return this;
  }

  /** Stops the leader, waits for its successor, and returns the old leader's id. */
  public long stopLeader(boolean killed) {
    SimulatedNode old = leader();
    old.stop(killed);
    advance(100);
    leader();
    return old.id;
  }

  /** Restarts a node and waits until it has caught up. */
  public SimulatedRun rejoin(long id) {
    SimulatedNode node = nodes.get((int) id - 1);
    SimulatedNode leader = leader();
    node.start();
    until(() -> node.commitIndex() > 0 && node.commitIndex() == leader.commitIndex());
    return advance(1_000);
  }

  /** Partitions the leader until another node is elected. No node stops. */
  public SimulatedRun unplannedElection() {
    SimulatedNode old = leader();
    isolated = old.id;
    until(() -> nodes.stream().anyMatch(node -> node.id != old.id && node.leads()));
    isolated = 0;
    return advance(1_000);
  }

  /** Stops all nodes and, an hour later, restarts the monotonic clock at the given uptime. */
  public SimulatedRun reboot(long uptimeMillis) {
    stopAll();
    tasks.clear();
    booted = date().plusSeconds(3_600);
    nanos = uptimeMillis * MILLI;
    return this;
  }

  /** Advances the wall clock but not the monotonic clock, as a suspended laptop does. */
  public SimulatedRun suspend(long seconds) {
    booted = booted.plusSeconds(seconds);
    return this;
  }

  /** Writes a value through the leader and waits until it is committed. */
  public SimulatedRun write(String value) {
    write(leader(), value);
    return advance(500);
  }

  Instant date() {
    return booted.plusNanos(nanos).truncatedTo(ChronoUnit.SECONDS);
  }

  /** Returns the transcript of each node. */
  public List<List<String>> transcripts() {
    return nodes.stream().map(node -> node.transcript).toList();
  }

  private SimulatedNode leader() {
    until(() -> nodes.stream().anyMatch(SimulatedNode::leads));
    return nodes.stream().filter(SimulatedNode::leads).findFirst().orElseThrow();
  }

  private void write(SimulatedNode leader, String value) {
    Bytes command =
        Commands.encode(
            PutRequest.of(Bytes.utf8(assignment.variable()), Bytes.utf8(value)),
            StoreLimits.DEFAULT);
    long before = leader.commitIndex();
    leader.deliver(new Event.Propose(++number, List.of(command)));
    until(() -> nodes.stream().filter(each -> each.commitIndex() > before).count() >= 2);
  }

  long nanos() {
    return nanos;
  }

  void at(long taskNanos, Runnable work) {
    tasks.add(new Task(Math.max(taskNanos, nanos), ++number, work));
  }

  void send(Message message) {
    if (message.from() == isolated || message.to() == isolated) {
      return;
    }
    at(
        nanos + 300_000 + 7_000 * message.to(),
        () -> nodes.get((int) message.to() - 1).deliver(new Event.Received(message)));
  }

  /** Advances simulated time. */
  public SimulatedRun advance(long millis) {
    long end = nanos + millis * MILLI;
    until(() -> tasks.isEmpty() || tasks.peek().nanos() > end);
    nanos = end;
    return this;
  }

  private void until(BooleanSupplier reached) {
    long end = nanos + TIMEOUT_NANOS;
    while (!reached.getAsBoolean()) {
      Task task = tasks.remove();
      nanos = task.nanos();
      task.work().run();
      if (nanos > end) {
        throw new AssertionError("the condition was not reached in simulated time");
      }
    }
  }
}
