package dev.balsa.bench.curator;

import static dev.balsa.bench.curator.Workload.Threads.MANY_EACH;
import static dev.balsa.bench.curator.Workload.Threads.MANY_IN_ONE;
import static dev.balsa.bench.curator.Workload.Threads.ONE;
import static dev.balsa.bench.curator.Workload.Threads.ONE_EACH;

import dev.balsa.bench.curator.Client.Claim;
import dev.balsa.bench.curator.Client.Medium;
import java.util.Collections;
import java.util.List;

/**
 * One row of the benchmark.
 *
 * @param name selects it on the command line, together with others of the same recipe
 */
record Workload(String name, String title, Threads threads, Load load) {
  /** The threads that repeat the operation. */
  enum Threads {
    /** One thread in the first client. */
    ONE,
    /** One thread in each client, like single-threaded processes. */
    ONE_EACH,
    /** The given number of threads in each client. */
    MANY_EACH,
    /** As many threads in all, but in the first client. */
    MANY_IN_ONE;

    /** Returns the client of each thread. */
    List<Client> of(List<Client> clients, int perClient) {
      return switch (this) {
        case ONE -> clients.subList(0, 1);
        case ONE_EACH -> clients;
        case MANY_EACH ->
            Collections.nCopies(perClient, clients).stream().flatMap(List::stream).toList();
        case MANY_IN_ONE -> Collections.nCopies(perClient * clients.size(), clients.getFirst());
      };
    }
  }

  @FunctionalInterface
  interface Load {
    /** Returns the operations per second. Throws if a result is wrong. */
    double measure(Turn turn) throws Exception;
  }

  private static final Load LOCKING = turn -> turn.handovers(Claim.LOCK);

  static final List<Workload> ALL =
      List.of(
          new Workload("lock", "lock handovers, three clients", MANY_EACH, LOCKING),
          new Workload("lock", "lock handovers, one client", MANY_IN_ONE, LOCKING),
          new Workload("lock", "lock handovers, one thread in each client", ONE_EACH, LOCKING),
          new Workload("lock", "uncontended lock and unlock, one thread", ONE, grants(Claim.LOCK)),
          new Workload(
              "read-write-lock", "reads and writes, 3 to 1", MANY_EACH, Turn::readsAndWrites),
          new Workload("semaphore", "semaphore of 3 permits", MANY_EACH, grants(Claim.PERMIT)),
          new Workload(
              "election",
              "changes of the leader",
              ONE_EACH,
              turn -> turn.handovers(Claim.LEADERSHIP)),
          new Workload("registration", "registration and removal", ONE, grants(Claim.REGISTRATION)),
          new Workload("counter", "counter increments", MANY_EACH, Turn::increments),
          new Workload("value", "from a value to a listener", ONE, deliveries(Medium.VALUE)),
          new Workload("map", "from a map to a listener", ONE, deliveries(Medium.MAP)),
          new Workload("map", "reads from a local cache", ONE, Turn::cachedReads),
          new Workload("queue", "queue, put and take", MANY_EACH, Turn::putsAndTakes),
          new Workload("queue", "from a queue to a taker", ONE, deliveries(Medium.QUEUE)),
          new Workload("queue", "acknowledged queue", ONE, deliveries(Medium.ACKNOWLEDGED_QUEUE)),
          new Workload("queue", "queue, 10 ms delay", ONE, deliveries(Medium.DELAY_QUEUE)),
          new Workload("barrier", "latch, closed and opened", ONE_EACH, Turn::latches),
          new Workload("barrier", "double barrier, entered and left", ONE_EACH, Turn::barriers));

  private static Load grants(Claim claim) {
    return turn -> turn.grants(claim, claim == Claim.PERMIT ? Client.PERMITS : 1);
  }

  private static Load deliveries(Medium medium) {
    return turn -> turn.deliveries(medium);
  }
}
