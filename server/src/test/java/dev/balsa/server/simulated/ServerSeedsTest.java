package dev.balsa.server.simulated;

import static dev.balsa.server.simulated.SimulatedServers.MILLI;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.balsa.node.SnapshotLimits;
import dev.balsa.server.comparison.RandomRequests;
import dev.balsa.server.simulated.ClientCall.Request;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.faults.Nemesis;
import dev.balsa.simulator.machine.SimMachine;
import dev.balsa.simulator.machine.World;
import dev.balsa.simulator.plan.CalmPlan;
import dev.balsa.simulator.plan.Fault;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends random KV, lease and watch calls to all members of a simulated cluster under faults, and
 * checks the history.
 */
@FaultsTest
@Execution(CONCURRENT)
@CampaignPart("servers")
class ServerSeedsTest {
  private static final long FAULTS_NANOS = 6_000 * MILLI;
  private static final long CALL_INTERVAL_NANOS = 12 * MILLI;
  private static final SnapshotLimits SNAPSHOTS = new SnapshotLimits(4_000, 0, 1024, 2, 150, 900);
  private static final List<Fault> FAULTS =
      List.of(
          Fault.KILL,
          Fault.KILL_LEADER,
          Fault.POWER,
          Fault.PAUSE,
          Fault.PAUSE_LEADER,
          Fault.PARTITION,
          Fault.ISOLATE,
          Fault.PARTIAL,
          Fault.RESET,
          Fault.CLOG,
          Fault.HUNG_DISK,
          Fault.CLOCK,
          Fault.SLOW_APPLY);

  static LongStream seeds() {
    return Seeds.take(Effort.choose(1, 8, 1_000));
  }

  @ParameterizedTest
  @ValueSource(longs = 8468364270021L) // A watch with prev_kv starts at the compaction revision.
  @MethodSource("seeds")
  void clusterBehavesLikeOneServer(long seed) {
    try (SimulatedServers cluster = cluster(seed)) {
      run(cluster);
      HistoryCheck.check(cluster.calls, cluster.log);
    }
  }

  @Test
  void seedDeterminesHistory() {
    try (SimulatedServers first = cluster(1);
        SimulatedServers second = cluster(1)) {
      run(first);
      run(second);
      assertThat(results(second)).isEqualTo(results(first));
    }
  }

  /** How a watch's events are divided into responses may depend on the real clock. */
  private static List<String> results(SimulatedServers cluster) {
    return cluster.calls.stream().map(call -> call.returned + " " + call.result).toList();
  }

  private static SimulatedServers cluster(long seed) {
    SeededRandom random = new SeededRandom(seed).fork("plan");
    Map<Fault, Long> faults = new EnumMap<>(Fault.class);
    for (Fault fault : FAULTS) {
      if (random.happens(0.5)) {
        faults.put(fault, random.logUniform(FAULTS_NANOS / 16, FAULTS_NANOS / 2));
      }
    }
    return new SimulatedServers(
        seed,
        random.happens(0.75) ? 3 : 5,
        random.happens(0.75) ? CalmPlan.CALM : CalmPlan.NOISY,
        random.happens(0.5) ? SNAPSHOTS : SnapshotLimits.DEFAULT,
        faults);
  }

  /** Clients do not wait for responses, so a stale member keeps receiving calls. */
  private static void run(SimulatedServers cluster) {
    World world = cluster.world;
    SeededRandom random = new SeededRandom(world.plan().seed());
    RandomRequests requests = new RandomRequests(random.next(), cluster::revision);
    Nemesis nemesis = new Nemesis(world, random.fork("nemesis"));
    nemesis.begin();
    while (world.nowNanos() < FAULTS_NANOS) {
      world.runUntil(world.nowNanos() + random.exponential(CALL_INTERVAL_NANOS));
      if (!cluster.runningMembers().isEmpty()) {
        ClientCall call = cluster.start(random.pick(cluster.runningMembers()), request(requests));
        if (random.happens(call.isWatch() ? 0.5 : 0.05)) {
          world.at(world.nowNanos() + random.logUniform(MILLI, FAULTS_NANOS / 2), call::cancel);
        }
        for (int i = 0; call.isWatch() && i < 10; i++) {
          world.at(
              world.nowNanos() + random.logUniform(MILLI, FAULTS_NANOS / 2),
              () -> call.call.write("progress_request{}"));
        }
      }
    }
    nemesis.end();
    world.network().healAll();
    world.network().calm();
    world.machines().forEach(SimMachine::heal);
    world.runUntil(2 * FAULTS_NANOS);
    // No later write helps these watches to catch up.
    String last = "create_request{range_end:'\\000' start_revision:" + cluster.revision() + "}";
    for (long member : cluster.runningMembers()) {
      cluster.start(member, new Request(ClientCall.WATCH, last));
    }
    world.runUntil(world.nowNanos() + 1_000 * MILLI);
    assertThat(cluster.calls)
        .as("calls that never ended")
        .noneMatch(call -> call.open && !call.isWatch());
  }

  private static Request request(RandomRequests random) {
    String lease = "ID:" + random.lease();
    return switch (random.below(30)) {
      case 0, 1, 2, 3, 4, 5, 6 -> new Request("KV/Put", random.put());
      case 7 -> new Request("KV/DeleteRange", random.delete());
      case 8, 9, 10 -> transaction(random.txn(2));
      case 11, 12, 13 -> readOnlyTransaction(random);
      case 14, 15, 16, 17, 18 -> range("KV/Range", random.range());
      case 19, 20 -> range("KV/RangeStream", random.range());
      case 21, 22 -> new Request("Lease/LeaseGrant", lease + " TTL:" + (100 + random.below(900)));
      case 23 -> new Request("Lease/LeaseRevoke", lease);
      case 24 -> new Request("Lease/LeaseKeepAlive", lease);
      case 25, 26 -> new Request("Lease/LeaseTimeToLive", lease + random.maybe(50, "keys:true"));
      case 27 -> new Request("Lease/LeaseLeases", "");
      case 28 -> watch(random);
      default ->
          random.chance(30)
              ? new Request("KV/Compact", "revision:" + random.revision())
              : new Request("KV/Put", random.put());
    };
  }

  private static Request range(String method, String text) {
    return new Request(method, text, text.contains("serializable"));
  }

  private static Request readOnlyTransaction(RandomRequests random) {
    return transaction(
        random.maybe(50, "compare{" + random.compare() + "}")
            + random.maybe(80, "success{request_range{" + random.range() + "}}")
            + random.maybe(50, "failure{request_range{" + random.range() + "}}"));
  }

  /** A transaction is serializable only if it has operations, and all are serializable ranges. */
  private static Request transaction(String text) {
    int operations = occurrences("request_", text);
    boolean serializable = operations > 0 && operations == occurrences("serializable", text);
    return new Request("KV/Txn", text, serializable);
  }

  private static int occurrences(String word, String text) {
    return text.split(word, -1).length - 1;
  }

  private static Request watch(RandomRequests random) {
    return new Request(
        ClientCall.WATCH,
        "create_request{"
            + random.key()
            + random.rangeEnd()
            + random.maybe(60, "start_revision:" + Math.max(1, random.revision()))
            + random.maybe(50, "prev_kv:true")
            + random.maybe(15, "filters:NOPUT")
            + random.maybe(15, "filters:NODELETE")
            + "}");
  }
}
