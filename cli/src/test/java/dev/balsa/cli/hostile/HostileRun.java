package dev.balsa.cli.hostile;

import dev.balsa.cli.hostile.Attack.Trait;
import dev.balsa.cli.hostile.AttackResult.Service;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.faults.ChildProcess;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.LocalMember;
import dev.balsa.faults.MemberCommand;
import dev.balsa.faults.workload.TextRequests;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Attacks the leader of a cluster in one way after another, while a second client uses the same
 * member and a {@link HeapOracle} measures it. After each attack, it checks that every member is
 * running and has every acknowledged write. After the last, it first kills and restarts all
 * members. A cluster that does not recover is replaced. Not thread-safe.
 *
 * {@snippet :
 * try (HostileRun run = new HostileRun(3, command, LocalCluster::startAll, directory, 4L << 30)) {
 *   run.attack(Attack.parse("all"), Duration.ofSeconds(3), result -> print(result.violations()));
 * }
 * }
 */
public final class HostileRun implements AutoCloseable {
  /** How much longer an attack may run to reach its goal. */
  private static final Duration EXTENSION = Duration.ofSeconds(20);

  private static final int RANDOM_TIME_FACTOR = 2;
  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(1500);
  private static final String TLS_HOST = "127.0.0.3";
  private static final int TTL_SECONDS = 3;
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final InetAddress SHARED_ADDRESS = InetAddress.ofLiteral("127.0.0.1");
  private static final InetAddress OWN_ADDRESS = InetAddress.ofLiteral("127.0.0.2");

  /** Starts the members of a new cluster. */
  @FunctionalInterface
  public interface Starter {
    void start(LocalCluster cluster) throws IOException, InterruptedException;
  }

  private record Round(Attack attack, Duration time, Duration extension, boolean checksHeap) {}

  private record Outcome(
      Duration duration, Map<Operation, Service> operations, Map<Count, Long> counts) {}

  private final int size;
  private final MemberCommand command;
  private final Starter starter;
  private final Path directory;
  private final long residentBytesMax;
  private final int ttlSeconds;
  private final InetAddress attackerAddress = hasOwnAddress() ? OWN_ADDRESS : SHARED_ADDRESS;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private @Nullable LocalCluster current;
  private int clusters;

  /**
   * Prepares a run.
   *
   * @param size the number of members
   * @param directory receives a subdirectory for the data and logs of each cluster
   * @param residentBytesMax a member that uses more memory is killed, to protect the machine; this
   *     works only on Linux
   */
  public HostileRun(
      int size, MemberCommand command, Starter starter, Path directory, long residentBytesMax) {
    this(size, command, starter, directory, residentBytesMax, TTL_SECONDS);
  }

  /**
   * Prepares a run in which the second client's lease has a TTL other than 3 seconds. A machine
   * that stalls for longer than the TTL fails the run.
   */
  public HostileRun(
      int size,
      MemberCommand command,
      Starter starter,
      Path directory,
      long residentBytesMax,
      int ttlSeconds) {
    this.size = size;
    this.command = command;
    this.starter = starter;
    this.directory = directory;
    this.residentBytesMax = residentBytesMax;
    this.ttlSeconds = ttlSeconds;
  }

  /**
   * Returns whether the attacker can use 127.0.0.2, as it can on Linux. Otherwise, a member cannot
   * tell the two clients apart.
   */
  public static boolean hasOwnAddress() {
    try (Socket socket = new Socket()) {
      socket.bind(new InetSocketAddress(OWN_ADDRESS, 0));
      return true;
    } catch (IOException notConfigured) {
      return false;
    }
  }

  /**
   * Runs each attack for the given time, or up to 20 seconds longer if it has not been effective.
   *
   * @throws IOException if a cluster cannot be started or prepared
   */
  public List<AttackResult> attack(
      List<Attack> attacks, Duration time, Consumer<AttackResult> listener)
      throws IOException, InterruptedException {
    return run(
        attacks.stream()
            .map(each ->
                new Round(
                    each,
                    time.multipliedBy(each.has(Trait.RANDOM) ? RANDOM_TIME_FACTOR : 1),
                    EXTENSION,
                    true))
            .toList(),
        listener);
  }

  /**
   * Runs the attacks of an earlier run for as long as they ran there, except those that use methods
   * that only Balsa has, or its probes without a leader. The heap is not checked.
   *
   * @throws IOException if a cluster cannot be started or prepared
   */
  public List<AttackResult> repeat(List<AttackResult> earlier, Consumer<AttackResult> listener)
      throws IOException, InterruptedException {
    return run(
        earlier.stream()
            .filter(
                each -> !each.attack().has(Trait.SESSIONS) && !each.attack().has(Trait.NO_LEADER))
            .map(each -> new Round(each.attack(), each.duration(), Duration.ZERO, false))
            .toList(),
        listener);
  }

  private List<AttackResult> run(List<Round> rounds, Consumer<AttackResult> listener)
      throws IOException, InterruptedException {
    List<AttackResult> results = new ArrayList<>();
    boolean needsTls = rounds.stream().anyMatch(round -> round.attack().has(Trait.TLS));
    for (Round round : rounds) {
      if (current == null) {
        acknowledged.clear();
        current =
            LocalCluster.create(
                size,
                needsTls ? this::configureWithTls : command,
                directory.resolve("cluster" + ++clusters));
        starter.start(current);
      }
      results.add(run(current, round, results.size() == rounds.size() - 1));
      listener.accept(results.getLast());
    }
    return results;
  }

  /** Adds a listener on another address, so that plaintext connections cost what they did. */
  private void configureWithTls(
      ProcessBuilder process, LocalMember member, List<LocalMember> members) {
    command.configure(process, member, members);
    String url = ",https://" + TLS_HOST + ":" + member.clientPort();
    process
        .command()
        .replaceAll(word -> word.startsWith("--listen-client-urls=") ? word + url : word);
    process.command().add("--auto-tls");
  }

  private AttackResult run(LocalCluster cluster, Round round, boolean restarts)
      throws IOException, InterruptedException {
    Attack attack = round.attack();
    LocalMember leader = cluster.member(cluster.awaitLeader());
    try (Operator operator = new Operator(leader);
        MemoryWatch memory = new MemoryWatch(cluster, residentBytesMax)) {
      retry(cluster, () -> operator.prepare(attack));
      long[] others =
          cluster.ids().stream().mapToLong(id -> id).filter(id -> id != leader.id()).toArray();
      if (attack.has(Trait.NO_LEADER)) {
        cluster.kill(others);
        if (attack.has(Trait.RESTARTED)) {
          cluster.kill(leader.id());
          cluster.start(leader.id());
        }
        cluster.await("the member has no leader", operator::isLeaderless);
      }
      Map<String, Long> before = operator.limitsReached();
      HeapOracle heap =
          round.checksHeap() ? oracle(cluster.process(leader.id()), operator, attack) : null;
      if (!attack.has(Trait.NO_LEADER)) {
        // On a busy machine, the pause for the measurement can cause an election.
        cluster.await("the member is healthy", operator::isHealthy);
      }
      Outcome outcome =
          perform(round, leader, operator, before, heap == null ? () -> {} : heap::sample);
      Map<String, Long> limits = limitsSince(before, operator);
      List<String> incidents = new ArrayList<>();
      if (heap != null) {
        long start = System.nanoTime();
        while (!heap.hasReturned() && since(start).compareTo(RECOVERY_TIMEOUT) < 0) {
          Thread.sleep(POLL_INTERVAL);
        }
        incidents.addAll(heap.violations());
      }
      if (attack.has(Trait.NO_LEADER)) {
        for (long id : others) {
          cluster.start(id);
        }
      }
      try {
        try {
          incidents.addAll(recover(cluster, operator, attack, restarts));
        } catch (IOException e) {
          if (cluster.aliveIds().size() == size) {
            throw e;
          }
          incidents.addAll(exits(cluster, memory));
          cluster.startAll();
          incidents.addAll(recover(cluster, operator, attack, false));
        }
      } catch (IOException e) {
        incidents.add("the cluster did not recover: " + e.getMessage());
        close();
      }
      return new AttackResult(
          attack,
          outcome.duration(),
          outcome.counts(),
          limits,
          outcome.operations(),
          memory.peakBytes(),
          Objects.toString(heap, ""),
          incidents);
    }
  }

  /** The limits of the log and the store grow with the heap, as the budget does. */
  private static HeapOracle oracle(ChildProcess member, Operator operator, Attack attack)
      throws IOException {
    long budgetBytes = operator.budgetBytes();
    long storeBytes = attack.has(Trait.WRITES) ? budgetBytes * 3 / 4 : 0;
    return new HeapOracle(() -> LiveHeap.of(member.pid()), budgetBytes, storeBytes);
  }

  private Outcome perform(
      Round round, LocalMember member, Operator operator, Map<String, Long> before, Runnable sample)
      throws IOException, InterruptedException {
    Attack attack = round.attack();
    InetAddress source = attack.has(Trait.SHARED_ADDRESS) ? SHARED_ADDRESS : attackerAddress;
    boolean usesTls = attack.has(Trait.TLS);
    var target =
        usesTls ? new InetSocketAddress(TLS_HOST, member.clientPort()) : member.clientAddress();
    try (SecondClient second = new SecondClient(member, attack, acknowledged, ttlSeconds);
        Attacker attacker = new Attacker(target, source, operator, usesTls)) {
      second.start();
      long start = System.nanoTime();
      attack.start(attacker);
      Thread.sleep(round.time());
      while (since(start).compareTo(round.time().plus(round.extension())) < 0
          && !second.hasFailed()
          && !attack.isEffective(attacker.counts(), Map.of())
          && !attack.isEffective(Map.of(), limitsSince(before, operator))) {
        Thread.sleep(POLL_INTERVAL);
      }
      Outcome outcome = new Outcome(since(start), second.finish(), attacker.counts());
      // A measurement pauses the member, so the attack continues without the second client.
      sample.run();
      for (int i = 0; attack.has(Trait.RANDOM) && i < round.time().toSeconds(); i++) {
        Thread.sleep(SAMPLE_INTERVAL);
        sample.run();
      }
      return outcome;
    } catch (ClientException e) {
      throw new IOException("a request failed before " + attack + ": " + e.getMessage(), e);
    }
  }

  /** Returns an empty map if the member does not respond, which the second client reports. */
  private static Map<String, Long> limitsSince(Map<String, Long> before, Operator operator) {
    try {
      Map<String, Long> limits = new TreeMap<>(operator.limitsReached());
      limits.replaceAll((limit, count) -> count - before.getOrDefault(limit, 0L));
      limits.values().removeIf(count -> count <= 0);
      return limits;
    } catch (IOException unavailable) {
      return Map.of();
    }
  }

  private List<String> exits(LocalCluster cluster, MemoryWatch memory) {
    List<String> incidents = new ArrayList<>();
    for (long id : cluster.ids()) {
      ChildProcess process = cluster.lastProcess(id).orElseThrow();
      if (memory.hasKilled(id)) {
        incidents.add("member " + id + " was killed at " + (residentBytesMax >> 20) + " MiB");
      } else if (!process.isAlive()) {
        Path log = cluster.member(id).errors();
        incidents.add("member " + id + " exited with code " + process.exitCode() + "; see " + log);
      }
    }
    return incidents;
  }

  /**
   * Cleans up, and describes the members that have lost writes.
   *
   * @throws IOException if a member has exited, or requests keep failing
   */
  private List<String> recover(
      LocalCluster cluster, Operator operator, Attack attack, boolean restarts)
      throws IOException, InterruptedException {
    cluster.requireAlive();
    if (attack.has(Trait.AUTHENTICATION)) {
      retry(cluster, operator::disableAuthentication);
    }
    if (restarts) {
      cluster.kill(cluster.ids().stream().mapToLong(id -> id).toArray());
      cluster.startAll();
      cluster.awaitLeader();
    }
    retry(cluster, operator::cleanUp);
    List<String> incidents = new ArrayList<>();
    for (LocalMember member : cluster.members()) {
      Set<String> lost = new HashSet<>(acknowledged);
      try (EtcdClient client = new EtcdClient(member.clientAddress(), Operator.SETTINGS)) {
        retry(
            cluster,
            () -> lost.removeAll(TextRequests.readAll(client, SecondClient.PREFIX).keySet()));
      }
      if (!lost.isEmpty()) {
        incidents.add("member " + member.id() + " lost " + lost.size() + " acknowledged writes");
      }
    }
    return incidents;
  }

  /** A cluster may be busy with what the attacker left behind, but not for long. */
  private static void retry(LocalCluster cluster, Runnable requests)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (true) {
      cluster.requireAlive();
      try {
        requests.run();
        return;
      } catch (ClientException e) {
        if (since(start).compareTo(RECOVERY_TIMEOUT) >= 0) {
          throw new IOException(
              "requests failed for " + since(start).toSeconds() + " s: " + e.getMessage(), e);
        }
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private static Duration since(long startNanos) {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  /** Stops the members. Their data and logs are kept. */
  @Override
  public void close() {
    if (current != null) {
      current.close();
      current = null;
    }
  }
}
