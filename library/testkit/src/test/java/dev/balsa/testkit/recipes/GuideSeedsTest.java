package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.balsa.Balsa;
import dev.balsa.exception.HoldEndedException;
import dev.balsa.exception.LockLostException;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.DistributedBarrier;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.DistributedDeque;
import dev.balsa.recipes.DistributedLock;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.DistributedReadWriteLock;
import dev.balsa.recipes.DistributedSemaphore;
import dev.balsa.recipes.DistributedSet;
import dev.balsa.recipes.DistributedValue;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.IdGenerator;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.recipes.MapChange;
import dev.balsa.recipes.MapPage;
import dev.balsa.recipes.PartitionGroup;
import dev.balsa.recipes.PartitionMembership;
import dev.balsa.recipes.PartitionTask;
import dev.balsa.recipes.Registration;
import dev.balsa.recipes.Subscription;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.QuickTest;
import dev.balsa.testkit.ApplicationRun;
import dev.balsa.testkit.SeedRun;
import dev.balsa.testkit.SeedTest;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/**
 * Runs the examples of docs/library under random faults, each with the property that its page
 * promises. {@link GuidePagesTest} checks that the pages show the lines between the markers. Run
 * more seeds with {@code -Dbalsa.seeds=1000}.
 */
@FaultsTest
@SuppressWarnings(
    "try") // The examples are verbatim, and name resources that only the text refers to.
@Execution(CONCURRENT)
@CampaignPart("guide")
class GuideSeedsTest {
  private static final int SEEDS = 3;

  /** For the examples whose known mistakes show in only one of 10 to 20 seeds. */
  private static final int MORE_SEEDS = 20;

  @FunctionalInterface
  private interface Step {
    void run() throws Exception;
  }

  /** The code of a process, which keeps its name across restarts. */
  @FunctionalInterface
  private interface Program {
    void run(Balsa balsa, String name) throws Exception;
  }

  /** One seed, with a process that embeds a member, a client and a client of etcd. */
  private static final class Guide {
    static final List<String> NAMES = List.of("member", "client", "etcd-client");

    final ApplicationRun app;
    private final Set<String> recovered = new HashSet<>();
    private final List<String> violations = new ArrayList<>();

    Guide(ApplicationRun app) {
      this.app = app;
      // Faults last in proportion to the lease, so a short one saves time.
      app.configure(member -> member.leaseTtl(ofSeconds(3)).requestTimeout(ofSeconds(2)));
      app.always("the page's promise", this::hasNoViolation);
    }

    private boolean hasNoViolation() {
      assertThat(violations).isEmpty();
      return true;
    }

    void start(Program program) {
      app.members(1, balsa -> program.run(balsa, NAMES.get(0)));
      app.clients(1, balsa -> program.run(balsa, NAMES.get(1)));
      app.etcdClients(1, balsa -> program.run(balsa, NAMES.get(2)));
    }

    /** Repeats an example in every process, which must complete it again after the faults. */
    void repeat(Program example) {
      start((balsa, name) -> repeat(balsa, name, example));
      app.eventually("every process has recovered", any -> recovered.containsAll(NAMES));
    }

    void repeat(Balsa balsa, String name, Program example) throws Exception {
      while (true) {
        boolean isCalm = app.haveFaultsEnded();
        if (attempt(() -> example.run(balsa, name)) && isCalm) {
          recovered.add(name);
        }
        work(balsa);
      }
    }

    /**
     * Runs a step in another client, until the faults have ended and it has completed once more.
     */
    void produce(Program step) {
      app.clients(
          1,
          balsa -> {
            for (boolean isDone = false; !isDone; work(balsa)) {
              boolean isCalm = app.haveFaultsEnded();
              isDone = attempt(() -> step.run(balsa, "producer")) && isCalm;
            }
            recovered.add("producer");
          });
      app.eventually("the producer has finished", any -> recovered.contains("producer"));
    }

    void work(Balsa balsa) throws InterruptedException {
      balsa.sleep(ofMillis(app.random().nextInt(1, 1000)));
    }

    /** Unlike an assertion, this cannot be caught by an example. */
    void check(boolean holds, String promise) {
      if (!holds) {
        violations.add(promise);
      }
    }
  }

  private static void test(SeedRun run, BiConsumer<Guide, ApplicationRun> description) {
    run.application(app -> description.accept(new Guide(app), app));
  }

  /** Returns false if a step ends with an exception that the guide tells applications to expect. */
  private static boolean attempt(Step step) throws Exception {
    try {
      step.run();
      return true;
    } catch (RequestFailedException
        | LockLostException
        | HoldEndedException
        | TimeoutException expected) {
      return false;
    }
  }

  /** Records the work under holds, and checks the work of those that were closed without a loss. */
  private static final class Resource {
    private record Use(long from, long until, int weight) {}

    private final List<Use> confirmed = new ArrayList<>();
    private final int capacity;
    private long events;

    Resource(int capacity) {
      this.capacity = capacity;
    }

    void confirm(Guide guide, List<Use> uses) {
      confirmed.addAll(uses);
      for (Use use : confirmed) {
        int load =
            confirmed.stream()
                .filter(other -> other.from <= use.from && use.from < other.until)
                .mapToInt(Use::weight)
                .sum();
        guide.check(load <= capacity, "holders exclude each other");
      }
    }
  }

  /** One execution of an example that calls {@code export} or {@code migrate}. */
  private static final class Exporter {
    private final Guide guide;
    private final Balsa balsa;
    private final Resource resource;
    private final List<Resource.Use> uses = new ArrayList<>();

    Exporter(Guide guide, Balsa balsa, Resource resource) {
      this.guide = guide;
      this.balsa = balsa;
      this.resource = resource;
    }

    private void use(int weight) throws InterruptedException {
      long from = resource.events++;
      guide.work(balsa);
      uses.add(new Resource.Use(from, resource.events++, weight));
    }

    private void export(long token) throws InterruptedException {
      use(1);
    }

    private void migrate(long token) throws InterruptedException {
      use(resource.capacity);
    }

    void acquire() throws InterruptedException {
      // recipes/lock.md
      try (Hold hold = balsa.lock("export").acquire()) {
        export(hold.token());
      }
      // end
      resource.confirm(guide, uses);
    }

    void tryAcquire() throws InterruptedException {
      // recipes/lock.md
      DistributedLock lock = balsa.lock("export");
      Thread worker = Thread.currentThread();
      AtomicBoolean isLost = new AtomicBoolean();
      try (Hold hold = lock.tryAcquire(Duration.ofSeconds(5))) {
        if (hold != null) {
          hold.onLost(() -> {
            isLost.set(true);
            worker.interrupt();
          });
          export(hold.token());
        }
      } finally {
        if (isLost.get()) {
          Thread.interrupted(); // clears the interrupt, so that it does not reach the next task
        }
      }
      // end
      resource.confirm(guide, uses);
    }

    void lock() throws InterruptedException {
      // recipes/lock.md
      DistributedLock lock = balsa.lock("export");
      lock.lock();
      try {
        export(lock.current().token());
      } finally {
        lock.unlock(); // throws if the lock was lost
      }
      // end
      resource.confirm(guide, uses);
    }

    void readWriteLock() throws InterruptedException {
      // recipes/lock.md
      DistributedReadWriteLock schema = balsa.readWriteLock("schema");
      try (Hold shared = schema.readLock().acquire()) {
        export(shared.token()); // concurrently with other exports
      }
      try (Hold alone = schema.writeLock().acquire()) {
        migrate(alone.token());
      }
      // end
      resource.confirm(guide, uses);
    }

    void semaphore() throws InterruptedException {
      // recipes/lock.md
      DistributedSemaphore exports = balsa.semaphore("exports", 3);
      try (Hold permit = exports.acquire(1)) {
        export(permit.token()); // at most three in the whole cluster
      }
      // end
      resource.confirm(guide, uses);
    }
  }

  /** An interrupt that outlives the example hits the sleep after it, which fails the test. */
  @SeedTest(seeds = MORE_SEEDS)
  void lock(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          Resource resource = new Resource(1);
          guide.repeat((balsa, name) -> {
            try {
              new Exporter(guide, balsa, resource).tryAcquire();
            } catch (InterruptedException stoppedEarly) {
              throw new TimeoutException("the export was interrupted");
            }
            new Exporter(guide, balsa, resource).lock();
            new Exporter(guide, balsa, resource).acquire();
          });
        });
  }

  /** Books transfers. {@code limits} runs between acquiring the lock and the transaction. */
  private record Teller(Balsa balsa, Pause limits, Set<String> acknowledged) {
    interface Pause {
      void run() throws InterruptedException;
    }

    void book(String transfer) throws InterruptedException {
      // recipes/lock.md
      try (Hold hold = balsa.lock("accounts").acquire()) {
        checkLimits(transfer);
        balsa.runInTransaction(tx -> {
          tx.require(hold); // writes nothing if the lock was lost
          balsa.set("booked", String.class).within(tx).add(transfer);
        });
        acknowledge(transfer); // the transaction has returned, so the transfer is booked
      } catch (HoldEndedException lost) {
        // Only the lock was lost. This is no reason to acknowledge the transfer or to repeat it.
      }
      // end
    }

    private void checkLimits(String transfer) throws InterruptedException {
      limits.run();
    }

    private void acknowledge(String transfer) {
      acknowledged.add(transfer);
    }
  }

  /** About half of the outages outlast the lease. */
  @SeedTest(seeds = MORE_SEEDS)
  void outcomeOfLockedWork(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          // As with a client's defaults, a request that gets no response fails after the lease.
          app.configure(member -> member.leaseTtl(ofSeconds(3)).requestTimeout(ofSeconds(3)));
          AtomicInteger begun = new AtomicInteger();
          Set<String> acknowledged = new HashSet<>();
          Set<String> refused = new HashSet<>();
          guide.repeat((balsa, name) -> {
            String transfer = "transfer-" + begun.incrementAndGet();
            try {
              new Teller(balsa, () -> guide.work(balsa), acknowledged).book(transfer);
            } catch (LockLostException | RejectedException notBooked) {
              refused.add(transfer);
              throw notBooked;
            }
            guide.check(acknowledged.contains(transfer), "no failure is hidden");
          });
          app.always(
              "every acknowledged transfer is booked, and no refused one is",
              balsa -> {
                Set<String> expected = Set.copyOf(acknowledged);
                Set<String> booked = balsa.set("booked", String.class).all();
                return booked.containsAll(expected) && Collections.disjoint(booked, refused);
              });
        });
  }

  /** Unlike a random fault, this outage always begins between the acquisition and the write. */
  @Test
  @QuickTest
  void outageThatOutlastsLeaseDoesNotHideRejectedWrite() {
    try (TestCluster cluster =
        new TestCluster(
            1, 1, member -> member.leaseTtl(ofSeconds(3)).requestTimeout(ofSeconds(5)))) {
      Balsa balsa = cluster.client();
      Teller teller = new Teller(balsa, () -> cluster.isolate(balsa), new HashSet<>());
      assertThatThrownBy(() -> teller.book("4711"))
          .isInstanceOfSatisfying(
              RejectedException.class,
              rejected ->
                  assertThat(rejected.getSuppressed())
                      .hasExactlyElementsOfTypes(HoldEndedException.class));
      assertThat(teller.acknowledged).isEmpty();
      assertThat(cluster.member(1).set("booked", String.class).all()).isEmpty();
    }
  }

  @SeedTest(seeds = SEEDS)
  void readWriteLock(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          Resource resource = new Resource(100);
          guide.repeat((balsa, name) -> new Exporter(guide, balsa, resource).readWriteLock());
        });
  }

  @SeedTest(seeds = SEEDS)
  void semaphore(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          Resource resource = new Resource(3);
          Program export = (balsa, name) -> new Exporter(guide, balsa, resource).semaphore();
          guide.repeat(export);
          app.clients(3, balsa -> guide.repeat(balsa, "other", export));
        });
  }

  // recipes/fencing.md
  class FencedLedger {
    private final List<String> lines = new ArrayList<>();
    private long greatestToken;

    synchronized void append(long token, String line) {
      if (token < greatestToken) {
        throw new IllegalStateException("the lock has passed to another holder");
      }
      greatestToken = token;
      lines.add(line);
    }
  }

  // end

  private record Report(Guide guide, Balsa balsa, FencedLedger ledger, List<Long> counts) {
    void write() throws InterruptedException {
      // recipes/fencing.md
      try (Hold hold = balsa.lock("report").acquire()) {
        export(hold.token()); // the receiver must reject tokens below the greatest that it has seen
        balsa.runInTransaction(tx -> {
          tx.require(hold); // the write happens only if the hold exists when it is applied
          balsa.counter("reports").within(tx).add(1);
        });
      }
      // end
      guide.check(counts.getFirst().equals(counts.getLast()), "no earlier holder counts a report");
    }

    private void export(long token) throws InterruptedException {
      counts.add(balsa.counter("reports").get());
      try {
        ledger.append(token, "begin " + token);
        guide.work(balsa);
        ledger.append(token, "end " + token);
      } catch (IllegalStateException fenced) {
        return;
      }
      String previous = ledger.lines.get(ledger.lines.size() - 2);
      guide.check(previous.equals("begin " + token), "exports do not interleave");
      counts.add(balsa.counter("reports").get());
    }
  }

  @SeedTest(seeds = SEEDS)
  void fencing(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          FencedLedger ledger = new FencedLedger();
          guide.repeat(
              (balsa, name) -> new Report(guide, balsa, ledger, new ArrayList<>()).write());
        });
  }

  @SeedTest(seeds = SEEDS)
  void asynchronousCall(SeedRun run) {
    test(
        run,
        (guide, app) ->
            guide.repeat((balsa, name) -> {
              CompletableFuture<Void> report = new TimedReport(guide, balsa).start();
              // The example can complete again only if no call that timed out has kept the lock.
              if (report.handle((nothing, failure) -> failure).get() != null) {
                throw new TimeoutException();
              }
            }));
  }

  private record TimedReport(Guide guide, Balsa balsa) {
    CompletableFuture<Void> start() {
      // recipes/README.md
      CompletableFuture<Void> report =
          balsa.runAsync(() -> {
            try (Hold hold = balsa.lock("report").acquire()) {
              export(hold.token());
            }
          });
      report.orTimeout(1, TimeUnit.SECONDS);
      // end
      return report;
    }

    private void export(long token) throws InterruptedException {
      guide.work(balsa);
    }
  }

  private record Candidate(Guide guide, Balsa balsa, List<Hold> terms, List<Hold> running) {
    Candidate campaign() {
      // recipes/election.md
      LeaderElection election = balsa.election("scheduler");
      election.onLeader(hold -> {
        try {
          startScheduler(hold); // its transactions call tx.require(hold)
          while (election.isLeader()) {
            balsa.sleep(Duration.ofSeconds(1)); // is interrupted when the leadership ends
          }
        } finally {
          stopScheduler();
        }
      });
      election.campaign();
      // end
      return this;
    }

    private void startScheduler(Hold hold) {
      guide.check(running.isEmpty(), "the scheduler stops before it starts again");
      running.add(hold);
      terms.add(hold);
    }

    private void stopScheduler() {
      running.clear();
    }
  }

  @SeedTest(seeds = SEEDS)
  void election(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          List<Hold> terms = new ArrayList<>();
          Map<String, Candidate> live = new HashMap<>();
          guide.start((balsa, name) -> {
            Candidate earlier =
                live.put(name, new Candidate(guide, balsa, terms, new ArrayList<>()));
            if (earlier != null) {
              terms.removeAll(earlier.running); // a dead process does not notice its loss
            }
            live.get(name).campaign();
          });
          app.always("one leader", () -> terms.stream().filter(Hold::isHeld).count() <= 1);
          app.eventually(
              "one scheduler runs, and is the leader",
              any -> {
                var holds = live.values().stream().flatMap(each -> each.running.stream()).toList();
                return holds.size() == 1 && holds.getFirst().isHeld();
              });
        });
  }

  private static Registration<String> register(Balsa balsa) {
    // recipes/registration.md
    DistributedMap<String, String> services = balsa.map("services", String.class);
    Registration<String> registration = services.register("billing-1", "10.0.0.7:8080");
    // end
    return registration;
  }

  private static void invoice(Balsa balsa, Registration<String> registration) {
    // recipes/registration.md
    Hold hold = registration.hold();
    if (hold != null) {
      balsa.runInTransaction(tx -> {
        tx.require(hold); // the write happens only while this process owns the entry
        balsa.counter("invoices").within(tx).add(1);
      });
    }
    // end
  }

  @SeedTest(seeds = SEEDS)
  void registration(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          Map<String, Registration<String>> live = new HashMap<>();
          guide.start((balsa, name) -> {
            live.remove(name);
            Registration<String> registration = register(balsa);
            live.put(name, registration);
            List<Hold> unconfirmed = new ArrayList<>();
            guide.repeat(
                balsa,
                name,
                (same, _) -> {
                  Hold hold = registration.hold();
                  long before = balsa.counter("invoices").get();
                  guide.work(balsa);
                  long after = balsa.counter("invoices").get();
                  // The owner's own write may take effect after its outcome was reported as
                  // unknown.
                  long ownMax = Collections.frequency(unconfirmed, hold);
                  guide.check(
                      hold == null || !hold.isHeld() || after - before <= ownMax,
                      "only the owner writes");
                  Hold fence = registration.hold();
                  try {
                    invoice(balsa, registration);
                  } catch (UnknownOutcomeException unknown) {
                    unconfirmed.add(fence);
                    throw unknown;
                  }
                });
          });
          app.eventually(
              "one process owns the entry",
              balsa ->
                  balsa.map("services", String.class).containsKey("billing-1")
                      && live.values().stream().filter(each -> each.hold() != null).count() == 1);
        });
  }

  private static Supplier<List<Object>> follow(Balsa balsa) throws InterruptedException {
    // recipes/follow.md
    AtomicReference<Map<String, String>> addresses = new AtomicReference<>(Map.of());
    Subscription subscription = balsa.map("services", String.class).follow(addresses::set);
    // end
    // recipes/follow.md
    AtomicInteger limit = new AtomicInteger(100);
    Subscription following =
        balsa.value("limit", Integer.class).follow(value -> limit.set(value.orElse(100)));
    if (!following.awaitFirstCall(Duration.ofSeconds(30))) {
      throw new IllegalStateException("cannot read the limit");
    }
    // end
    return () -> List.of(addresses.get(), limit.get());
  }

  @SeedTest(seeds = SEEDS)
  void follow(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          Map<String, Supplier<List<Object>>> states = new HashMap<>();
          guide.start((balsa, name) -> {
            states.remove(name);
            while (!states.containsKey(name)) {
              boolean isCalm = app.haveFaultsEnded();
              try {
                states.put(name, follow(balsa));
              } catch (IllegalStateException _) {
                guide.check(!isCalm, "the first state arrives unless there is a fault");
              }
            }
          });
          guide.produce((balsa, name) -> {
            int number = app.random().nextInt(50);
            balsa.map("services", String.class).put("service-" + number, "address");
            balsa.map("services", String.class).remove("service-" + number / 2);
            balsa.value("limit", Integer.class).set(number);
          });
          app.eventually(
              "every process has the current state",
              balsa -> {
                Object services = balsa.map("services", String.class).all();
                List<Object> state = List.of(services, balsa.value("limit", Integer.class).get());
                return states.keySet().containsAll(Guide.NAMES)
                    && states.values().stream().allMatch(each -> each.get().equals(state));
              });
        });
  }

  private static Map<String, Long> listen(Balsa balsa) {
    Map<String, Long> index = new HashMap<>();
    // recipes/follow.md
    DistributedMap<String, Long> prices = balsa.map("prices", Long.class);
    Subscription subscription =
        prices.listen(change -> {
          switch (change) {
            case MapChange.Put<String, Long> put -> index.put(put.key(), put.value());
            case MapChange.Remove<String, Long> remove -> index.remove(remove.key());
            case MapChange.Gap<String, Long> gap -> {
              index.clear();
              index.putAll(prices.all());
            }
          }
        });
    // end
    return index;
  }

  @SeedTest(seeds = MORE_SEEDS)
  void listeners(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          // A gap needs an outage that outlasts the connection, and a failed read a second outage.
          app.configure(member -> member.leaseTtl(ofSeconds(8)).requestTimeout(ofSeconds(1)));
          AtomicInteger started = new AtomicInteger();
          List<Long> written = new ArrayList<>();
          Map<String, BooleanSupplier> isComplete = new HashMap<>();
          guide.start((balsa, name) -> {
            isComplete.put(name, () -> false);
            Map<String, Long> index = listen(balsa);
            int earlier = started.get();
            isComplete.put(
                name,
                () -> written.stream().allMatch(n -> n <= earlier || index.containsKey("" + n)));
          });
          guide.produce((balsa, name) -> {
            long number = started.incrementAndGet();
            balsa.map("prices", Long.class).put("" + number, number);
            written.add(number);
          });
          app.eventually(
              "every index has the changes since its listener was added",
              any -> isComplete.values().stream().allMatch(BooleanSupplier::getAsBoolean));
        });
  }

  @SeedTest(seeds = SEEDS)
  void nearCache(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          List<Instant> written = new ArrayList<>();
          guide.produce((balsa, name) -> {
            balsa.map("prices", Long.class).put("coffee", written.size() + 1L);
            written.add(balsa.clock().instant());
          });
          guide.repeat((balsa, name) -> {
            Instant bound = balsa.clock().instant().minusMillis(1001);
            // recipes/follow.md
            var prices =
                balsa.map("prices", Long.class).near(Duration.ofSeconds(1)); // keep this object
            prices.put("tea", 3L);
            Long price = prices.get("tea");
            // end
            assertThat(price).isEqualTo(3);
            assertThat(Optional.ofNullable(prices.get("coffee")).orElse(0L))
                .isGreaterThanOrEqualTo(written.stream().filter(bound::isAfter).count());
          });
        });
  }

  @SeedTest(seeds = SEEDS)
  void timeToLive(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          AtomicReference<Instant> validUntil = new AtomicReference<>(Instant.MIN);
          guide.produce((balsa, name) -> {
            Instant start = balsa.clock().instant();
            // recipes/time-to-live.md
            DistributedMap<String, String> codes = balsa.map("login-codes", String.class);
            codes.put("ann", "381 204", Duration.ofSeconds(30));
            // end
            validUntil.set(start.plusSeconds(30));
            // recipes/time-to-live.md
            DistributedMap<String, String> issued = balsa.map("login-codes", String.class);
            boolean isAccepted = issued.compareAndSetKeepingTtl("ann", "381 204", "used");
            // end
            assertThat(isAccepted && "381 204".equals(codes.get("ann"))).isFalse();
          });
          app.always(
              "the code does not expire early",
              balsa -> {
                Instant until = validUntil.get();
                return balsa.map("login-codes", String.class).containsKey("ann")
                    || balsa.clock().instant().isAfter(until);
              });
          app.eventually("it expires", balsa -> balsa.map("login-codes", String.class).size() == 0);
        });
  }

  @SeedTest(seeds = SEEDS)
  void renewal(SeedRun run) {
    test(
        run,
        (guide, app) ->
            guide.repeat((balsa, name) -> {
              balsa.map("sessions", String.class).put("ann", name, Duration.ofMinutes(30));
              // recipes/time-to-live.md
              DistributedMap<String, String> sessions = balsa.map("sessions", String.class);
              boolean isSignedIn = sessions.setTimeToLive("ann", Duration.ofMinutes(30));
              Optional<Duration> left = sessions.timeToLive("ann");
              // end
              guide.check(isSignedIn, "a live session can be renewed");
              guide.check(left.orElseThrow().toMinutes() > 25, "a renewed session has its time");
            }));
  }

  @SeedTest(seeds = SEEDS)
  void rateLimit(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          Map<Long, Integer> allowed = new HashMap<>();
          guide.repeat((balsa, name) -> {
            for (int i = 0; i < 10; i++) {
              // recipes/time-to-live.md
              long minute = balsa.clock().millis() / 60_000;
              boolean isAllowed =
                  balsa.counter("requests:ann:" + minute).addAndGet(1, Duration.ofMinutes(2))
                      <= 100;
              // end
              int count = allowed.merge(minute, isAllowed ? 1 : 0, Integer::sum);
              guide.check(count <= 100, "a minute has at most 100 requests");
            }
          });
        });
  }

  /** A stream of orders, of which each is its partition and its offset. */
  private record OrderStream(Balsa balsa, Map<Integer, List<Long>> shipped) {
    private String awaitOrder(int partition, long offset) throws InterruptedException {
      balsa.sleep(ofMillis(200));
      return partition + " " + offset;
    }

    private void ship(String order) {
      String[] fields = order.split(" ", 2);
      List<Long> offsets =
          shipped.computeIfAbsent(Integer.valueOf(fields[0]), _ -> new ArrayList<>());
      long offset = Long.parseLong(fields[1]);
      assertThat(offset == 0 || offsets.contains(offset - 1)).as("no order is skipped").isTrue();
      offsets.add(offset);
    }

    PartitionMembership consume() {
      // recipes/partitions.md
      PartitionGroup group = balsa.partitions("orders", 12);
      PartitionTask consumer =
          (partition, hold) -> {
            DistributedCounter checkpoint = balsa.counter("orders-" + partition);
            LongConsumer save =
                offset ->
                    balsa.runInTransaction(tx -> {
                      tx.require(hold); // a former owner writes nothing
                      checkpoint.within(tx).set(offset);
                    });
            long next = checkpoint.get();
            try {
              while (true) {
                ship(awaitOrder(partition, next)); // is interrupted when the partition must move
                if (++next % 100 == 0) {
                  save.accept(next);
                }
              }
            } finally {
              Thread.interrupted(); // clears the interrupt, which would reject the write
              save.accept(next);
            }
          };
      PartitionMembership membership = group.join(consumer);
      // end
      return membership;
    }
  }

  @SeedTest(seeds = SEEDS)
  void partitions(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          Map<Integer, List<Long>> shipped = new HashMap<>();
          Map<String, PartitionMembership> memberships = new HashMap<>();
          guide.start(
              (balsa, name) -> memberships.put(name, new OrderStream(balsa, shipped).consume()));
          app.eventually(
              "the shares are even, and every partition has shipped an order",
              _ ->
                  shipped.size() == 12
                      && memberships.values().stream().allMatch(each -> each.owned().size() == 4));
        });
  }

  @Test
  void partitionsRepeatNoOrderInAPlannedMove() {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      Map<Integer, List<Long>> shipped = new HashMap<>();
      Balsa first = cluster.client();
      new OrderStream(first, shipped).consume();
      cluster.advance(ofSeconds(1));
      new OrderStream(cluster.client(), shipped).consume();
      cluster.advance(ofSeconds(1));
      first.close();
      cluster.advance(ofSeconds(2));

      assertThat(shipped.values())
          .hasSize(12)
          .allSatisfy(offsets -> assertThat(offsets).contains(12L).doesNotHaveDuplicates());
    }
  }

  @SeedTest(seeds = SEEDS)
  void latch(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          Set<String> loaded = new HashSet<>();
          Set<String> finished = new HashSet<>();
          for (String ownPart : List.of("a", "b")) {
            String otherPart = ownPart.equals("a") ? "b" : "a";
            Program load =
                (balsa, name) -> {
                  balsa.sleep(ofSeconds(ownPart.equals("a") ? 0 : app.random().nextInt(20)));
                  loaded.add(ownPart);
                  // recipes/latch-and-barrier.md
                  balsa.latch("loaded-" + ownPart, 1).countDown();
                  boolean isComplete =
                      balsa.latch("loaded-" + otherPart, 1).await(Duration.ofMinutes(5));
                  // end
                  assertThat(isComplete).isTrue();
                  assertThat(loaded).hasSize(2);
                  finished.add(ownPart);
                };
            app.clients(
                1,
                balsa -> {
                  while (!attempt(() -> load.run(balsa, ownPart))) {
                    guide.work(balsa);
                  }
                });
          }
          app.eventually("both processes continue", any -> finished.size() == 2);
        });
  }

  @SeedTest(seeds = SEEDS)
  void barrier(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          Map<Long, Set<String>> passed = new HashMap<>();
          Map<String, Set<String>> companies = new HashMap<>();
          guide.repeat((balsa, name) -> {
            // The processes that are in the barrier with this one, or have been since it arrived.
            Set<String> company = new HashSet<>(companies.keySet());
            companies.values().forEach(each -> each.add(name));
            companies.put(name, company);
            // recipes/latch-and-barrier.md
            DistributedBarrier step = balsa.barrier("step", 2);
            long round =
                step.await(Duration.ofMinutes(1)); // returns when a second party waits, too
            // end
            assertThat(passed.computeIfAbsent(round, first -> new HashSet<>()).add(name)).isTrue();
            assertThat(passed.get(round)).hasSizeLessThanOrEqualTo(2);
            assertThat(companies.remove(name))
                .as("nobody passes alone")
                .anyMatch(not(name::equals));
          });
        });
  }

  @SeedTest(seeds = SEEDS)
  void queue(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          AtomicInteger begun = new AtomicInteger();
          List<String> added = new ArrayList<>();
          guide.produce((balsa, name) -> {
            // Some orders stay behind, because each execution of the example adds one and ships
            // one.
            String order = "order-" + begun.incrementAndGet();
            balsa.queue("orders", String.class).put(order);
            added.add(order);
          });
          guide.repeat((balsa, name) -> {
            // recipes/queue.md
            DistributedQueue<String> orders = balsa.queue("orders", String.class);
            DistributedSet<String> shipped = balsa.set("shipped", String.class);
            orders.put("4711");

            try (Delivery<String> order = orders.receive(Duration.ofSeconds(30))) {
              if (order != null) {
                balsa.runInTransaction(tx -> {
                  tx.done(order); // both happen, or neither
                  shipped.within(tx).add(order.value());
                });
              }
            }
            // end
          });
          app.eventually(
              "every order is shipped",
              balsa -> balsa.set("shipped", String.class).all().containsAll(added));
        });
  }

  @SeedTest(seeds = SEEDS)
  void delayedElement(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          List<Instant> puts = new ArrayList<>();
          AtomicInteger taken = new AtomicInteger();
          // A process that dies in take() loses its reminder, which another one would wait for.
          guide.produce((balsa, name) -> {
            puts.add(balsa.clock().instant());
            balsa.queue("reminders", String.class).put("call Bob", ofSeconds(20));
          });
          guide.repeat((balsa, name) -> {
            if (guide.recovered.contains(name)) {
              return; // Instances compete, so a faster one would always get the next reminder.
            }
            puts.add(balsa.clock().instant());
            // recipes/queue.md
            DistributedQueue<String> reminders = balsa.queue("reminders", String.class);
            reminders.put("call Ann", Duration.ofSeconds(20));
            String reminder = reminders.take(); // returns after about 21 seconds
            // end
            assertThat(balsa.clock().instant())
                .isAfterOrEqualTo(puts.get(taken.getAndIncrement()).plusSeconds(20));
          });
        });
  }

  private record Shipper(Guide guide, Balsa balsa, List<String> attempts) {
    void consume() throws InterruptedException {
      // recipes/queue.md
      DistributedQueue<String> orders = balsa.queue("orders", String.class);
      DistributedQueue<String> failed = balsa.queue("failed-orders", String.class);
      try (Delivery<String> order = orders.receive()) {
        if (order.attempt() > 3) {
          balsa.runInTransaction(tx -> {
            tx.done(order);
            failed.within(tx).put(order.value());
          });
        } else {
          ship(order.value());
          order.done();
        }
      }
      // end
    }

    private void ship(String order) throws InterruptedException {
      attempts.add(order);
      guide.check(attempts.stream().filter(order::equals).count() <= 3, "at most three attempts");
      guide.work(balsa);
      if (order.startsWith("bad")) {
        throw new ArithmeticException(order);
      }
    }
  }

  @SeedTest(seeds = SEEDS)
  void failingElement(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          AtomicInteger begun = new AtomicInteger();
          List<String> added = new ArrayList<>();
          List<String> attempts = new ArrayList<>();
          guide.produce((balsa, name) -> {
            String order =
                (app.random().nextInt(4) == 0 ? "bad-" : "good-") + begun.incrementAndGet();
            balsa.queue("orders", String.class).put(order);
            added.add(order);
          });
          guide.start((balsa, name) -> {
            while (true) {
              try {
                attempt(() -> new Shipper(guide, balsa, attempts).consume());
              } catch (ArithmeticException failed) {
                // The queue retries it.
              }
            }
          });
          app.eventually(
              "every order is shipped or set aside, and none is set aside twice",
              balsa -> {
                var failed =
                    List.copyOf(balsa.queue("failed-orders", String.class).asBlockingQueue());
                return balsa.queue("orders", String.class).size() == 0
                    && Set.copyOf(failed).size() == failed.size()
                    && added.stream()
                        .allMatch(each ->
                            failed.contains(each)
                                || (each.startsWith("good") && attempts.contains(each)));
              });
        });
  }

  @SeedTest(seeds = SEEDS)
  void firstSteps(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          AtomicInteger begun = new AtomicInteger();
          Set<Long> counts = new HashSet<>();
          guide.repeat((balsa, name) -> {
            begun.incrementAndGet();
            // README.md
            record Order(String item, int count) {}

            DistributedMap<String, Order> orders = balsa.map("orders", Order.class);
            orders.put("4711", new Order("tea", 2));
            Order order = orders.get("4711"); // sees every write that has completed

            long hits = balsa.counter("hits").addAndGet(1); // counts once, even if it is resent

            try (Hold hold = balsa.lock("billing").acquire()) {
              orders.remove("4711"); // the lock is released after the block
            }
            // end
            // client.md
            try (Hold hold = balsa.lock("nightly-report").acquire()) {
              balsa.counter("reports").add(1);
            }
            // end
            assertThat(counts.add(hits)).isTrue();
            assertThat(hits).isLessThanOrEqualTo(begun.get());
            assertThat(balsa.counter("reports").get()).isBetween(1L, (long) begun.get());
          });
        });
  }

  private record Order(String item, int count) {}

  private static long useStructures(Balsa balsa) {
    // data.md
    DistributedValue<Integer> limit = balsa.value("limit", Integer.class);
    limit.compute(n -> n == null ? 10 : n + 1); // atomic; the function may run again

    DistributedMap<String, Order> orders = balsa.map("orders", Order.class);
    orders.put("eu/4711", new Order("tea", 2));
    ConcurrentMap<String, Order> view = orders.asMap();

    DistributedDeque<String> jobs = balsa.deque("jobs", String.class);
    jobs.addLast("ship eu/4711");
    String job = jobs.pollFirst(); // null if the deque is empty

    long hits = balsa.counter("hits").addAndGet(1);
    IdGenerator ids = balsa.ids("orders"); // keep it: it reserves 1,000 IDs at a time
    balsa.set("tags", String.class).add("new");
    // end
    // data.md
    MapPage<String, Order> page = orders.pageWithPrefix("eu/", 500);
    Map<String, Order> index = new HashMap<>(page.entries());
    while (page.hasNext()) {
      page = page.next();
      index.putAll(page.entries());
    }
    Subscription changes = orders.listen(page.revision(), System.out::println);
    // end
    changes.close();
    // data.md
    balsa.runInTransaction(tx -> {
      jobs.within(tx).addLast("refund eu/4711");
      orders.within(tx).remove("eu/4711");
    });
    // end
    return ids.next();
  }

  @SeedTest(seeds = SEEDS)
  void dataStructures(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          AtomicInteger begun = new AtomicInteger();
          Set<Long> ids = new HashSet<>();
          guide.repeat((balsa, name) -> {
            begun.incrementAndGet();
            assertThat(ids.add(useStructures(balsa))).isTrue();
            int completed = ids.size();
            assertThat(balsa.value("limit", Integer.class).get() - 9)
                .isBetween(completed, begun.get());
          });
        });
  }

  private static ServiceRegistry joinRegistry(Balsa balsa) {
    // migrating.md
    ServiceRegistry billing = new ServiceRegistry(balsa, "billing");
    Registration<ServiceRegistry.Instance> self =
        billing.register("billing-1", new ServiceRegistry.Instance("10.0.0.7", 8080));
    Optional<ServiceRegistry.Instance> target = billing.next(); // empty if none is known
    // end
    return billing;
  }

  @SeedTest(seeds = SEEDS)
  void serviceRegistry(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          Map<String, ServiceRegistry> registries = new HashMap<>();
          Map<String, Integer> ports = new HashMap<>(Map.of("billing-1", 8080));
          guide.start((balsa, name) -> {
            int port = app.random().nextInt(10_000, Integer.MAX_VALUE);
            ports.put(name, port);
            while (!attempt(() -> registries.put(name, joinRegistry(balsa)))) {
              guide.work(balsa);
            }
            registries.get(name).register(name, new ServiceRegistry.Instance(name, port));
          });
          app.eventually(
              "every process finds exactly the live instances",
              any ->
                  registries.size() == Guide.NAMES.size()
                      && registries.values().stream()
                          .allMatch(each -> portsOf(each).equals(Set.copyOf(ports.values()))));
        });
  }

  private static Set<Integer> portsOf(ServiceRegistry registry) {
    Set<Integer> ports = new HashSet<>();
    IntStream.range(0, 10).forEach(i -> registry.next().ifPresent(each -> ports.add(each.port())));
    return ports;
  }

  private static void startReports(Balsa balsa) {
    // migrating.md
    DistributedQueue<String> requests = balsa.queue("report-requests", String.class);
    LeaderTask.Work writeReports =
        hold -> {
          while (!Thread.currentThread().isInterrupted()) { // until the leadership ends
            try (Delivery<String> request = requests.receive()) {
              balsa.runInTransaction(tx -> {
                tx.require(hold); // writes nothing if another process leads by now
                tx.done(request);
                balsa.map("reports", String.class).within(tx).put(request.value(), "done");
              });
            }
          }
        };
    LeaderTask task = new LeaderTask(balsa, "reports", "billing-1", writeReports);
    // end
  }

  @SeedTest(seeds = SEEDS)
  void leaderTask(SeedRun run) {
    test(
        run,
        (guide, app) -> {
          AtomicInteger begun = new AtomicInteger();
          List<String> requested = new ArrayList<>();
          guide.start((balsa, name) -> startReports(balsa));
          guide.produce((balsa, name) -> {
            String request = "request-" + begun.incrementAndGet();
            balsa.queue("report-requests", String.class).put(request);
            requested.add(request);
          });
          app.eventually(
              "every request has a report",
              balsa -> balsa.map("reports", String.class).all().keySet().containsAll(requested));
        });
  }
}
