package dev.balsa.cli.hostile;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What happened during one attack.
 *
 * @param duration how long the attack ran before the second client's last round of operations
 * @param counts the attacker's counters that are not zero
 * @param limits how often the attacked member reported each limit in {@code
 *     balsa_limit_reached_total} during the attack
 * @param operations how the second client was served
 * @param residentBytesMax the largest resident memory of a member, or 0 if it is unknown
 * @param heap the measurements of the {@link HeapOracle}, or an empty string for etcd
 * @param incidents members that exited, held too much memory or did not recover, and lost writes
 */
public record AttackResult(
    Attack attack,
    Duration duration,
    Map<Count, Long> counts,
    Map<String, Long> limits,
    Map<Operation, Service> operations,
    long residentBytesMax,
    String heap,
    List<String> incidents) {

  /**
   * The outcomes of one kind of operation.
   *
   * @param served the number of operations that succeeded
   * @param errors the reason for each operation that did not
   * @param worst the longest time that one took, whether or not it succeeded
   */
  public record Service(long served, List<String> errors, Duration worst) {}

  /** Returns the reasons why the cluster did not pass; empty if it did. */
  public List<String> violations() {
    List<String> all = new ArrayList<>(incidents);
    operations.forEach((operation, service) -> {
      int failed = service.errors().size();
      if (failed > 0) {
        all.add(
            "%s failed %d of %d times, first with: %s"
                .formatted(
                    operation, failed, failed + service.served(), service.errors().getFirst()));
      }
    });
    if (all.isEmpty() && !attack.isEffective(counts, limits)) {
      all.add("the attack did not reach " + attack.goal());
    }
    return all;
  }
}
