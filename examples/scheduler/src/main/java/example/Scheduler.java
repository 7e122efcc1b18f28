package example;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

import dev.balsa.Balsa;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.PartitionGroup;
import java.util.concurrent.CompletableFuture;

/**
 * One worker of a job scheduler. Jobs are divided into shards, each of which is a queue. The
 * workers divide the shards among themselves as the partitions of a group.
 */
final class Scheduler {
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

  private Scheduler(Balsa balsa, String name, Handler handler) {
    this.balsa = balsa;
    this.name = name;
    this.handler = handler;
  }

  static void submit(Balsa balsa, String job) {
    jobs(balsa, shards(balsa).partitionOf(job)).put(job);
  }

  static PartitionGroup shards(Balsa balsa) {
    return balsa.partitions("shards", 6);
  }

  static DistributedQueue<Result> results(Balsa balsa) {
    return balsa.queue("results", Result.class);
  }

  private static DistributedQueue<String> jobs(Balsa balsa, int shard) {
    return balsa.queue("jobs-" + shard, String.class);
  }

  /**
   * Starts a worker, which runs until {@code balsa} is closed.
   *
   * @return a future that completes when the worker can no longer work; close {@code balsa} then
   */
  static CompletableFuture<Void> start(Balsa balsa, String name, Handler handler) {
    Scheduler worker = new Scheduler(balsa, name, handler);
    var membership = shards(balsa).join(name, worker::consume);
    return membership.terminated().thenCompose(_ -> balsa.terminated());
  }

  /** Runs for each shard of this worker, until the shard must move and Balsa interrupts it. */
  private void consume(int shard, Hold hold) throws InterruptedException {
    LOG.log(INFO, "{0} has the shard {1}", name, shard);
    while (hold.isHeld()) { // a handler may hide the interrupt
      Delivery<String> job = jobs(balsa, shard).receive();
      try (job) { // closing a job that is not done retries it after 1, 2, 4, ... seconds
        process(job, hold);
      } catch (InterruptedException shardMoved) {
        throw shardMoved;
      } catch (Exception failure) {
        LOG.log(WARNING, "attempt {0} in shard {1} failed: {2}", job.attempt(), shard, failure);
      }
    }
  }

  private void process(Delivery<String> job, Hold hold) throws Exception {
    boolean mayRun = job.attempt() <= ATTEMPTS_MAX;
    if (mayRun) {
      handler.handle(job.value(), job.attempt());
    }
    balsa.runInTransaction(tx -> {
      tx.require(hold); // fails if this worker has lost the shard
      tx.done(job); // fails if another worker has taken the job over
      results(balsa).within(tx).put(new Result(job.value(), name, mayRun));
    });
  }
}
