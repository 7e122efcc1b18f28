package example;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import dev.balsa.Balsa;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.recipes.Subscription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One worker of a job scheduler. Jobs are divided into shards, each of which is a queue. Every
 * worker registers itself, and an elected leader assigns the shards to the registered workers.
 */
final class Scheduler {
  static final List<String> SHARDS = List.of("0", "1", "2", "3", "4", "5");
  static final int ATTEMPTS_MAX = 5;

  private static final System.Logger LOG = System.getLogger("scheduler");

  /** Does the work of a job. After a crash it may get a job again, so it must be idempotent. */
  interface Handler {
    void handle(String job, int attempt) throws Exception;
  }

  /** How a job ended. Each job gets exactly one result. */
  record Result(String job, String worker, boolean succeeded) {}

  private final Balsa balsa;
  private final String name;
  private final Handler handler;
  private final Map<String, Future<?>> consumers = new HashMap<>();
  private final CompletableFuture<Void> terminated;

  private Scheduler(Balsa balsa, String name, Handler handler) {
    this.balsa = balsa;
    this.name = name;
    this.handler = handler;
    this.terminated = balsa.terminated().copy();
  }

  static void submit(Balsa balsa, String job) {
    jobs(balsa, SHARDS.get(Math.floorMod(job.hashCode(), SHARDS.size()))).put(job);
  }

  /** Maps each shard to the name of its worker. */
  static DistributedMap<String, String> owners(Balsa balsa) {
    return balsa.map("owners", String.class);
  }

  static DistributedQueue<Result> results(Balsa balsa) {
    return balsa.queue("results", Result.class);
  }

  private static DistributedQueue<String> jobs(Balsa balsa, String shard) {
    return balsa.queue("jobs-" + shard, String.class);
  }

  /**
   * Starts a worker, which runs until {@code balsa} is closed.
   *
   * @return a future that completes when the worker can no longer work; close {@code balsa} then
   */
  static CompletableFuture<Void> start(Balsa balsa, String name, Handler handler) {
    Scheduler worker = new Scheduler(balsa, name, handler);
    DistributedMap<String, String> workers = balsa.map("workers", String.class);
    worker.dependOn(workers.register(name, "ready").terminated());
    worker.dependOn(owners(balsa).follow(worker::consumeOwnShards).terminated());

    LeaderElection election = balsa.election("scheduler");
    AtomicReference<Subscription> leading = new AtomicReference<>();
    election.onFollower(token -> {
      Subscription assigning = leading.getAndSet(null);
      if (assigning != null) { // null if onLeader was skipped or has thrown
        assigning.close();
      }
    });
    Subscription candidacy =
        election.onLeader(hold -> leading.set(workers.follow(live -> worker.assign(hold, live))));
    worker.dependOn(candidacy.terminated());
    election.campaign(name);
    return worker.terminated;
  }

  /** Runs on the leader. If it throws, {@code follow} calls it again. */
  private void assign(Hold leadership, Map<String, String> workers) {
    List<String> names = List.copyOf(workers.keySet());
    Map<String, String> owners = new TreeMap<>();
    for (int i = 0; i < SHARDS.size() && !names.isEmpty(); i++) {
      owners.put(SHARDS.get(i), names.get(i % names.size()));
    }
    balsa.runInTransaction(tx -> {
      tx.require(leadership); // a leader that was paused and replaced writes nothing
      owners(balsa).within(tx).putAll(owners);
    });
    LOG.log(INFO, "{0} assigned the shards to {1}", name, names);
  }

  private void consumeOwnShards(Map<String, String> owners) {
    for (String shard : SHARDS) {
      boolean isOwn = name.equals(owners.get(shard));
      if (isOwn && !consumers.containsKey(shard)) {
        CompletableFuture<Void> consumer = balsa.runAsync(() -> consume(shard));
        consumers.put(shard, consumer);
        dependOn(consumer);
      } else if (!isOwn && consumers.containsKey(shard)) {
        consumers.remove(shard).cancel(true); // interrupts it
      }
    }
  }

  private void consume(String shard) throws InterruptedException {
    while (true) {
      Delivery<String> job = jobs(balsa, shard).receive();
      try (job) { // closing a job that is not done retries it after 1, 2, 4, ... seconds
        process(job);
      } catch (InterruptedException shardMoved) {
        throw shardMoved;
      } catch (Exception failure) {
        LOG.log(WARNING, "attempt {0} in shard {1} failed: {2}", job.attempt(), shard, failure);
      }
    }
  }

  private void process(Delivery<String> job) throws Exception {
    boolean mayRun = job.attempt() <= ATTEMPTS_MAX;
    if (mayRun) {
      handler.handle(job.value(), job.attempt());
    }
    balsa.runInTransaction(tx -> {
      tx.done(job); // fails if another worker has taken the job over
      results(balsa).within(tx).put(new Result(job.value(), name, mayRun));
    });
  }

  /** Ends this worker when one of its parts ends, unless the worker itself has canceled it. */
  private void dependOn(CompletableFuture<Void> part) {
    part.whenComplete((nothing, failure) -> {
      if (failure == null) {
        terminated.complete(null);
      } else if (!(failure instanceof CancellationException)) {
        terminated.completeExceptionally(failure);
      }
    });
  }
}
