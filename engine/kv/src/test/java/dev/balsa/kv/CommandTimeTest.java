package dev.balsa.kv;

import static dev.balsa.kv.Fixtures.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.RangeRequest.SortOrder;
import dev.balsa.kv.requests.RangeRequest.SortTarget;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.table.BlockCache;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.statefiles.FileDrafts;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.log.statefiles.StateDirectory;
import dev.balsa.node.FileBackedState;
import dev.balsa.node.FileJob;
import dev.balsa.testing.CampaignOnly;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the prices of {@link RequestBudget} against the CPU time of the most expensive commands,
 * on a store in real files that has no cache. It prints the figures, and fails at twice the target
 * of two seconds, which leaves room for a slow machine.
 */
@CampaignOnly
class CommandTimeTest {
  private static final int KEYS = 600_000;
  private static final int VALUES = 57_600;
  private static final long LEASE = 7;

  private final Store store = new Store(TableSettings.of(0, new BlockCache(0)));
  private final SplittableRandom random = new SplittableRandom(1);
  private FileList files = FileList.EMPTY;

  @Test
  void noCommandTakesMuchMoreThanTwoSeconds(@TempDir Path path) throws IOException {
    try (StateDirectory directory = new StateDirectory(FileDisk.at(path))) {
      apply(new LeaseGrantRequest(LEASE, 60));
      load(directory, VALUES, i -> Fixtures.put("v" + i, "v".repeat(1000)));
      load(directory, KEYS, i -> Fixtures.put(key(i), "v").withLease(LEASE));
      long past = store.revision();
      load(directory, 200_000, i -> Fixtures.put(key(i * 7919 % KEYS), "w").withLease(LEASE));
      load(directory, 30_000, i -> Fixtures.put("t" + (100_000 + i), ""));
      // Each remaining key follows a run of deleted ones that is just long enough for a search.
      load(
          directory,
          30_000,
          i -> i % 260 == 0 ? Fixtures.put("u" + i, "") : Fixtures.delete("t" + (100_000 + i), ""));

      long beforeLongKeys = store.revision();
      load(directory, 15_500, i -> Fixtures.put("x" + i % 500 + "\0".repeat(1000), ""));

      List<Long> millis = new ArrayList<>();
      commands(past, beforeLongKeys).forEach((name, request) -> millis.add(millis(name, request)));
      assertThat(millis).allMatch(each -> each < 4000);
    }
  }

  private Map<String, Request> commands(long past, long beforeLongKeys) {
    Map<String, Request> commands = new LinkedHashMap<>();
    commands.put("empty prefixes at revision 2", nested(() -> Fixtures.range("e", "f").at(2)));
    commands.put("keys at a past revision", nested(() -> Fixtures.range(anyKey(), "").at(past)));
    commands.put(
        "counts at a past revision", nested(() -> Fixtures.range("k", "l").at(past).counting()));
    commands.put(
        "long keys with many versions",
        nested(() -> Fixtures.range("x", "y").at(beforeLongKeys).counting()));
    commands.put("comparisons of values", comparisons("v", "w", Compare.Target.VALUE));
    commands.put("comparisons of revisions", comparisons("k", "l", Compare.Target.MOD));
    commands.put(
        "comparisons among deleted keys",
        nested(() ->
            new TxnRequest(
                comparisons("t", "u", Compare.Target.MOD).compare().subList(0, 1),
                List.of(),
                List.of())));
    commands.put(
        "one comparison of all keys",
        new TxnRequest(
            comparisons("k", "l", Compare.Target.MOD).compare().subList(0, 1),
            List.of(),
            List.of()));
    commands.put(
        "sorts",
        nested(
            () -> Fixtures.range("k", "l").sorted(SortTarget.MOD, SortOrder.DESCEND).withLimit(1)));
    commands.put(
        "sorts by value",
        nested(() ->
            Fixtures.range("v", "w").sorted(SortTarget.VALUE, SortOrder.DESCEND).withLimit(1)));
    commands.put(
        "last keys",
        nested(() ->
            Fixtures.range("k", anyKey()).sorted(SortTarget.KEY, SortOrder.DESCEND).withLimit(1)));
    commands.put("first keys", nested(() -> Fixtures.range(anyKey(), "l").withLimit(1)));
    int[] next = {0};
    commands.put("puts", nested(() -> Fixtures.put(key(next[0]++ * 37), "v").withPrevKv()));
    commands.put(
        "deletions of short ranges",
        nested(() -> {
          String key = anyKey();
          return Fixtures.delete(key, key + "x");
        }));
    commands.put("deletion of a range", Fixtures.delete("k", "l"));
    commands.put("revocation", new LeaseRevokeRequest(LEASE));
    commands.put("compaction", new CompactionRequest(store.revision()));
    return commands;
  }

  private long millis(String name, Request request) {
    RequestBudget budget =
        RequestBudget.of(Fixtures.command(request, StoreLimits.DEFAULT), store.view());
    long start = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    Response response = new CommandExecutor(store.view(), budget).run(request);
    long millis =
        (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - start) / 1_000_000;
    String outcome =
        response instanceof ErrorResponse rejected ? rejected.error().name() : "applied";
    System.out.printf("%-32s %,6d ms %,10d visits  %s%n", name, millis, budget.visits(), outcome);
    assertThat(outcome).as(name).isIn("applied", "TOO_MANY_KEYS");
    return millis;
  }

  private static String key(int number) {
    return "k" + (1_000_000 + number);
  }

  private String anyKey() {
    return key(random.nextInt(KEYS));
  }

  private static TxnRequest comparisons(String from, String to, Compare.Target target) {
    Compare holds =
        new Compare(bytes(from), bytes(to), Compare.Relation.NOT_EQUAL, target, -1, bytes("other"));
    return new TxnRequest(
        Collections.nCopies(127, holds), List.of(Fixtures.put("a", "")), List.of());
  }

  /** Returns about as many operations as a transaction may have. */
  private static TxnRequest nested(Supplier<RequestOp> op) {
    return new TxnRequest(List.of(), Stream.generate(op).limit(16_000).toList(), List.of());
  }

  private void load(StateDirectory directory, int count, IntFunction<RequestOp> write)
      throws IOException {
    for (int first = 0; first < count; first += 100) {
      apply(
          new TxnRequest(
              List.of(), IntStream.range(first, first + 100).mapToObj(write).toList(), List.of()));
      if (store.fileBackedState().need() != FileBackedState.Need.NOTHING || first + 100 >= count) {
        spill(directory);
      }
    }
  }

  private void apply(Request request) {
    Bytes command =
        Commands.encode(
            request, StoreLimits.DEFAULT.withHistoryBytesMax(StoreLimits.HISTORY_UNLIMITED));
    Bytes result = store.apply(new Entry(store.appliedIndex() + 1, 1, EntryKind.COMMAND, command));
    assertThat(Commands.decodeResponse(result)).isNotInstanceOf(ErrorResponse.class);
  }

  private void spill(StateDirectory directory) throws IOException {
    FileBackedState state = store.fileBackedState();
    for (FileJob job = state.spill(); job != null; job = state.maintenance(List.of())) {
      try (FileDrafts out = directory.newFiles()) {
        boolean more = true;
        while (more) {
          more = job.step(out);
        }
        files = files.replace(job.replaced(), out.finish());
        directory.setListed(files);
      }
      state.use(directory.open(files), job);
    }
  }
}
