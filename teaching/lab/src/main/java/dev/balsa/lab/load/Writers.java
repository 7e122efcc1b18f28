package dev.balsa.lab.load;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Threads that write at a steady rate, each key once, to nodes drawn at random, and record the
 * results. At intervals they read acknowledged writes back. Safe for use by many threads.
 */
public final class Writers implements AutoCloseable {
  /** The prefix of all writers' keys. */
  public static final String PREFIX = "torture/";

  private static final long TIMEOUT_MILLIS = 5_000;
  private static final int READ_BACK_EVERY = 16;

  private final List<NodeClient> clients;
  private final WriteLedger book = new WriteLedger();
  private final WorkerThreads workers = new WorkerThreads();
  private final AtomicLong lastSuccessBegunNanos = new AtomicLong(System.nanoTime());
  private final List<String> faults = new ArrayList<>();
  private final long periodNanos;
  private final long seed;

  /**
   * Starts them.
   *
   * @param perSecond writes per second of all threads together, as far as the cluster keeps up
   */
  public Writers(List<NodeClient> clients, int count, int perSecond, long seed) {
    this.clients = List.copyOf(clients);
    this.periodNanos = TimeUnit.SECONDS.toNanos(1) * count / perSecond;
    this.seed = seed;
    for (int i = 0; i < count; i++) {
      int number = i;
      workers.start("writer " + number, () -> write(number));
    }
  }

  private void write(int number) {
    SplittableRandom random = new SplittableRandom(seed + number);
    long next = System.nanoTime();
    String lastKey = "";
    for (long count = 0; !workers.isStopping(); count++) {
      String key = PREFIX + number + "/" + count;
      String value = "v" + seed + "." + number + "." + count;
      long begun = System.nanoTime();
      Reply reply = any(random).put(key, value, TIMEOUT_MILLIS);
      book.note(key, value, reply);
      if (reply.done()) {
        lastKey = key;
        lastSuccessBegunNanos.accumulateAndGet(begun, Math::max);
      }
      if (count % READ_BACK_EVERY == 0 && !lastKey.isEmpty()) {
        readBack(any(random), lastKey);
      }
      next = Math.max(next + periodNanos, System.nanoTime() - TimeUnit.SECONDS.toNanos(1));
      LockSupport.parkNanos(next - System.nanoTime());
    }
  }

  private NodeClient any(SplittableRandom random) {
    return clients.get(random.nextInt(clients.size()));
  }

  private void readBack(NodeClient client, String key) {
    String expected = book.acknowledgedValue(key);
    if (client.range(key, TIMEOUT_MILLIS) instanceof Reply.Done done
        && expected != null
        && !expected.equals(done.value())) {
      synchronized (faults) {
        faults.add("read " + done.value() + " at " + key + ", acknowledged was " + expected);
      }
    }
  }

  /** The outcomes of their writes. */
  public WriteLedger book() {
    return book;
  }

  /** When the latest write that was acknowledged had been begun, as {@link System#nanoTime}. */
  public long lastSuccessBegunNanos() {
    return lastSuccessBegunNanos.get();
  }

  /** Linearizable reads that contradicted earlier acknowledged writes. */
  public List<String> faults() {
    synchronized (faults) {
      return List.copyOf(faults);
    }
  }

  @Override
  public void close() {
    finish();
  }

  /** Lets every write that is on its way end, and stops. Idempotent. */
  public void finish() {
    workers.finish();
  }
}
