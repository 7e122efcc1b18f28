package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.exception.RejectedException;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.recipes.Delivery;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.DistributedSet;
import dev.balsa.recipes.IdGenerator;
import dev.balsa.recipes.MapChange;
import dev.balsa.recipes.NearCache;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import dev.balsa.testkit.RecipeRun;
import dev.balsa.testkit.RecipeRun.Program;
import dev.balsa.testkit.RecipeRun.Step;
import dev.balsa.testkit.SeededClusters;
import dev.balsa.testkit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Model-based tests of the recipes that do not use a hold. */
@FaultsTest
@CampaignPart("recipes")
class DataSeedsTest {
  /** The number of keys that a client loads with one request. */
  private static final int PAGE_KEYS = 1000;

  /** How long after the last step a listener may still lack a change. */
  private static final int RECONNECT_SECONDS_MAX = 3;

  /** Stands for a key before its first write, which a read within its bound may not see yet. */
  private static final long ABSENT = -1;

  /** Checks that calls receive consecutive sequence numbers, starting at 1. */
  private static final class Sequence {
    private final TreeSet<Long> completed = new TreeSet<>(Set.of(0L));
    private long begun;

    void take(Supplier<Long> call) {
      long before = completed.last();
      begun++;
      try {
        long place = call.get();
        assertThat(place)
            .as("each call counts once, in real-time order")
            .isBetween(before + 1, begun);
        assertThat(completed.add(place)).as("sequence numbers are unique").isTrue();
      } catch (RejectedException nothingHappened) {
        begun--;
        throw nothingHappened;
      }
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void counterLatchAndIds(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Sequence sums = new Sequence();
      Sequence counts = new Sequence();
      Set<Long> ids = new HashSet<>();
      Map<Balsa, IdGenerator> generators = new HashMap<>();
      Step generateIds =
          program -> {
            IdGenerator generator =
                generators.computeIfAbsent(program.balsa, balsa -> balsa.ids("i"));
            List<Long> own = Stream.generate(generator::next).limit(300).toList();
            assertThat(own).as("IDs increase and are unique").isSorted().allMatch(ids::add);
          };
      List<Step> calls =
          List.of(
              program -> sums.take(() -> program.balsa.counter("c").addAndGet(1)),
              program -> counts.take(() -> 99_999 - program.balsa.latch("l", 99_999).countDown()),
              generateIds);
      run.play(program -> {
        for (int i = run.random.nextInt(8); i >= 0; i--) {
          calls.get(run.random.nextInt(calls.size())).run(program);
        }
      });
      Balsa member = run.cluster.member(1);
      assertThat(member.counter("c").get()).isBetween(sums.completed.last(), sums.begun);
      assertThat(99_999 - member.latch("l", 99_999).count())
          .isBetween(counts.completed.last(), counts.begun);
      member.ids("i").clear();
      assertThat(member.ids("i").next()).isOne();
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void transfersPreserveTotalBalance(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      run.play(program -> {
        for (int i = run.random.nextInt(8); i >= 0; i--) {
          program.balsa.runInTransaction(tx -> {
            var accounts = program.balsa.map("a", Integer.class).within(tx).asMap();
            accounts.merge("" + run.random.nextInt(4), -1, Integer::sum);
            accounts.merge("" + run.random.nextInt(4), 1, Integer::sum);
          });
        }
      });
      var balances = run.cluster.member(1).map("a", Integer.class).all().values();
      assertThat(balances.stream().reduce(Integer::sum)).contains(0);
    }
  }

  /** Each transaction claims the first free number, so it depends only on an absent key. */
  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void transactions(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Sequence places = new Sequence();
      AtomicLong names = new AtomicLong();
      run.play(program ->
          places.take(() -> {
            long known = places.completed.last();
            return program.balsa.transaction(tx -> {
              DistributedSet<Long> claimed = program.balsa.set("s", Long.class).within(tx);
              assertThat(known == 0 || claimed.contains(known))
                  .as("acknowledged writes are visible")
                  .isTrue();
              long number = known + 1;
              while (!claimed.add(number)) {
                number++;
              }
              program
                  .balsa
                  .map("m", Long.class)
                  .within(tx)
                  .put("" + number, names.incrementAndGet());
              program.sleep(50);
              return number;
            });
          }));
      assertThat(run.history("m/").map(Change::revision))
          .as("all or nothing")
          .isEqualTo(run.history("/set/s/").map(Change::revision).toList());
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void takes(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      AtomicLong next = new AtomicLong();
      AtomicInteger pending = new AtomicInteger();
      List<Long> taken = new ArrayList<>();
      run.play(program -> {
        DistributedQueue<Long> queue = program.balsa.queue("q", Long.class);
        if (run.random.nextBoolean()) {
          queue.put(next.incrementAndGet());
        } else {
          pending.incrementAndGet();
          Optional.ofNullable(run.withTimeout(queue::poll)).ifPresent(taken::add);
          pending.decrementAndGet();
        }
      });
      List<Change> changes = run.history("/queue/q/ready/").toList();
      // A take claims an element by deleting it, or by rewriting it along with a marker.
      assertThat(values(changes.stream().map(Change::after)).stream().distinct())
          .as("first in, first out")
          .startsWith(
              values(changes.stream().map(Change::before)).stream()
                  .distinct()
                  .toArray(Long[]::new));
      List<Long> removed =
          values(changes.stream().filter(change -> change.after() == null).map(Change::before));
      assertThat(taken)
          .as("at most once")
          .doesNotHaveDuplicates()
          .isSubsetOf(removed)
          .hasSizeGreaterThanOrEqualTo(removed.size() - pending.get());
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void shortDelays(long seed) throws InterruptedException {
    try (RecipeRun run = new RecipeRun(seed)) {
      AtomicLong next = new AtomicLong();
      Map<Long, Duration> earliest = new HashMap<>();
      List<Long> added = new ArrayList<>();
      run.play(program -> {
        DistributedQueue<Long> queue = program.balsa.queue("q", Long.class);
        Duration delay = Duration.ofMillis(Seeds.around(run.random, 20, 1000) + 1L);
        if (run.random.nextInt(3) == 0) {
          long element = next.incrementAndGet();
          earliest.put(element, run.cluster.elapsed().plus(delay));
          queue.put(element, delay);
          added.add(element);
          return;
        }
        try (Delivery<Long> job = queue.receive(Duration.ofSeconds(3))) {
          if (job != null) {
            assertThat(run.cluster.elapsed())
                .as("no element is early")
                .isGreaterThanOrEqualTo(earliest.get(job.value()));
            if (run.random.nextBoolean()) {
              job.done();
            } else {
              Duration end = run.cluster.elapsed().plus(delay);
              job.redeliverAfter(delay);
              earliest.merge(job.value(), end, (old, now) -> old.compareTo(now) > 0 ? old : now);
            }
          }
        }
      });
      DistributedQueue<Long> queue = run.cluster.member(1).queue("q", Long.class);
      while (queue.size() > 0) {
        queue.take();
      }
      Stream<Change> removals =
          run.history("/queue/q/ready/").filter(change -> change.after() == null);
      assertThat(values(removals.map(Change::before)))
          .as("no move overwrites an element")
          .containsAll(added);
    }
  }

  private static List<Long> values(Stream<@Nullable KeyValue> pairs) {
    return pairs.filter(Objects::nonNull).map(pair -> Long.valueOf(pair.value().utf8())).toList();
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void timeToLive(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      AtomicLong names = new AtomicLong();
      run.play(program -> {
        DistributedMap<String, Long> map = program.balsa.map("m", Long.class);
        String key = "" + names.incrementAndGet();
        Duration timeToLive = SeededClusters.duration(run.random);
        Duration earliest = run.cluster.elapsed().plus(timeToLive);
        map.put(key, 1L, timeToLive);
        while (map.local(key).value() != null) {
          program.sleep(300);
        }
        assertThat(run.cluster.elapsed())
            .as("no entry expires early")
            .isGreaterThanOrEqualTo(earliest);
      });
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void listeners(long seed) {
    record Heard(long after, List<MapChange<String, Integer>> changes) {
      long last() {
        return changes.isEmpty() ? after : changes.getLast().revision();
      }
    }
    try (RecipeRun run = new RecipeRun(seed)) {
      Map<Program, Heard> heard = new LinkedHashMap<>();
      AtomicLong revision = new AtomicLong();
      run.always(() -> revision.set(run.revision()));
      run.playWithoutFinalWrite(program -> {
        DistributedMap<String, Integer> map = program.balsa.map("m", Integer.class);
        if (!heard.containsKey(program)) {
          long current = run.random.nextBoolean() ? revision.get() : map.page(1).revision();
          long after = Math.max(0, current - run.random.nextInt(3));
          Heard own = new Heard(after, new ArrayList<>());
          heard.put(program, own);
          map.listen(
              after,
              change -> {
                run.check(
                    !(change instanceof MapChange.Gap) || own.last() < run.compactRevision(),
                    "only a compaction causes a gap");
                own.changes.add(change);
              });
        }
        if (run.random.nextInt(10) == 0) {
          map.clear();
        } else {
          map.put("" + run.random.nextInt(5), run.random.nextInt(1000));
        }
      });
      // A client whose last fault has just ended may still be reconnecting. No write helps it.
      long end = run.history("m/").mapToLong(Change::revision).max().orElseThrow();
      run.within(
          RECONNECT_SECONDS_MAX,
          "a listener catches up",
          () ->
              heard.keySet().stream()
                  .filter(Program::isAlive)
                  .allMatch(program -> heard.get(program).last() >= end));
      heard.forEach((program, own) -> {
        String property = "a listener receives the history, or a gap after a compaction";
        List<Change> expected =
            new ArrayList<>(
                run.history("m/").filter(change -> change.revision() > own.after).toList());
        for (MapChange<String, Integer> change : own.changes) {
          if (change instanceof MapChange.Gap) {
            expected.removeIf(each -> each.revision() <= change.revision());
          } else {
            assertThat(change).as(property).hasToString(text(expected.removeFirst()));
          }
        }
        assertThat(expected.stream().limit(1)).as(property).noneMatch(missed -> program.isAlive());
      });
    }
  }

  /** In a run with faults, a keepalive or a spill usually follows the last change. */
  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void changeNeedsNoLaterEntryToReachListeners(long seed) {
    try (TestCluster cluster = SeededClusters.start(3, seed)) {
      List<MapChange<String, Integer>> heard = new ArrayList<>();
      cluster.member(1).map("m", Integer.class).listen(heard::add);
      for (int count = 1; count <= 6; count++) {
        cluster.member(1 + count % 3).map("m", Integer.class).put("k", count);
        cluster.advance(Duration.ofMillis(500));
        assertThat(heard).as("a listener catches up").hasSize(count);
      }
    }
  }

  private static String text(Change change) {
    String key = change.key().utf8().substring(2);
    String before = change.before() == null ? null : change.before().value().utf8();
    return change.after() == null
        ? new MapChange.Remove<>(change.revision(), key, before).toString()
        : new MapChange.Put<>(change.revision(), key, change.after().value().utf8(), before)
            .toString();
  }

  /** Each key is written once during the load, so that no later change repairs a missed one. */
  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void copiesOfAnySizeMissNoWriteDuringTheirLoad(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    try (TestCluster cluster = SeededClusters.start(1, seed)) {
      DistributedMap<String, Long> map = cluster.member(1).map("m", Long.class);
      for (int size : List.of(Seeds.below(random, PAGE_KEYS), Seeds.above(random, PAGE_KEYS))) {
        LongStream.range(map.size(), size)
            .mapToObj(i -> map.putAsync("" + i, i))
            .toList()
            .forEach(CompletableFuture::join);
        for (Balsa reader : List.of(cluster.member(1), cluster.client(), cluster.etcdClient())) {
          AtomicReference<Map<String, Long>> followed = new AtomicReference<>();
          try (var near = reader.map("m", Long.class).near(ofMinutes(1));
              var subscription = near.follow(followed::set)) {
            var load = reader.async(near::all);
            for (int key = 0; !load.isDone() || followed.get() == null; key++) {
              map.put("" + key, random.nextLong());
            }
            cluster.advance(Duration.ofSeconds(1));
            assertThat(subscription.terminated()).isNotDone();
            assertThat(List.of(near.all(), followed.get())).containsOnly(map.all());
          }
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void nearCache(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Map<Balsa, NearCache<String, Long>> caches = new HashMap<>();
      Map<Balsa, Duration> bounds = new HashMap<>();
      Map<Balsa, Long> seen = new HashMap<>();
      TreeMap<Duration, Long> completed = new TreeMap<>(Map.of(ofMinutes(-1), ABSENT));
      run.cluster.member(1).map("m", Long.class).put("x", 0L);
      seen.put(run.cluster.member(1), 0L);
      completed.put(run.cluster.elapsed(), 0L);
      run.play(program -> {
        Duration bound =
            bounds.computeIfAbsent(program.balsa, balsa -> SeededClusters.duration(run.random));
        var near =
            caches.computeIfAbsent(program.balsa, balsa -> balsa.map("m", Long.class).near(bound));
        if (run.random.nextBoolean()) {
          long written = near.compute("x", number -> number + 1);
          seen.merge(program.balsa, written, Math::max);
          completed.put(run.cluster.elapsed(), written);
        }
        long known = seen.getOrDefault(program.balsa, ABSENT);
        Duration boundWithDrift = bound.plus(bound.dividedBy(100));
        long old = completed.floorEntry(run.cluster.elapsed().minus(boundWithDrift)).getValue();
        long read = Objects.requireNonNullElse(near.get("x"), ABSENT);
        assertThat(read)
            .as("reads show own writes and are monotonic")
            .isGreaterThanOrEqualTo(known);
        assertThat(read).as("reads are no older than the bound").isGreaterThanOrEqualTo(old);
        seen.merge(program.balsa, read, Math::max);
        if (run.random.nextInt(20) == 0) {
          // Another cache of the same map comes and goes.
          try (var second = program.balsa.map("m", Long.class).near(bound)) {
            assertThat(Objects.requireNonNullElse(second.get("x"), ABSENT))
                .isGreaterThanOrEqualTo(old);
          }
        }
      });
    }
  }
}
