package dev.balsa.lab.load;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RequestOp;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that send slow requests, or requests with long answers, and often do not wait for the
 * answer. Each request writes a key of its own besides, so that the records show whether a refused
 * request happened all the same. Safe for use by many threads.
 */
public final class HeavyRequests implements AutoCloseable {
  /** The prefix of all keys of these clients. */
  public static final String PREFIX = "heavy/";

  /** The prefix of the keys that each request writes once. */
  public static final String WRITTEN = PREFIX + "written/";

  private static final String VALUES = PREFIX + "values/";
  private static final int VALUES_COUNT = 8;
  private static final int VALUE_LENGTH = 20_000;

  /** Most of these answers are longer than a server sends. */
  private static final int LONG_READS_MAX = 120;

  /** Each takes as long as it takes to look at every key of the other clients. */
  private static final int SLOW_READS_MAX = 30;

  private static final long TIMEOUT_MILLIS = 5_000;
  private static final long PREPARE_MILLIS = 20_000;
  private static final long REST_NANOS = 400_000_000;

  private final List<NodeClient> clients;
  private final WriteLedger book = new WriteLedger();
  private final WorkerThreads workers = new WorkerThreads();
  private final AtomicLong sent = new AtomicLong();

  /** Starts one client for each kind of request. */
  public HeavyRequests(List<NodeClient> clients, long seed) {
    this.clients = List.copyOf(clients);
    workers.start("long answers", () -> longAnswers(new SplittableRandom(seed * 31 + 7)));
    workers.start("slow requests", () -> slowRequests(new SplittableRandom(seed * 31 + 8)));
  }

  private void longAnswers(SplittableRandom random) {
    String value = "v".repeat(VALUE_LENGTH);
    for (int i = 0; i < VALUES_COUNT && !workers.isStopping(); ) {
      if (any(random).put(VALUES + i, value, PREPARE_MILLIS).done()) {
        i++;
      }
    }
    RangeRequest read = RangeRequest.prefix(Bytes.utf8(VALUES));
    while (!workers.isStopping()) {
      send(random, read, 1 + random.nextInt(LONG_READS_MAX));
    }
  }

  /** Sorts all that other clients have written, again and again. */
  private void slowRequests(SplittableRandom random) {
    RangeRequest read =
        RangeRequest.prefix(Bytes.utf8(Writers.PREFIX))
            .sorted(RangeRequest.SortTarget.VALUE, RangeRequest.SortOrder.DESCEND)
            .withLimit(1);
    while (!workers.isStopping()) {
      send(random, read, 1 + random.nextInt(SLOW_READS_MAX));
    }
  }

  private void send(SplittableRandom random, RangeRequest read, int reads) {
    long number = sent.getAndIncrement();
    String key = WRITTEN + number;
    String value = "h" + number;
    List<RequestOp> operations = new ArrayList<>();
    operations.add(NodeClient.putting(key, value));
    for (int i = 0; i < reads; i++) {
      operations.add(read);
    }
    boolean patient = random.nextBoolean();
    long timeoutMillis = patient ? TIMEOUT_MILLIS : 1 + random.nextLong(TIMEOUT_MILLIS / 10);
    book.note(key, value, any(random).transaction(operations, timeoutMillis));
    LockSupport.parkNanos(random.nextLong(REST_NANOS));
  }

  private NodeClient any(SplittableRandom random) {
    return clients.get(random.nextInt(clients.size()));
  }

  /** The outcomes of their writes. */
  public WriteLedger book() {
    return book;
  }

  @Override
  public void close() {
    finish();
  }

  /** Lets every request that is on its way end, and stops. Idempotent. */
  public void finish() {
    workers.finish();
  }
}
