package dev.balsa.internal;

import dev.balsa.Balsa;
import dev.balsa.Machine;
import dev.balsa.codec.Codec;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.exception.CodecException;
import dev.balsa.exception.RejectedException;
import dev.balsa.fuzz.FuzzTarget;
import dev.balsa.internal.machine.CommandSchema;
import dev.balsa.internal.machine.MachineType;
import dev.balsa.internal.machine.MachineTypes;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.Response;
import dev.balsa.recipes.Hold;
import dev.balsa.testkit.TestCluster;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Gives the library what another client may have written: keys and values under the prefix of a
 * recipe, a JSON value, or a command schema. A call throws only what it documents, no background
 * thread fails, and the recipe works again once the keys are deleted.
 *
 * <p>The first byte selects the case. For a recipe, the lines that follow are {@code SUFFIX=VALUE}.
 */
final class RecipesTarget implements FuzzTarget {
  private static final Duration SOON = Duration.ofMillis(5);
  private static final String NAME = "n";

  private interface Use {
    void of(Balsa balsa) throws InterruptedException, TimeoutException;
  }

  private record Recipe(Bytes prefix, String seed, Use use) {}

  private static final List<Recipe> RECIPES =
      List.of(
          new Recipe(
              KeyLayout.counter(NAME),
              "=1",
              balsa -> {
                var _ = balsa.counter(NAME).addAndGet(1);
                var _ = balsa.transaction(txn -> balsa.counter(NAME).within(txn).addAndGet(1));
                var _ = balsa.counter(NAME).get();
              }),
          new Recipe(KeyLayout.ids(NAME), "=1000", balsa -> balsa.ids(NAME).next()),
          new Recipe(
              KeyLayout.map(NAME),
              "1=2",
              balsa -> {
                var map = balsa.map(NAME, Codec.text(Long.class), Codec.json(Long.class));
                try (var near = map.near(Duration.ofSeconds(1))) {
                  var _ = near.all();
                  var _ = map.compute(1L, old -> old);
                  var _ = map.page(1);
                }
              }),
          new Recipe(
              KeyLayout.deque(NAME),
              "-9999999999999999=1\n0000000000000001=2",
              balsa -> {
                var deque = balsa.deque(NAME, Long.class);
                deque.addFirst(1L);
                deque.addLast(2L);
                var _ = deque.all();
                var _ = deque.pollLast();
              }),
          new Recipe(
              KeyLayout.queue(NAME),
              "0000000000000001=1",
              balsa -> {
                var queue = balsa.queue(NAME, Long.class);
                queue.put(1L);
                close(queue.receive(SOON));
                var _ = queue.poll(SOON);
              }),
          new Recipe(
              KeyLayout.readWriteLock(NAME),
              "1=read a",
              balsa -> {
                var lock = balsa.readWriteLock(NAME);
                close(lock.readLock().tryAcquire(SOON));
                close(lock.writeLock().tryAcquire(SOON));
                var _ = lock.writeLock().holder();
              }),
          new Recipe(
              KeyLayout.election(NAME),
              "1=a",
              balsa -> {
                try (var election = balsa.election(NAME).campaign()) {
                  var _ = election.waitUntilLeader(SOON);
                  var _ = election.leader();
                }
              }),
          new Recipe(
              KeyLayout.semaphore(NAME),
              "permits=2\n1=1",
              balsa -> {
                var semaphore = balsa.semaphore(NAME, 2);
                close(semaphore.tryAcquire(1, SOON));
                Check.that(
                    semaphore.available() <= semaphore.permits(),
                    "no more permits are available than exist");
              }),
          new Recipe(
              KeyLayout.latch(NAME),
              "=2",
              balsa -> {
                var latch = balsa.latch(NAME, 2);
                var _ = latch.await(SOON);
                Check.that(latch.countDown() >= 0, "a count is not negative");
              }),
          new Recipe(
              KeyLayout.barrier(NAME),
              "state=1 1:1",
              balsa -> {
                var _ = balsa.barrier(NAME, 1).waiting();
                var _ = balsa.barrier(NAME, 1).await(Duration.ofMillis(100));
              }));

  private static final int JSON = RECIPES.size();
  private static final int SCHEMA = JSON + 1;
  private static final int CASES = SCHEMA + 1;

  sealed interface Value {}

  record Scalars(String text, long whole, double real, char letter, TimeUnit unit, UUID id)
      implements Value {}

  record Others(Instant at, LocalDate day, Duration length, BigDecimal amount) implements Value {}

  record Nested(List<Value> list, Map<Long, Set<String>> map, Optional<Value> next)
      implements Value {}

  private static final Value VALUE =
      new Nested(
          List.of(new Scalars("é\n", -1, 0.5, 'c', TimeUnit.DAYS, new UUID(1, 2))),
          Map.of(1L, Set.of("a")),
          Optional.of(new Others(Instant.EPOCH, LocalDate.EPOCH, SOON, BigDecimal.TEN)));

  /** An application's state machine, of which only the declared types are used. */
  private static final class Echo implements Machine<Value, Value, String> {
    @Override
    public Value apply(Value command) {
      return command;
    }

    @Override
    public String save() {
      return "";
    }

    @Override
    public void load(String saved) {}
  }

  private final MachineType<Value, Value, String> type = MachineTypes.of(Echo::new);
  private final Bytes command = Bytes.wrap(type.commands().encode(VALUE));

  private static void close(@Nullable Hold hold) {
    if (hold != null) {
      hold.close();
    }
  }

  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    for (Recipe recipe : RECIPES) {
      // The high bit selects a client of etcd, which has other code for some writes.
      seeds.add(input(seeds.size() + (seeds.size() % 2 << 7), Bytes.utf8(recipe.seed())));
    }
    seeds.add(input(JSON, command));
    seeds.add(input(SCHEMA, type.schema().encoded()));
    return seeds;
  }

  private static byte[] input(int selector, Bytes content) {
    return new ByteWriter(content.length() + 1).octet(selector).raw(content).written().toArray();
  }

  @Override
  public int inputBytesMax() {
    return 1536;
  }

  /** The limit includes the start of a cluster. */
  @Override
  public long allocationBytesMax() {
    return 64 << 20;
  }

  @Override
  public boolean run(byte[] input) throws InterruptedException, TimeoutException {
    if (input.length == 0) {
      return false;
    }
    int selector = (input[0] & 0x7f) % CASES;
    byte[] content = Arrays.copyOfRange(input, 1, input.length);
    if (selector < JSON) {
      try (TestCluster cluster = new TestCluster(1, 1)) {
        Balsa client = input[0] < 0 ? cluster.etcdClient() : cluster.client();
        return recipe(
            RECIPES.get(selector), client, new String(content, StandardCharsets.ISO_8859_1));
      }
    }
    return selector == JSON ? json(content) : schema(content);
  }

  private static boolean recipe(Recipe recipe, Balsa balsa, String lines)
      throws InterruptedException, TimeoutException {
    for (String line : lines.split("\n", 4)) {
      String[] pair = (line.contains("=") ? line : "=" + line).split("=", 2);
      write(
          balsa, PutRequest.of(KeyLayout.concat(recipe.prefix(), bytes(pair[0])), bytes(pair[1])));
    }
    try {
      recipe.use().of(balsa);
      return true;
    } catch (CodecException | RejectedException | TimeoutException documented) {
      // Checked below.
    } catch (IllegalArgumentException e) {
      if (!String.valueOf(e.getMessage()).matches(".* has (only 0|\\d+ parties, not .*)")) {
        throw e;
      }
    }
    write(
        balsa, new DeleteRangeRequest(recipe.prefix(), KeyRange.prefixEnd(recipe.prefix()), false));
    recipe.use().of(balsa);
    return false;
  }

  private static Bytes bytes(String text) {
    return Bytes.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static void write(Balsa balsa, Request request) {
    var _ = ((BalsaInstance) balsa).requests.write(request, Response.class).await();
  }

  private boolean json(byte[] json) {
    var _ = type.schema().mismatch(Bytes.wrap(json), type.schema());
    Value value;
    try {
      value = type.commands().decode(json);
    } catch (CodecException rejected) {
      return false;
    }
    Value reread = type.commands().decode(type.commands().encode(value));
    Check.that(reread.equals(value), "a value is decoded as it was encoded");
    return true;
  }

  private boolean schema(byte[] announced) {
    try {
      return CommandSchema.decode(Bytes.wrap(announced)).mismatch(command, type.schema()) == null;
    } catch (CodecException rejected) {
      return false;
    }
  }
}
