package dev.balsa.simulator;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.node.Consistency;
import dev.balsa.simulator.machine.Incarnation;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Scenario steps for leadership transfers and lease reads. */
public final class LeadershipSteps {
  private static final long SEEDS = 5;

  private LeadershipSteps() {}

  /** Runs a scenario with leases that tolerate a clock drift of 10%. */
  public static void playWithLeases(int members, Consumer<Scenario> story) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Scenario scenario = Scenario.withLeases(seed, members);
      story.accept(scenario);
      scenario.finish();
    }
  }

  /** Starts a read with the given consistency. */
  public static CompletableFuture<String> get(
      Scenario story, long member, Consistency consistency, String key) {
    Incarnation process = story.process(member);
    CompletableFuture<String> response =
        process
            .node()
            .read(consistency, () -> process.store().range(RangeRequest.of(Bytes.utf8(key))))
            .thenApply(read -> Scenario.value(read.value()));
    process.requestSubmitted();
    return response;
  }

  /** Performs a read with the given consistency, which must succeed. */
  public static String read(Scenario story, long member, Consistency consistency, String key) {
    CompletableFuture<String> response = get(story, member, consistency, key);
    story.awaitCompletion(response);
    return response.join();
  }

  /** Starts a leadership transfer; the future completes with the new leader. */
  public static CompletableFuture<String> transfer(Scenario story, long member, long to) {
    Incarnation process = story.process(member);
    CompletableFuture<String> over =
        process.node().transferLeadership(to).thenApply(leader -> "" + leader);
    process.requestSubmitted();
    return over;
  }
}
