package dev.balsa.testkit;

import dev.balsa.Balsa;
import dev.balsa.internal.remote.RemoteBalsa;
import dev.balsa.kv.requests.CompactionRequest;
import java.lang.StackWalker.StackFrame;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chooses when and where the faults of an {@link ApplicationRun} strike, and for how long. */
final class ApplicationFaults {
  private static final int CALM_MILLIS_MAX = 3_000;
  private static final int WAITS_MAX = 8;
  private static final Pattern NOT_APPLICATION =
      Pattern.compile("java\\.|dev\\.balsa\\.(internal\\.|testkit\\.[^.]+$)");
  private static final StackWalker STACK = StackWalker.getInstance();

  /** A request takes a few milliseconds, and the fault may strike at any point on its way. */
  private static final int REQUEST_MICROS_MAX = 4_000;

  private final TestCluster cluster;
  private final RandomGenerator random;
  private final List<Host> hosts;
  private final Balsa observer;
  private final Timeline timeline;
  private final RandomFaults faults;

  /** The places in the application at which a thread has waited since the last fault began. */
  private final Set<String> callSites = new HashSet<>();

  /** Completes with the next victim, and stays complete while its fault lasts. */
  private CompletableFuture<Host> chosen = new CompletableFuture<>();

  /** How many more waits choose no victim, or a negative number if they are not being counted. */
  private int waits = -1;

  ApplicationFaults(
      TestCluster cluster,
      RandomGenerator random,
      List<Host> hosts,
      Balsa observer,
      Timeline timeline) {
    this.cluster = cluster;
    this.random = random;
    this.hosts = hosts;
    this.observer = observer;
    this.timeline = timeline;
    this.faults = new RandomFaults(cluster, random, timeline::fault);
  }

  /** Notes that a thread of a process is about to wait. */
  void onWait(SimulatedProcess process) {
    boolean isNew = STACK.walk(ApplicationFaults::callSite).filter(callSites::add).isPresent();
    if (!chosen.isDone() && (waits-- == 0 || (isNew && random.nextInt(4) > 0))) {
      hosts.stream().filter(host -> host.process().equals(process)).forEach(chosen::complete);
    }
  }

  /** Returns the innermost frame of the application, unless the thread is one of the library's. */
  private static Optional<String> callSite(Stream<StackFrame> frames) {
    return frames
        .filter(frame -> !NOT_APPLICATION.matcher(frame.getClassName()).lookingAt())
        .findFirst()
        .map(frame -> frame.getClassName() + frame.getMethodName() + frame.getByteCodeIndex());
  }

  /** Injects the next fault, and returns when it is over. */
  void next() {
    Host victim = awaitVictim();
    callSites.clear();
    // About half of the outages outlast the lease.
    Duration outage = Duration.ofMillis(random.nextLong(2_000L * cluster.leaseSeconds()));
    Runnable pass = () -> pass(outage);
    if (random.nextInt(4) == 0) {
      // Together with a victim that is a member, this often takes the majority.
      List<Host> others = hosts.stream().filter(host -> !host.equals(victim)).toList();
      faults.strike(victim, others.isEmpty() ? pass : () -> faults.strike(any(others), pass));
    } else {
      faults.strike(victim, pass);
    }
  }

  /**
   * Waits until a process makes a call: any call after a while, or one that no process has made
   * during the last fault. A moment that was chosen by time alone would rarely fall between two
   * calls that follow each other closely, and almost never into the code that recovers from the
   * previous fault.
   */
  private Host awaitVictim() {
    chosen = new CompletableFuture<>();
    waits = -1;
    cluster.await(chosen, Duration.ofMillis(random.nextInt(CALM_MILLIS_MAX)));
    if (random.nextInt(3) == 0) {
      // A member without an application makes no calls.
      chosen.complete(any(hosts));
    }
    waits = random.nextInt(WAITS_MAX);
    cluster.await(chosen, Duration.ofMillis(CALM_MILLIS_MAX));
    chosen.complete(any(hosts));
    if (random.nextBoolean()) {
      cluster.advance(Duration.ofNanos(1000L * random.nextInt(REQUEST_MICROS_MAX)));
    }
    return chosen.join();
  }

  private Host any(List<Host> candidates) {
    return candidates.get(random.nextInt(candidates.size()));
  }

  private void pass(Duration outage) {
    cluster.advance(outage);
    if (random.nextBoolean()) {
      timeline.fault("the cluster compacts its history");
      var compaction = new CompactionRequest(cluster.revision());
      var unused = ((RemoteBalsa) observer).backend().writeIdempotent(compaction);
      cluster.advance(Duration.ofMillis(100));
    }
  }
}
