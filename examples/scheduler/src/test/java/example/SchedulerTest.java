package example;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.balsa.Balsa;
import dev.balsa.recipes.PartitionGroup;
import dev.balsa.testkit.BalsaTest;
import dev.balsa.testkit.TestCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@BalsaTest(members = 1)
class SchedulerTest {
  private final Map<String, Balsa> workers = new HashMap<>();
  private final Map<String, Future<?>> terminations = new HashMap<>();
  private final List<String> attempts = new ArrayList<>();
  private TestCluster cluster;
  private Balsa observer;

  @BeforeEach
  void startWorkers(TestCluster started) {
    cluster = started;
    observer = cluster.member(1);
    for (String name : List.of("a", "b", "c")) {
      workers.put(name, cluster.client());
      terminations.put(name, Scheduler.start(workers.get(name), name, this::handle));
    }
    cluster.advance(ofSeconds(2));
    assertEquals(workers.keySet(), owners(observer));
  }

  private void handle(String job, int attempt) {
    attempts.add(job);
    if (job.equals("broken") || (job.startsWith("flaky") && attempt == 1)) {
      throw new IllegalStateException("planted");
    }
  }

  static Set<String> owners(Balsa balsa) {
    PartitionGroup shards = Scheduler.shards(balsa);
    Map<Integer, String> owners = shards.owners();
    return owners.size() == shards.size() ? Set.copyOf(owners.values()) : Set.of();
  }

  private List<Scheduler.Result> results() {
    return List.copyOf(Scheduler.results(observer).asBlockingQueue());
  }

  @Test
  void eachJobHasOneResultAlthoughOneWorkerPausesAndAnotherDies() {
    List<String> jobs = IntStream.range(10, 30).mapToObj(i -> "flaky-" + i).toList();
    jobs.forEach(job -> Scheduler.submit(observer, job));
    cluster.pause(workers.get("a"));
    cluster.advance(ofSeconds(15));
    assertEquals(Set.of("b", "c"), owners(observer));

    cluster.kill(workers.get("b"));
    cluster.resume(workers.get("a"));
    cluster.advance(ofSeconds(30));
    assertEquals(Set.of("a", "c"), owners(observer));
    assertEquals(jobs, results().stream().map(Scheduler.Result::job).sorted().toList());
    assertFalse(terminations.get("a").isDone());
  }

  @Test
  void brokenJobIsRetriedWithDelaysAndThenGivenUp() {
    Scheduler.submit(observer, "broken");
    cluster.advance(ofSeconds(5));
    assertEquals(List.of(), results());
    cluster.advance(ofMinutes(1));
    assertEquals(Scheduler.ATTEMPTS_MAX, attempts.size());
    assertEquals(List.of(false), results().stream().map(Scheduler.Result::succeeded).toList());
  }

  @Test
  void workersCarryOnAfterOutageOfCluster() {
    Scheduler.submit(observer, "flaky");
    cluster.kill(1);
    cluster.advance(ofMinutes(1));
    cluster.start(1);
    observer = cluster.member(1);
    cluster.advance(ofSeconds(30));
    assertEquals(workers.keySet(), owners(observer));
    assertEquals(1, results().size());
    terminations.values().forEach(termination -> assertFalse(termination.isDone()));
  }

  @Test
  void nextWorkerOfAShardStartsAfterThePreviousOneHasStopped() {
    workers.values().forEach(Balsa::close);
    List<String> events = new ArrayList<>();
    Balsa slow = cluster.client();
    Scheduler.start(
        slow,
        "slow",
        (job, attempt) -> {
          try {
            slow.sleep(ofMinutes(1));
          } finally {
            slow.sleep(ofSeconds(3));
            events.add("stopped");
          }
        });
    Scheduler.submit(observer, "job");
    Scheduler.submit(observer, "job");
    cluster.advance(ofSeconds(1));
    Scheduler.start(cluster.client(), "next", (job, attempt) -> events.add("started"));
    slow.close();
    cluster.advance(ofSeconds(10));
    assertEquals(List.of("stopped", "started", "started"), events);
  }

  @Test
  void workerStopsAfterTheLossOfItsShardEvenIfTheHandlerHidesTheInterrupt() {
    workers.values().forEach(Balsa::close);
    Balsa worker = cluster.client();
    Scheduler.start(
        worker,
        "worker",
        (job, attempt) -> {
          try {
            worker.sleep(ofSeconds(attempt == 1 ? 60 : 0));
          } catch (InterruptedException interrupt) {
            throw new IllegalStateException(interrupt);
          }
        });
    Scheduler.submit(observer, "job");
    cluster.advance(ofSeconds(1));
    cluster.isolate(worker);
    cluster.advance(ofSeconds(15));
    cluster.heal();
    cluster.advance(ofSeconds(30));
    assertEquals(List.of(new Scheduler.Result("job", "worker", true)), results());
  }

  @Test
  void closedWorkerHandsOverAtOnce() {
    workers.get("a").close();
    cluster.advance(ofSeconds(1));
    assertEquals(Set.of("b", "c"), owners(observer));
  }
}
