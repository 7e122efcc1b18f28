package dev.balsa.testkit.recipes;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.DistributedSet;
import dev.balsa.recipes.MapChange;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.QuickTest;
import dev.balsa.testkit.RecipeRun;
import dev.balsa.testkit.RecipeRun.Program;
import dev.balsa.testkit.SeededClusters;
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
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Model-based tests of the recipes that do not use a hold. */
@FaultsTest
class DataSeedsTest {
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

  static Stream<Change> history(RecipeRun run, String prefix) {
    return SeededClusters.changes(((EmbeddedMember) run.cluster.member(1)).store().view(), 1)
        .filter(change -> change.key().utf8().startsWith(prefix));
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void counterLatchAndIds(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Sequence sums = new Sequence();
      Sequence counts = new Sequence();
      Set<Long> ids = new HashSet<>();
      run.play(program -> {
        switch (run.random.nextInt(3)) {
          case 0 -> sums.take(() -> program.balsa.counter("c").addAndGet(1));
          case 1 -> counts.take(() -> 9999 - program.balsa.latch("l", 9999).countDown());
          default ->
              assertThat(ids.add(program.balsa.ids("i").next())).as("IDs are unique").isTrue();
        }
      });
    }
  }

  /** Each transaction claims the first free number, so it depends only on an absent key. */
  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  @QuickTest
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
      assertThat(history(run, "m/").map(Change::revision))
          .as("all or nothing")
          .isEqualTo(history(run, "/set/s/").map(Change::revision).toList());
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
      List<Long> removed = values(history(run, "/queue/q/ready/").map(Change::before));
      assertThat(values(history(run, "/queue/q/ready/").map(Change::after)))
          .as("first in, first out")
          .startsWith(removed.toArray(Long[]::new));
      assertThat(taken)
          .as("at most once")
          .doesNotHaveDuplicates()
          .isSubsetOf(removed)
          .hasSizeGreaterThanOrEqualTo(removed.size() - pending.get());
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
    record Heard(long after, List<String> changes) {}
    try (RecipeRun run = new RecipeRun(seed)) {
      Map<Program, Heard> heard = new LinkedHashMap<>();
      AtomicLong revision = new AtomicLong();
      run.always(() -> revision.set(run.revision()));
      run.play(program -> {
        DistributedMap<String, Integer> map = program.balsa.map("m", Integer.class);
        if (!heard.containsKey(program)) {
          long after = Math.max(0, revision.get() - run.random.nextInt(3));
          Heard own = new Heard(after, new ArrayList<>());
          heard.put(program, own);
          map.listen(after, change -> own.changes.add(change.toString()));
        }
        if (run.random.nextInt(10) == 0) {
          map.clear();
        } else {
          map.put("" + run.random.nextInt(5), run.random.nextInt(1000));
        }
      });
      heard.forEach((program, own) ->
          assertThat(own.changes)
              .as("a listener receives the history")
              .isEqualTo(
                  history(run, "m/")
                      .filter(change -> change.revision() > own.after)
                      .limit(program.isAlive() ? Long.MAX_VALUE : own.changes.size())
                      .map(DataSeedsTest::text)
                      .toList()));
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

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void nearCache(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Map<Balsa, DistributedMap<String, Long>> caches = new HashMap<>();
      Map<Balsa, Duration> bounds = new HashMap<>();
      Map<Balsa, Long> seen = new HashMap<>();
      TreeMap<Duration, Long> completed = new TreeMap<>(Map.of(ofMinutes(-1), 0L));
      run.cluster.member(1).map("m", Long.class).put("x", 0L);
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
        long known = seen.getOrDefault(program.balsa, 0L);
        Duration boundWithDrift = bound.plus(bound.dividedBy(100));
        long old = completed.floorEntry(run.cluster.elapsed().minus(boundWithDrift)).getValue();
        long read = near.get("x");
        assertThat(read)
            .as("reads show own writes and are monotonic")
            .isGreaterThanOrEqualTo(known);
        assertThat(read).as("reads are no older than the bound").isGreaterThanOrEqualTo(old);
        seen.merge(program.balsa, read, Math::max);
      });
    }
  }
}
