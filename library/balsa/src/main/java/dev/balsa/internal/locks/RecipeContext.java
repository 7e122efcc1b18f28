package dev.balsa.internal.locks;

import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.kv.StoreView;
import dev.balsa.recipes.LeaderElection;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The state shared by all recipes of a member, which makes two objects with the same name behave as
 * one.
 *
 * @param address the member's address, stored in keys so that operators can identify holders and
 *     waiters
 * @param elections the member's elections, oldest first, each with the action that closes it when
 *     the member closes
 */
public record RecipeContext(
    Requests requests,
    MemberLease lease,
    String address,
    ThreadHolds threadHolds,
    IdleConsumers idleConsumers,
    Map<LeaderElection, Runnable> elections) {
  public RecipeContext(Requests requests, MemberLease lease, String address) {
    this(
        requests,
        lease,
        address,
        new ThreadHolds(),
        new IdleConsumers(),
        Collections.synchronizedMap(new LinkedHashMap<>()));
  }

  /** Returns the local state, which includes every write acknowledged by this member. */
  public StoreView view() {
    return requests.watches().view();
  }

  /**
   * Rejects blocking calls in a transaction body. A retried body would wait for its own lock, or
   * lose the element that it took.
   */
  public void rejectInTransaction() {
    if (requests.isInTransaction()) {
      throw new IllegalStateException(
          "cannot wait within a transaction, because its body may be retried: make "
              + "this call first, then call require(hold) or done(delivery) in the "
              + "transaction");
    }
  }

  /** Returns the deadline for a blocking call; see {@link #rejectInTransaction}. */
  public Deadline deadline(Duration time) {
    rejectInTransaction();
    return Deadline.after(requests.threads(), time);
  }

  public Deadline noDeadline() {
    rejectInTransaction();
    return Deadline.never(requests.threads());
  }

  /** Terminates all holds, waits and listeners after the node has stopped. Never blocks. */
  public void stop() {
    lease.stop();
    requests.watches().close();
  }

  /** Closes all elections, then waits for the remaining holds; see {@link MemberLease#close}. */
  public void close() {
    List.copyOf(elections.values()).forEach(Runnable::run);
    lease.close();
    stop();
  }
}
