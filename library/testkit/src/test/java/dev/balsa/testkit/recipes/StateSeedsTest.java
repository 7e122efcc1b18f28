package dev.balsa.testkit.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.exception.CodecException;
import dev.balsa.exception.LockLostException;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.Registration;
import dev.balsa.recipes.Subscription;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testkit.RecipeRun;
import dev.balsa.testkit.RecipeRun.Program;
import dev.balsa.testkit.SeededClusters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the invariants of registered entries, and of the states that {@code follow} delivers. */
@FaultsTest
@CampaignPart("recipes")
class StateSeedsTest {
  private record Owner(Program program, Hold hold) {}

  private static DistributedMap<String, Long> map(Balsa balsa) {
    return balsa.map("m", Long.class);
  }

  /** Never returns if the registration does not get its turn, which fails the run. */
  private static Hold awaitHold(Program program, Registration<Long> registration) {
    while (true) {
      Hold hold = registration.hold();
      if (hold != null) {
        return hold;
      }
      program.sleep(200);
    }
  }

  /** Never returns if the entry does not get the value, which fails the run. */
  private static void awaitValue(Program program, String key, long value) {
    while (!Objects.equals(map(program.balsa).get(key), value)) {
      program.sleep(200);
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void keyHasOneOwnerAndEveryOwnerHasItsTurn(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Map<String, List<Owner>> owners = new HashMap<>();
      AtomicLong values = new AtomicLong();
      Supplier<String> keys = run.swarm(List.of("k0", "k1", "k2"));
      run.play(program -> {
        String key = keys.get();
        long initial = values.incrementAndGet();
        try (var registration =
            run.random.nextBoolean()
                ? map(program.balsa).register(key, initial)
                : map(program.balsa).registerInBackground(key, initial)) {
          if (run.random.nextInt(4) == 0) {
            return; // Gives up, also while waiting or after an unknown outcome.
          }
          Hold hold = awaitHold(program, registration);
          List<Owner> earlier = owners.computeIfAbsent(key, first -> new ArrayList<>());
          assertThat(earlier)
              .as("earlier owners have lost the key, and had smaller tokens")
              .noneMatch(each -> each.program.isAlive() && each.hold.isHeld())
              .allMatch(each -> each.hold.token() < hold.token());
          earlier.add(new Owner(program, hold));
          program.work();
          long value = values.incrementAndGet();
          registration.set(value);
          awaitValue(program, key, value);
          run.check(
              !registration.terminated().isDone() || !program.isAlive(),
              "no fault ends a registration");
        }
      });
      assertThat(map(run.cluster.member(1)).all()).isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void entryOutlastsOtherWritesAndStillFences(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      AtomicLong values = new AtomicLong();
      run.play(program -> {
        long value = values.incrementAndGet();
        try (var registration = map(program.balsa).register("k" + value % 3, value)) {
          Hold hold = awaitHold(program, registration);
          disturb(run, map(program.balsa), "k" + run.random.nextInt(3));
          program.work();
          disturb(run, map(program.balsa), "k" + value % 3);
          awaitValue(program, "k" + value % 3, value);
          for (Hold fence : List.of(awaitHold(program, registration), hold)) {
            program.balsa.runInTransaction(tx -> {
              tx.require(fence);
              program.balsa.counter("k" + value % 3).within(tx).set(fence.token());
            });
            program.sleep(500);
          }
        } catch (LockLostException expected) {
          // The first hold is lost if the entry was removed.
        }
      });
      for (int key = 0; key < 3; key++) {
        assertThat(
                run.history("/counter/k" + key)
                    .map(change -> Long.valueOf(change.after().value().utf8())))
            .as("no owner writes after the next one")
            .isSorted();
      }
      assertThat(run.history("/counter/k")).isNotEmpty();
    }
  }

  private static void disturb(RecipeRun run, DistributedMap<String, Long> map, String key) {
    switch (run.random.nextInt(5)) {
      case 0 -> map.put(key, 0L);
      case 1 -> map.put(key, 0L, SeededClusters.duration(run.random));
      case 2 -> map.compute(key, value -> 0L);
      case 3 -> map.remove(key);
      default -> map.clear();
    }
  }

  /** Returns the map after a number of transactions. Each adds, changes and removes a key. */
  private static Map<String, Long> stateAfter(long writes) {
    Map<String, Long> state = new TreeMap<>();
    for (long i = Math.max(1, writes - 2); i <= writes; i++) {
      state.put("k" + i % 7, i);
      state.put("writes", i);
    }
    return state;
  }

  private static long write(Balsa balsa) {
    return balsa.transaction(tx -> {
      DistributedMap<String, Long> map = map(balsa).within(tx);
      long next = Objects.requireNonNullElse(map.get("writes"), 0L) + 1;
      map.put("k" + next % 7, next);
      map.put("writes", next);
      map.remove("k" + (next + 4) % 7);
      balsa.value("writes", Long.class).within(tx).set(next);
      return next;
    });
  }

  /** Follows the map and the value, with listeners that are slow and sometimes fail. */
  private static final class Follower {
    private final RecipeRun run;
    private final Program program;
    private final List<Subscription> subscriptions;
    private final long[] offered;
    private final long[] accepted = {-1, -1};
    private boolean isClosed;

    Follower(RecipeRun run, Program program, long acknowledged) {
      this.run = run;
      this.program = program;
      this.offered = new long[] {acknowledged, acknowledged};
      var map = map(program.balsa);
      var value = program.balsa.value("writes", Long.class);
      Consumer<Optional<Long>> onValue = writes -> receive(1, writes.orElse(0L));
      Consumer<CodecException> never = thrown -> run.check(false, "every state can be decoded");
      this.subscriptions =
          acknowledged % 2 == 0
              ? List.of(map.follow(this::receive), value.follow(onValue))
              : List.of(map.follow(this::receive, never), value.follow(onValue, never));
    }

    private void receive(Map<String, Long> state) {
      long writes = state.getOrDefault("writes", 0L);
      run.check(
          state.toString().equals(stateAfter(writes).toString()),
          "a state is one whole revision in key order");
      receive(0, writes);
    }

    private void receive(int listener, long writes) {
      run.check(!isClosed, "no call starts after close");
      run.check(writes >= offered[listener], "a state is never older than what was known");
      offered[listener] = writes;
      program.sleep(run.random.nextInt(10) == 0 ? 3000 : 50);
      if (run.random.nextInt(10) == 0) {
        throw new IllegalStateException("planted");
      }
      accepted[listener] = writes;
    }

    void close() {
      subscriptions.forEach(each ->
          run.check(!each.terminated().isCompletedExceptionally(), "no fault ends a subscription"));
      subscriptions.forEach(Subscription::close);
      isClosed = true;
    }
  }

  @ParameterizedTest
  @MethodSource(RecipeRun.SEEDS)
  void followersGetWholeRevisionsInOrderAndTheLastOne(long seed) {
    try (RecipeRun run = new RecipeRun(seed)) {
      Map<Program, Follower> followers = new LinkedHashMap<>();
      AtomicLong acknowledged = new AtomicLong();
      run.play(program -> {
        if (!followers.containsKey(program) || run.random.nextInt(10) == 0) {
          Follower old = followers.put(program, new Follower(run, program, acknowledged.get()));
          if (old != null) {
            old.close();
          }
        }
        acknowledged.accumulateAndGet(write(program.balsa), Math::max);
        if (run.random.nextInt(7) == 0) {
          run.compact();
        }
      });
      long last = map(run.cluster.member(1)).get("writes");
      followers.keySet().removeIf(program -> !program.isAlive());
      run.eventually(
          "the last state arrives",
          () ->
              followers.values().stream()
                  .allMatch(each -> each.accepted[0] == last && each.accepted[1] == last));
    }
  }
}
