package dev.balsa.cli.hostile;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks that an attack adds at most the memory budget and a constant to a member's live heap, and
 * leaves nothing behind. It asks the JVM, because the member's own accounting is under test. Not
 * thread-safe.
 */
final class HeapOracle {
  /** Classes that are loaded late, pools, the block cache, and the second client's writes. */
  static final long SLACK_BYTES = 8 << 20;

  /** What the objects of the transport may add, without what they refer to: about 20 calls. */
  static final long TRANSPORT_SLACK_BYTES = 4 << 10;

  private static final String TRANSPORT = "dev.balsa.server.transport";

  /** Measures the member. */
  @FunctionalInterface
  interface Probe {
    LiveHeap measure() throws IOException;
  }

  private final Probe probe;
  private final long budgetBytes;
  private final long slackBytes;
  private final LiveHeap before;
  private final List<String> failures = new ArrayList<>();
  private LiveHeap peak = new LiveHeap(Map.of());
  private LiveHeap left = new LiveHeap(Map.of());

  /**
   * Measures the heap before an attack.
   *
   * @param storeBytes what the attacker's writes may add to the log and the store
   */
  HeapOracle(Probe probe, long budgetBytes, long storeBytes) throws IOException {
    this.probe = probe;
    this.budgetBytes = budgetBytes;
    this.slackBytes = SLACK_BYTES + storeBytes;
    this.before = probe.measure();
  }

  /** Measures the heap during the attack. */
  void sample() {
    LiveHeap now = growth();
    peak = now.bytes() > peak.bytes() ? now : peak;
  }

  /** Measures the heap after the attack, and returns whether it is back where it was. */
  boolean hasReturned() {
    left = growth();
    return leftovers().isEmpty();
  }

  private LiveHeap growth() {
    try {
      return probe.measure().minus(before);
    } catch (IOException e) {
      failures.add("the live heap could not be measured: " + e.getMessage());
      return new LiveHeap(Map.of());
    }
  }

  private List<String> leftovers() {
    if (left.bytes() > slackBytes) {
      return List.of("the attack left " + left + " on the heap");
    }
    return left.inPackage(TRANSPORT).bytes() > TRANSPORT_SLACK_BYTES
        ? List.of("the attack left calls or connections of " + left.inPackage(TRANSPORT))
        : List.of();
  }

  List<String> violations() {
    List<String> all = new ArrayList<>();
    if (peak.bytes() > budgetBytes + slackBytes) {
      all.add(
          "the live heap may grow by %d KiB, but grew by %s"
              .formatted((budgetBytes + slackBytes) >> 10, peak));
    }
    all.addAll(leftovers());
    failures.stream().limit(1).forEach(all::add);
    return all;
  }

  @Override
  public String toString() {
    return "live heap %d MiB, %+d during, %+d after"
        .formatted(before.bytes() >> 20, peak.bytes() >> 20, left.bytes() / (1 << 20));
  }
}
