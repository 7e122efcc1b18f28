package dev.balsa.testkit.recipes;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.core.Bytes;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.queue.QueueKeys;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.kv.Commands;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.DistributedDeque;
import dev.balsa.recipes.DistributedMap;
import dev.balsa.recipes.DistributedQueue;
import dev.balsa.recipes.DistributedSet;
import dev.balsa.recipes.DistributedValue;
import dev.balsa.recipes.MapChange;
import dev.balsa.recipes.Subscription;
import dev.balsa.recipes.Transaction;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.RareStates;
import dev.balsa.testing.Seeds;
import dev.balsa.testkit.Rival;
import dev.balsa.testkit.SeededClusters;
import dev.balsa.testkit.TestCluster;
import dev.balsa.testkit.recipes.StructureCalls.Call;
import dev.balsa.testkit.recipes.StructureCalls.Place;
import dev.balsa.testkit.recipes.StructureCalls.Structures;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the data structures with a {@link StructuresModel}. In each round, two members, a client
 * and a client of etcd take one step each, at the same time. A step is a call or a transaction. In
 * some order, the steps must give the same results on the model, the same changes to every
 * listener, and the same contents and times to live afterward. The model has no transactions: it
 * makes their calls one after another. Between rounds, listeners come and go and the data ages.
 *
 * <p>The steps use every overload. A transaction that a change overtakes must equal one that starts
 * after it.
 */
@FaultsTest
@CampaignPart("recipes")
class StructuresModelTest {
  /** All structures have this name, so that overlapping keys would show. */
  private static final String NAME = "x";

  private static final int ROUNDS = Effort.choose(60, 200, 400);

  /** A transaction that counts the elements reads them all, and may read only 127 keys. */
  private static final int ELEMENTS_MAX = 40;

  private static final int ROUNDS_PER_SUBSET = 10;

  /** One call for each way in which a structure can change. */
  private static final Predicate<String> CHANGES =
      Pattern.compile("^\\w+\\.(put|set|add|remove|(add|poll)(First|Last)) ").asPredicate();

  /** The calls that never conflict, or only if the map's keys change; see docs/library/data.md. */
  private static final Predicate<String> BLIND =
      Pattern.compile("^(?!asMap|asSet|set.add)\\w+\\.(put|set|clear|add|addFirst|addLast) ")
          .asPredicate();

  private static final Predicate<String> READS_KEYS =
      Pattern.compile("^map\\.(containsKey|keys|size|remove) \\(").asPredicate();

  /** The methods that wait or are stale, which other tests cover. */
  private static final Set<String> NOT_MODELED =
      Set.of("register", "registerInBackground", "follow", "listen", "near", "take", "receive");

  /** What one instance does in a round. The body of an aborted transaction throws at its end. */
  private record Step(List<Call> calls, boolean isTransaction, boolean aborts) {
    @Override
    public String toString() {
      String kind = aborts ? "aborted transaction" : isTransaction ? "transaction" : "call";
      return calls.stream().map(each -> "\n    " + each.name()).collect(joining("", kind, ""));
    }
  }

  private record Outcome(Step step, List<String> results) {}

  private record Listener(Subscription subscription, List<MapChange<String, Long>> heard) {
    static Listener on(Balsa balsa) {
      List<MapChange<String, Long>> heard = new ArrayList<>();
      return new Listener(balsa.map(NAME, Long.class).listen(heard::add), heard);
    }
  }

  private enum State {
    AGED,
    TRANSACTION_RUNS_THREE_TIMES,
    CALL_AFTER_CLEAR_IN_TRANSACTION,
    POLL_AFTER_ADD_TO_EMPTY_DEQUE,
    COMPUTE_OF_EXPIRING_ENTRY,
    COLLECTIONS_FILL_UP
  }

  @RegisterExtension static final RareStates<State> RARE = new RareStates<>(State.class);

  private final Set<Method> called = new HashSet<>();
  private SplittableRandom random = new SplittableRandom(0);
  private long seed;

  static LongStream seeds() {
    return Seeds.take(Effort.choose(1, 3, 200), 16, 17, 21);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void concurrentStepsEqualTheirCallsOneAfterAnother(long seed) {
    this.seed = seed;
    random = new SplittableRandom(seed);
    try (TestCluster cluster = SeededClusters.start(3, seed)) {
      List<Balsa> instances =
          List.of(cluster.member(1), cluster.member(2), cluster.client(), cluster.etcdClient());
      List<Listener> listeners = new ArrayList<>(instances.stream().map(Listener::on).toList());
      List<Listener> closed = new ArrayList<>();
      StructuresModel model = new StructuresModel();
      List<Integer> kinds = List.of();
      for (int round = 0; round < ROUNDS; round++) {
        if (round % ROUNDS_PER_SUBSET == 0) {
          kinds = drawKinds();
          model = random.nextInt(3) == 0 ? age(cluster) : model;
          listeners.add(Listener.on(any(instances)));
          closed.add(listeners.remove(random.nextInt(listeners.size())));
          closed.getLast().subscription.close();
        }
        List<CompletableFuture<Outcome>> running = new ArrayList<>();
        for (Balsa instance : instances) {
          Step step = drawStep(kinds);
          countStates(step, model);
          running.add(instance.async(() -> take(instance, step)));
        }
        List<Outcome> outcomes = running.stream().map(CompletableFuture::join).toList();
        cluster.advance(Duration.ofMillis(100));
        StructuresModel found = read(any(instances), ((EmbeddedMember) cluster.member(1)).store());

        var heard = listeners.stream().map(Listener::heard).toList();
        assertThat(closed).as("round %s", round).allMatch(each -> each.heard.isEmpty());
        assertThat(heard).as("round %s", round).containsOnly(heard.getFirst());
        List<List<String>> changes = byRevision(heard.getFirst());
        assertThat(hasOrder(model, outcomes, changes, found))
            .withFailMessage(
                "-Dbalsa.seed=%s, round %s: no order explains%n%s%nchanges: %s%nbefore: %s%nafter: %s",
                seed, round, outcomes, changes, model, found)
            .isTrue();
        heard.forEach(List::clear);
        model = found;
        if (model.deque.size() + model.queue.size() + model.delayedElements > ELEMENTS_MAX) {
          RARE.count(seed, State.COLLECTIONS_FILL_UP, true);
          structures(instances.getFirst()).deque().clear();
          structures(instances.getFirst()).queue().clear();
          model.deque.clear();
          model.queue.clear();
          model.delayedElements = 0;
        }
      }
      Balsa alone = any(instances);
      StructureCalls.draw(random).forEach(call -> checkRoundTrips(cluster, alone, call));
    }
  }

  /** Produces what long use would: numbers about to outgrow an int, and a compacted history. */
  private StructuresModel age(TestCluster cluster) {
    EmbeddedMember member = (EmbeddedMember) cluster.member(1);
    long number = (1L << any(List.of(31, 32, 53))) - random.nextInt(1, 4);
    member.counter(NAME).set(number);
    Function<Bytes, PutRequest> element =
        prefix -> PutRequest.of(PutSequentialRequest.key(prefix, number), Bytes.utf8("7"));
    for (var request :
        List.of(
            element.apply(KeyLayout.deque(NAME)),
            element.apply(new QueueKeys(KeyLayout.queue(NAME)).ready()),
            new CompactionRequest(member.store().revision()))) {
      var _ = member.raftNode().propose(Commands.encode(request, StoreLimits.DEFAULT));
    }
    cluster.advance(Duration.ofMillis(100));
    StructuresModel aged = read(member, member.store());
    assertThat(List.of(aged.deque, aged.queue)).allMatch(elements -> elements.contains(7L));
    RARE.count(seed, State.AGED, true);
    return aged;
  }

  /** Without rivals, no call waits for a heartbeat, a pause or another timer. */
  private void checkRoundTrips(TestCluster cluster, Balsa balsa, Call call) {
    // An update that finds its key changed makes the next one pause for a few round trips.
    cluster.advance(SeededClusters.ROUND_TRIPS.multipliedBy(4));
    Duration start = cluster.elapsed();
    take(balsa, new Step(List.of(call), call.place() == Place.IN_TRANSACTION, false));
    assertThat(cluster.elapsed().minus(start))
        .as("-Dbalsa.seed=%s: %s on %s", seed, call.name(), balsa)
        .isLessThan(SeededClusters.ROUND_TRIPS);
  }

  /** Random steps seldom meet in a given way, so each call also meets each change of its data. */
  @ParameterizedTest
  @MethodSource("seeds")
  void overtakenTransactionEqualsOneThatStartsLater(long seed) {
    random = new SplittableRandom(seed);
    try (TestCluster cluster = SeededClusters.start(1, seed)) {
      EmbeddedMember member = (EmbeddedMember) cluster.member(1);
      StructuresModel model = new StructuresModel();
      List<Call> calls = StructureCalls.draw(random);
      for (int i = 0; i < calls.size(); i++) {
        for (int j = 0; j < calls.size(); j++) {
          Call call = calls.get(i);
          Call change = calls.get(j);
          String structure = change.name().substring(0, change.name().indexOf('.') + 1);
          if (call.place() != Place.ALONE
              && call.name().startsWith(structure)
              && CHANGES.test(change.name())) {
            overtake(member, model, List.of(call), change);
            overtake(member, model, List.of(change, call), change);
            assertThat(read(member, member.store()))
                .as("%s after %s", call.name(), change.name())
                .hasToString(model.toString());
            calls = StructureCalls.draw(random);
          }
        }
      }
    }
  }

  /** Makes a change between the first run of a transaction's body and its commit. */
  private void overtake(Balsa balsa, StructuresModel model, List<Call> body, Call change) {
    Step step = new Step(body, true, false);
    List<String> results = new ArrayList<>();
    int[] runs = {0};
    balsa.runInTransaction(tx -> {
      make(step, within(tx, structures(balsa)), results);
      // A transaction without a write would take effect at its first read.
      balsa.counter("commits").within(tx).set(1);
      if (++runs[0] == 1) {
        Rival.run(() -> take(balsa, new Step(List.of(change), false, false)));
      }
    });
    List<String> keys = model.keys();
    var _ = change.model().apply(model);
    Predicate<String> isUnaffected = keys.equals(model.keys()) ? BLIND.or(READS_KEYS) : BLIND;
    String what = step + "\novertaken by " + change.name();
    assertThat(results)
        .as(what)
        .isEqualTo(body.stream().map(call -> String.valueOf(call.model().apply(model))).toList());
    assertThat(runs[0])
        .as(what)
        .isLessThanOrEqualTo(body.stream().map(Call::name).allMatch(isUnaffected) ? 1 : 2);
  }

  @Test
  void everyMethodIsModeled() throws InterruptedException {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      Balsa balsa = cluster.member(1);
      for (Call call : StructureCalls.draw(random)) {
        take(balsa, new Step(List.of(call), call.place() != Place.ALONE, false));
      }
    }
    assertThat(
            Arrays.stream(Structures.class.getRecordComponents())
                .flatMap(structure -> Stream.of(structure.getType().getMethods()))
                .filter(method -> !NOT_MODELED.contains(method.getName()))
                .filter(method -> !called.contains(method)))
        .isEmpty();
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Draws a subset of the calls, as their positions in {@link StructureCalls#draw}. */
  private List<Integer> drawKinds() {
    // Steps conflict only if they use the same structure.
    String focus =
        any(List.of("", "", "map", "map", "deque", "deque", "counter", "queue", "set.", "value."));
    List<Call> calls = StructureCalls.draw(random);
    return Seeds.subset(
        random,
        IntStream.range(0, calls.size())
            .filter(i -> calls.get(i).name().toLowerCase(Locale.ROOT).contains(focus))
            .boxed()
            .toList());
  }

  private void countStates(Step step, StructuresModel before) {
    String calls = step.calls.stream().map(Call::name).collect(joining(";", ";", ""));
    RARE.count(
        seed,
        State.CALL_AFTER_CLEAR_IN_TRANSACTION,
        calls.matches(".*;(map|set|deque).clear.*;\\1.*"));
    RARE.count(
        seed,
        State.POLL_AFTER_ADD_TO_EMPTY_DEQUE,
        before.deque.isEmpty() && calls.matches(".*deque.add.*deque.poll.*"));
    before.hoursToLive.forEach((key, hours) ->
        RARE.count(
            seed,
            State.COMPUTE_OF_EXPIRING_ENTRY,
            hours > 0 && calls.contains("map.compute (key " + key + ",")));
  }

  private Step drawStep(List<Integer> kinds) {
    Supplier<Call> draw = () -> StructureCalls.draw(random).get(any(kinds));
    List<Call> calls = new ArrayList<>(List.of(draw.get()));
    Place place = calls.getFirst().place();
    boolean isTransaction =
        place == Place.ANYWHERE ? random.nextBoolean() : place == Place.IN_TRANSACTION;
    if (isTransaction) {
      Stream.generate(draw)
          .filter(each -> each.place() != Place.ALONE)
          .limit(random.nextInt(6))
          .forEach(calls::add);
    }
    return new Step(calls, isTransaction, isTransaction && random.nextInt(10) == 0);
  }

  private Outcome take(Balsa balsa, Step step) {
    Structures structures = structures(balsa);
    List<String> results = new ArrayList<>();
    try {
      if (step.isTransaction) {
        int[] runs = {0};
        balsa.runInTransaction(tx -> {
          RARE.count(seed, State.TRANSACTION_RUNS_THREE_TIMES, ++runs[0] == 3);
          make(step, within(tx, structures), results);
        });
      } else {
        make(step, structures, results);
      }
    } catch (CancellationException aborted) {
      assertThat(step.aborts).isTrue();
    }
    return new Outcome(step, results);
  }

  private static void make(Step step, Structures structures, List<String> results) {
    results.clear();
    for (Call call : step.calls) {
      try {
        results.add(String.valueOf(call.real().call(structures)));
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }
    if (step.aborts) {
      throw new CancellationException();
    }
  }

  /** Returns whether the steps, in some order, lead from one model to the other. */
  private static boolean hasOrder(
      StructuresModel before,
      List<Outcome> outcomes,
      List<List<String>> changes,
      StructuresModel found) {
    if (outcomes.isEmpty()) {
      return changes.isEmpty() && before.toString().equals(found.toString());
    }
    for (int i = 0; i < outcomes.size(); i++) {
      List<Outcome> others = new ArrayList<>(outcomes);
      Outcome first = others.remove(i);
      StructuresModel draft = before.copy();
      List<String> results = new ArrayList<>();
      first.step.calls.forEach(call -> results.add(String.valueOf(call.model().apply(draft))));
      StructuresModel after = first.step.aborts ? before.copy() : draft;
      List<String> own = after.changesSince(before);
      List<List<String>> later = new ArrayList<>(changes);
      boolean wasHeard = own.isEmpty() || (!later.isEmpty() && later.removeFirst().equals(own));
      if (results.equals(first.results) && wasHeard && hasOrder(after, others, later, found)) {
        return true;
      }
    }
    return false;
  }

  /** Groups changes by revision, and sorts each group by key. */
  private static List<List<String>> byRevision(List<MapChange<String, Long>> changes) {
    assertThat(changes).extracting(MapChange::revision).isSorted();
    Map<Long, Map<String, String>> revisions = new TreeMap<>();
    for (MapChange<String, Long> change : changes) {
      Map<String, String> group =
          revisions.computeIfAbsent(change.revision(), r -> new TreeMap<>());
      String earlier =
          switch (change) {
            case MapChange.Put<String, Long> put ->
                group.put(put.key(), StructuresModel.change(put.key(), put.before(), put.value()));
            case MapChange.Remove<String, Long> remove ->
                group.put(
                    remove.key(), StructuresModel.change(remove.key(), remove.before(), null));
            case MapChange.Gap<String, Long> gap -> throw new AssertionError(gap);
          };
      assertThat(earlier).as("another change of the key in %s", change).isNull();
    }
    return revisions.values().stream().map(group -> List.copyOf(group.values())).toList();
  }

  private StructuresModel read(Balsa balsa, Store store) {
    Structures real = structures(balsa);
    StructuresModel found = new StructuresModel();
    found.map.putAll(real.map().all());
    found.set.addAll(real.set().all());
    found.deque.addAll(real.deque().all());
    real.queue().asBlockingQueue().forEach(found.queue::add);
    found.delayedElements = (int) real.queue().size() - found.queue.size();
    found.value = real.value().get();
    found.counter = real.counter().get();
    for (KeyValue pair : store.range(RangeRequest.prefix(KeyLayout.map(NAME))).kvs()) {
      long seconds =
          pair.lease() == 0
              ? 0
              : Objects.requireNonNull(store.view().leases().get(pair.lease())).ttlSeconds();
      found.hoursToLive.put(
          pair.key().utf8().substring(KeyLayout.map(NAME).length()), (int) (seconds / 3600));
    }
    return found;
  }

  private Structures structures(Balsa balsa) {
    return recorded(
        new Structures(
            balsa.map(NAME, Long.class),
            balsa.value(NAME, Long.class),
            balsa.counter(NAME),
            balsa.set(NAME, String.class),
            balsa.deque(NAME, Long.class),
            balsa.queue(NAME, Long.class)));
  }

  private Structures within(Transaction tx, Structures outer) {
    return recorded(
        new Structures(
            outer.map().within(tx),
            outer.value().within(tx),
            outer.counter().within(tx),
            outer.set().within(tx),
            outer.deque().within(tx),
            outer.queue().within(tx)));
  }

  @SuppressWarnings("unchecked") // A proxy has the type arguments of its target.
  private Structures recorded(Structures real) {
    return new Structures(
        recorded(DistributedMap.class, real.map()),
        recorded(DistributedValue.class, real.value()),
        recorded(DistributedCounter.class, real.counter()),
        recorded(DistributedSet.class, real.set()),
        recorded(DistributedDeque.class, real.deque()),
        recorded(DistributedQueue.class, real.queue()));
  }

  private <T> T recorded(Class<T> type, T target) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          called.add(method);
          try {
            return method.invoke(target, arguments);
          } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
          }
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
