package dev.balsa.testkit;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.core.Bytes;
import dev.balsa.exception.LockLostException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.remote.RemoteBalsa;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.simulator.plan.CalmPlan;
import dev.balsa.testing.Effort;
import dev.balsa.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one seed. Nine application threads on three members, a client and a client in etcd mode
 * repeat a step. Clocks drift, the clients' messages are lost and delayed, and processes are
 * killed, paused and partitioned, often for longer than their lease.
 */
public final class RecipeRun implements AutoCloseable {
  /** The factory method name for {@code MethodSource}. */
  public static final String SEEDS = "dev.balsa.testkit.RecipeRun#seeds";

  private static final int MEMBERS = 3;
  private static final int ETCD_CLIENT = 5;

  /** The number of threads on each host. Hosts 1 to 3 are members, and the others clients. */
  private static final List<Integer> PROGRAMS = List.of(2, 2, 1, 2, 2);

  private static final int HOSTS = PROGRAMS.size();
  private static final int FAULTS = 5;
  private static final int CHECK_MILLIS = 100;

  /** The work that each thread repeats. */
  @FunctionalInterface
  public interface Step {
    void run(Program program) throws Exception;
  }

  /** A call that returns null if its timeout elapses. */
  @FunctionalInterface
  public interface TimedCall<T> {
    @Nullable T call(Duration timeout) throws InterruptedException;
  }

  /** One thread on one process of a member or client. */
  public final class Program {
    public final Balsa balsa;
    private final ApplicationThreads threads;
    private final int host;
    private boolean isAlive = true;
    private boolean isFinished;

    private Program(int host) {
      this.host = host;
      this.balsa = host <= MEMBERS ? cluster.member(host) : clients.get(host);
      this.threads =
          balsa instanceof RemoteBalsa client
              ? client.backend().threads()
              : processes.get(((EmbeddedMember) balsa).raftNode()).threads();
    }

    public boolean isAlive() {
      return isAlive;
    }

    /** Sleeps for a random time below the given limit. */
    public void sleep(int millisMax) {
      try {
        threads.await(new CompletableFuture<>(), ofMillis(random.nextInt(millisMax)).toNanos());
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }

    /** Simulates work. Faults prefer a working host, and the work lasts until the fault is over. */
    public void work() {
      worker = host;
      do {
        sleep(500);
      } while (victim == host);
    }
  }

  public final TestCluster cluster;
  public final SplittableRandom random;
  private final Map<RaftNode, SimulatedMember> processes = new HashMap<>();
  private final Map<Integer, Balsa> clients = new HashMap<>();
  private final List<Program> programs = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();
  private Runnable invariant = () -> {};
  private int worker = 1;
  private int victim;
  private int steps;
  private boolean isOver;

  public RecipeRun(long seed) {
    random = new SplittableRandom(seed);
    cluster = SeededClusters.start(CalmPlan.withSnapshots(seed, MEMBERS));
    cluster.onStart(process -> processes.put(process.node(), process));
    for (int member = 1; member <= MEMBERS; member++) {
      cluster.setClockRate(member, random.nextDouble(0.995, 1.005));
    }
  }

  static LongStream seeds() {
    return Seeds.take(Integer.getInteger("balsa.seeds", Effort.choose(1, 1, 200)));
  }

  /** Returns the highest revision that a member has applied. */
  public long revision() {
    return processes.values().stream().mapToLong(each -> each.store().revision()).max().orElse(0);
  }

  /** Sets a check that runs ten times per simulated second. */
  public void always(Runnable check) {
    invariant = check;
  }

  /** Fails the run from a callback, whose exceptions the library would only log. */
  public void check(boolean holds, String property) {
    if (!holds) {
      failures.add(new AssertionError(property));
    }
  }

  /** Makes a call with a drawn timeout, and checks that no fault makes it give up early. */
  public <T> @Nullable T withTimeout(TimedCall<T> call) throws InterruptedException {
    Duration timeout = SeededClusters.timeout(random);
    Duration earliest = cluster.elapsed().plus(timeout.minus(timeout.dividedBy(100)));
    T result = call.call(timeout);
    check(
        result != null || cluster.elapsed().compareTo(earliest) >= 0,
        "a call waits for its timeout of " + timeout + ", apart from the drift of its clock");
    return result;
  }

  /** Injects the faults, then checks that every step completes and no waiter or hold remains. */
  public void play(Step step) {
    cluster.setClientFaultRate(0.01);
    for (int host = 1; host <= HOSTS; host++) {
      startPrograms(host, step);
    }
    for (int i = 0; i < FAULTS; i++) {
      pass(random.nextInt(2000, 5000));
      strike(step);
      if (random.nextInt(FAULTS) == 0) {
        // The second of a pair interrupts the recovery from the first.
        pass(random.nextInt(500));
        strike(step);
      }
    }
    isOver = true;
    cluster.setClientFaultRate(0);
    eventually(
        "every waiter is served",
        () -> programs.stream().allMatch(each -> each.isFinished || !each.isAlive));
    eventually("no key is left behind", this::hasOnlyLeaseNames);
    assertThat(steps).as("completed steps").isGreaterThan(10);
    cluster.settle();
    pass(CHECK_MILLIS);
  }

  private boolean hasOnlyLeaseNames() {
    return ((EmbeddedMember) cluster.member(1))
        .store().range(RangeRequest.range(Bytes.utf8("/"), KeyRange.NO_END)).kvs().stream()
            .allMatch(pair -> pair.lease() == 0 || pair.key().utf8().startsWith("/lease/"));
  }

  private void strike(Step step) {
    victim = random.nextBoolean() ? worker : 1 + random.nextInt(HOSTS);
    int millis = SeededClusters.faultMillis(random);
    if (victim <= MEMBERS) {
      strikeMember(millis, step);
    } else {
      strikeClient(millis, step);
    }
    victim = 0;
  }

  private void strikeClient(int millis, Step step) {
    Balsa client = clients.get(victim);
    switch (random.nextInt(4)) {
      case 0 -> restart(host -> cluster.kill(client), millis, step);
      case 1 -> {
        cluster.pause(client);
        pass(millis);
        cluster.resume(client);
      }
      case 2 -> {
        cluster.isolate(client);
        pass(millis);
        cluster.heal();
      }
      default -> {
        cluster.setClientFaultRate(0.3);
        pass(millis);
        cluster.setClientFaultRate(0.01);
      }
    }
  }

  private void strikeMember(int millis, Step step) {
    switch (random.nextInt(6)) {
      case 0 -> restart(cluster::kill, millis, step);
      case 1 -> restart(cluster::powerOff, millis, step);
      case 2 -> {
        cluster.pause(victim);
        pass(millis);
        cluster.resume(victim);
      }
      case 3 -> cutOff(millis);
      case 4 -> {
        cluster.isolate(victim % MEMBERS + 1);
        cutOff(millis);
      }
      default -> {
        // The others commit its requests immediately, but it applies them seconds later.
        cluster.slowDisk(victim, ofSeconds(2));
        pass(5000);
        cutOff(millis);
        cluster.slowDisk(victim, Duration.ZERO);
      }
    }
  }

  private void cutOff(int millis) {
    cluster.isolate(victim);
    pass(millis);
    cluster.heal();
  }

  private void restart(Consumer<Integer> end, int millis, Step step) {
    programs.stream().filter(each -> each.host == victim).forEach(each -> each.isAlive = false);
    end.accept(victim);
    pass(millis);
    if (victim <= MEMBERS) {
      cluster.start(victim);
    }
    startPrograms(victim, step);
  }

  private void startPrograms(int host, Step step) {
    if (host > MEMBERS) {
      clients.put(host, host == ETCD_CLIENT ? cluster.etcdClient() : cluster.client());
    }
    for (int i = 0; i < PROGRAMS.get(host - 1); i++) {
      Program program = new Program(host);
      programs.add(program);
      var unused = program.balsa.async(() -> repeat(program, step));
    }
  }

  private Program repeat(Program program, Step step) {
    while (!isOver) {
      program.sleep(2000);
      try {
        step.run(program);
        steps++;
      } catch (RequestFailedException | LockLostException | TimeoutException allowed) {
        // Each model accounts for the effects of a failed step.
      } catch (Exception | AssertionError wrong) {
        failures.add(wrong);
      }
    }
    program.isFinished = true;
    return program;
  }

  /** Lets time pass until a property holds, and fails the run if that takes a minute. */
  public void eventually(String property, BooleanSupplier holds) {
    for (int seconds = 0; !holds.getAsBoolean(); seconds++) {
      check(seconds < 60, property);
      pass(1000);
    }
  }

  private void pass(int millis) {
    for (int left = millis; left > 0; left -= CHECK_MILLIS) {
      cluster.advance(ofMillis(Math.min(left, CHECK_MILLIS)));
      invariant.run();
      if (!failures.isEmpty()) {
        throw new AssertionError(
            failures.getFirst().getMessage() + " at " + cluster.elapsed(), failures.getFirst());
      }
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}
