package dev.balsa.bench.recipes;

import static java.util.stream.Collectors.toMap;

import dev.balsa.DistributedMachine;
import dev.balsa.Machine;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.recipes.DistributedLock;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.PartitionGroup;
import dev.balsa.recipes.PartitionTask;
import dev.balsa.recipes.Subscription;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

/**
 * One row of the benchmark.
 *
 * @param goal the most that an operation may cost
 * @param scale the number of operations in a slice, as a multiple of the number of puts in a slice
 */
record Workload(String name, Shape shape, Counts goal, double scale, Setup setup) {
  /**
   * The cost of one operation, which does not depend on the speed of the machine.
   *
   * @param entries the log entries that it proposes
   * @param reads linearizable reads, each of which waits for a round of messages
   */
  record Counts(double entries, double reads) {
    static final Counts NONE = new Counts(0, 0);

    /** Allows for what operations share, such as a lease or a block of IDs. */
    private static final double SHARED_MAX = 0.05;

    boolean meets(Counts goal) {
      return entries <= goal.entries + SHARED_MAX && reads <= goal.reads + SHARED_MAX;
    }
  }

  /** The threading of a workload and its baseline. */
  enum Shape {
    /** Many threads that use distinct names, compared with puts from the same number of threads. */
    PARALLEL,
    /** One thread per member, compared with sequential puts from one thread. */
    CONTENDED,
    /**
     * One thread, compared with sequential puts. Its requests are batched as timing allows, so its
     * goal is the least that it can cost, and is not checked.
     */
    SERIAL,
    /** One thread that sends no requests. */
    LOCAL
  }

  /**
   * One thread of a slice.
   *
   * @param name the name of its data structures
   * @param open collects the resources to close after the slice
   */
  record Client(EmbeddedMember balsa, String name, int operations, List<AutoCloseable> open) {
    DistributedMap<String, Integer> map() {
      return balsa.map(name, Integer.class);
    }

    DistributedQueue<Integer> queue(int elements) {
      DistributedQueue<Integer> queue = balsa.queue(name, Integer.class);
      IntStream.range(0, elements).forEach(queue::put);
      return queue;
    }
  }

  /** Prepares a thread; this time is not measured. */
  @FunctionalInterface
  interface Setup {
    Operation of(Client client) throws InterruptedException;
  }

  @FunctionalInterface
  interface Operation {
    void run(int number) throws InterruptedException;
  }

  /** A state machine with commands in JSON. */
  static class JsonSum implements Machine<JsonSum.Add, Long, Long> {
    record Add(int amount) {}

    private long sum;

    @Override
    public Long apply(Add command) {
      sum += command.amount();
      return sum;
    }

    @Override
    public Long save() {
      return sum;
    }

    @Override
    public void load(Long saved) {
      sum = saved;
    }
  }

  /** A state machine whose commands are raw bytes. */
  static final class TextSum implements Machine<byte[], Long, Long> {
    private long sum;

    @Override
    public Long apply(byte[] command) {
      sum += Integer.parseInt(new String(command, StandardCharsets.UTF_8));
      return sum;
    }

    @Override
    public Long save() {
      return sum;
    }

    @Override
    public void load(Long saved) {
      sum = saved;
    }
  }

  static final Setup PUT =
      client -> {
        var map = client.map();
        return i -> map.put("key", i);
      };

  static final List<Workload> ALL =
      List.of(
          parallel(
              "lock: acquire and close",
              new Counts(2, 0),
              client -> locking(client.balsa.lock(client.name))),
          new Workload(
              "lock: next owner",
              Shape.CONTENDED,
              new Counts(2, 0),
              0.3,
              client -> locking(client.balsa.lock("contended"))),
          new Workload("lock: enter again", Shape.LOCAL, Counts.NONE, 1, Workload::reentering),
          new Workload(
              "isHeld",
              Shape.LOCAL,
              Counts.NONE,
              1,
              client -> {
                Hold hold = client.balsa.lock(client.name).acquire();
                client.open.add(hold);
                return i -> expect(hold.isHeld());
              }),
          parallel(
              "read-write lock",
              new Counts(2, 0),
              client -> {
                var lock = client.balsa.readWriteLock(client.name);
                return i -> (i % 2 == 0 ? lock.readLock() : lock.writeLock()).acquire().close();
              }),
          parallel(
              "semaphore",
              new Counts(2, 0),
              client -> {
                var semaphore = client.balsa.semaphore(client.name, 3);
                return i -> semaphore.acquire(1).close();
              }),
          parallel(
              "counter: add",
              new Counts(1, 0),
              client -> {
                var counter = client.balsa.counter(client.name);
                return i -> counter.add(1);
              }),
          new Workload(
              "ids: next",
              Shape.PARALLEL,
              Counts.NONE,
              200,
              client -> {
                var ids = client.balsa.ids(client.name);
                return i -> ids.next();
              }),
          parallel("queue: put", new Counts(1, 0), client -> client.queue(0)::put),
          parallel(
              "queue: take",
              new Counts(1, 0),
              client -> {
                var queue = client.queue(client.operations);
                return i -> queue.take();
              }),
          parallel(
              "queue: receive and done",
              new Counts(2, 0),
              client -> {
                var queue = client.queue(client.operations);
                return i -> Objects.requireNonNull(queue.receive(Duration.ZERO)).done();
              }),
          parallel(
              "set: add",
              new Counts(1, 0),
              client -> {
                var set = client.balsa.set(client.name, Integer.class);
                set.clear();
                return i -> expect(set.add(i));
              }),
          parallel(
              "transaction",
              new Counts(1, 1),
              client -> {
                var map = client.map();
                return i ->
                    client.balsa.transaction(tx -> {
                      map.within(tx).put("key", i);
                      return Optional.ofNullable(map.within(tx).get("other"));
                    });
              }),
          parallel(
              "put with time to live",
              new Counts(1, 0),
              client -> {
                var map = client.map();
                return i -> map.put("key", i, Duration.ofSeconds(10));
              }),
          parallel(
              "putAll of 10 with time to live",
              new Counts(1, 0),
              client -> {
                var map = client.map();
                var entries = IntStream.range(0, 10).boxed().collect(toMap(i -> "k" + i, i -> i));
                return _ -> map.putAll(entries, Duration.ofSeconds(10));
              }),
          parallel(
              "time to live: set",
              new Counts(1, 0),
              client -> {
                var map = client.map();
                map.put("key", 1);
                return _ -> expect(map.setTimeToLive("key", Duration.ofMinutes(10)));
              }),
          parallel(
              "time to live: read",
              new Counts(0, 2),
              client -> {
                var map = client.map();
                map.put("key", 1, Duration.ofMinutes(10));
                return _ -> expect(map.timeToLive("key").isPresent());
              }),
          parallel(
              "one counter with time to live",
              new Counts(1, 0),
              client -> {
                var counter = client.balsa.counter("window");
                return _ -> counter.addAndGet(1, Duration.ofSeconds(10));
              }),
          parallel(
              "follow: first state",
              new Counts(0, 1),
              client -> {
                var map = client.map();
                return _ -> {
                  try (var subscription = map.follow(_ -> {})) {
                    expect(subscription.awaitFirstCall(Duration.ofMinutes(1)));
                  }
                };
              }),
          rebalancing(64),
          rebalancing(4096),
          parallel(
              "put, 100 listeners elsewhere",
              new Counts(1, 0),
              client -> listening(client, ".quiet")),
          parallel(
              "put, 100 listeners that hear", new Counts(1, 0), client -> listening(client, "")),
          new Workload(
              "near cache: get",
              Shape.LOCAL,
              Counts.NONE,
              1,
              client -> {
                var near = client.map().near(Duration.ofSeconds(1));
                near.put("key", 7);
                return i -> expect(near.get("key") != null);
              }),
          parallel(
              "state machine: JSON",
              new Counts(1, 0),
              client -> adding(client.balsa.machine(JsonSum.class))),
          parallel(
              "state machine: raw bytes",
              new Counts(1, 0),
              client -> {
                var sum = client.balsa.machine(TextSum.class);
                return i -> sum.apply(Integer.toString(i).getBytes(StandardCharsets.UTF_8));
              }));

  private static final int LISTENERS = 100;

  private static Workload parallel(String name, Counts goal, Setup setup) {
    return new Workload(name, Shape.PARALLEL, goal, 1 / (goal.entries + goal.reads), setup);
  }

  /** A second instance joins and leaves in turn, and each operation moves half the partitions. */
  private static Workload rebalancing(int size) {
    Setup setup =
        client -> {
          Semaphore assigned = new Semaphore(0);
          PartitionTask task = (_, _) -> assigned.release();
          PartitionGroup group = client.balsa.partitions(client.name + "." + size, size);
          Deque<Subscription> instances = new ArrayDeque<>(List.of(group.join(task)));
          client.open.add(() -> instances.forEach(Subscription::close));
          assigned.acquire(size);
          return i -> {
            if (i % 2 == 0) {
              instances.addLast(group.join(task));
            } else {
              instances.removeLast().close();
            }
            assigned.acquire(size / 2);
          };
        };
    Counts goal = new Counts(3, 0);
    return new Workload("partitions: rebalance " + size, Shape.SERIAL, goal, 8.0 / size, setup);
  }

  private static Operation locking(DistributedLock lock) {
    return i -> lock.acquire().close();
  }

  private static Operation reentering(Client client) {
    DistributedLock lock = client.balsa.lock(client.name);
    expect(lock.tryLock());
    client.open.add(lock.current());
    return i -> {
      expect(lock.tryLock());
      lock.unlock();
    };
  }

  /** Spreads the listeners over the maps of the clients. */
  private static Operation listening(Client client, String suffix) throws InterruptedException {
    for (int i = Integer.parseInt(client.name); i < LISTENERS; i += RecipeRunner.THREADS) {
      client.open.add(client.balsa.map(client.name + suffix, Integer.class).listen(change -> {}));
    }
    return PUT.of(client);
  }

  private static Operation adding(DistributedMachine<JsonSum.Add, Long> machine) {
    return i -> machine.apply(new JsonSum.Add(i));
  }

  private static void expect(boolean response) {
    if (!response) {
      throw new IllegalStateException("a benchmark operation returned an unexpected result");
    }
  }
}
