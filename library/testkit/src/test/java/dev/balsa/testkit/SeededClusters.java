package dev.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Settings;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.history.Change;
import dev.balsa.node.NodeLimits;
import dev.balsa.simulator.machine.SimMachine;
import dev.balsa.simulator.plan.CalmPlan;
import dev.balsa.simulator.plan.LevelPlan;
import dev.balsa.simulator.plan.Plan;
import dev.balsa.testing.Seeds;
import dev.balsa.testing.TestConfiguration;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Starts simulated clusters in the {@link TestConfiguration} of a seed. */
public final class SeededClusters {
  /** Enough simulated time for the requests of a call, but less than a heartbeat interval. */
  public static final Duration ROUND_TRIPS =
      Duration.ofMillis(Settings.DEFAULT.heartbeatMillis() / 2);

  private static final int ELECTION_MILLIS = Settings.DEFAULT.electionTimeoutMillis();
  private static final int REQUEST_MILLIS = NodeLimits.DEFAULT.timeouts().requestTimeoutMillis();
  private static final int LEASE_MILLIS = MemberSettings.DEFAULT.leaseSeconds() * 1000;
  private static final int SESSION_MILLIS = MemberSettings.DEFAULT.sessions().timeoutMillis();

  private SeededClusters() {}

  /** Starts a cluster with the default settings. */
  public static TestCluster start(int members, long seed) {
    return start(CalmPlan.withDefaults(seed, members));
  }

  /**
   * Starts a cluster whose syncs take the given time on average. Unlike with {@link
   * TestCluster#slowDisk}, the drawn sizes of its tables let every member keep up with the log.
   */
  public static TestCluster start(int members, long seed, Duration syncTime) {
    return start(
        CalmPlan.withDefaults(seed, members).withDisk(new Plan.Disk(syncTime.toNanos(), 0, 0)));
  }

  /**
   * Like {@link #start(int, long, Duration)}, but never with tables. The tiny ones of a simulation
   * can hold up a member for more than a second after a burst of writes.
   */
  public static TestCluster startInMemory(int members, long seed, Duration syncTime) {
    Plan.Disk disk = new Plan.Disk(syncTime.toNanos(), 0, 0);
    return start(CalmPlan.withDefaults(seed, members).withDisk(disk), /* hasTables= */ false);
  }

  static TestCluster start(Plan plan) {
    return start(plan, TestConfiguration.of(plan.seed()).tables());
  }

  private static TestCluster start(Plan plan, boolean hasTables) {
    Plan.Disk disk = plan.disk();
    var cluster =
        new TestCluster(
            plan.machines(),
            options -> options,
            plan.withDisk(
                new Plan.Disk(disk.syncNanos(), disk.slow(), disk.slowNanos(), hasTables)),
            null);
    if (TestConfiguration.of(plan.seed()).upgraded()) {
      upgrade(cluster);
    }
    return cluster;
  }

  private static void upgrade(TestCluster cluster) {
    Map<Long, SimMachine> machines = new TreeMap<>();
    cluster.onStart(process -> machines.put(process.id(), process.machine()));
    for (int member = 1; member <= cluster.size(); member++) {
      cluster.kill(member);
      Objects.requireNonNull(machines.get((long) member)).install(LevelPlan.NEW);
      cluster.start(member);
    }
    cluster.leader();
    cluster.settle();
    assertThat(cluster.member(cluster.leader()).upgrade()).isEqualTo(ClusterLevel.TEST);
  }

  /**
   * Starts a client whose calls arrive in order, as on one connection without a proxy. A session
   * resends the calls that have overtaken another, which makes a burst about as slow as a sequence.
   */
  public static Balsa clientInOrder(TestCluster cluster) {
    Balsa client = cluster.client();
    ((SimulatedClient) cluster.process(client)).hasSteadyNetwork = true;
    return client;
  }

  /** Returns the changes from a revision on, with their values. */
  public static Stream<Change> changes(StoreView store, long revision) {
    return store.history().stream(revision).map(change -> store.history().load(change, true));
  }

  /**
   * Draws the duration of a fault, in milliseconds, from either side of the timeout of an election,
   * a request, a lease or a session. The last is rare, because it takes long to simulate.
   */
  public static int faultMillis(RandomGenerator random) {
    return random.nextInt(16) == 0
        ? Seeds.around(random, SESSION_MILLIS)
        : Seeds.around(random, ELECTION_MILLIS, REQUEST_MILLIS, LEASE_MILLIS, LEASE_MILLIS);
  }

  /**
   * Draws a positive duration for a recipe or a read, from either side of the timeout of an
   * election, a request or a lease.
   */
  public static Duration duration(RandomGenerator random) {
    int millis = Seeds.around(random, ELECTION_MILLIS, REQUEST_MILLIS, LEASE_MILLIS);
    return Duration.ofMillis(Math.max(1, millis));
  }

  /** Like {@link #duration}, but sometimes zero. */
  public static Duration timeout(RandomGenerator random) {
    return random.nextInt(8) == 0 ? Duration.ZERO : duration(random);
  }
}
