package dev.balsa.recipes.holds;

import dev.balsa.kv.StoreView;
import dev.balsa.member.Deadline;
import dev.balsa.recipes.Election;
import dev.balsa.requests.Requests;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The state that all recipes of one member share. So two objects for one name behave as one.
 *
 * @param address of the member; keys carry it, so that people see who holds or waits
 * @param elections those in which the member stands, oldest first, each with the action that closes
 *     it together with the member
 * @param inTransaction the threads that run the body of a transaction
 */
public record RecipeContext(
    Requests requests,
    MemberLease lease,
    String address,
    ThreadHolds threadHolds,
    IdleConsumers idleConsumers,
    Map<Election, Runnable> elections,
    Set<Thread> inTransaction) {
  public RecipeContext(Requests requests, MemberLease lease, String address) {
    this(
        requests,
        lease,
        address,
        new ThreadHolds(),
        new IdleConsumers(),
        Collections.synchronizedMap(new LinkedHashMap<>()),
        ConcurrentHashMap.newKeySet());
  }

  /** The state of this member, which has every write that was answered here. */
  public StoreView view() {
    return requests.watches().view();
  }

  /** A body may run again: it would wait for its own lock, or drop the element that it took. */
  public void refuseInTransaction() {
    if (inTransaction.contains(Thread.currentThread())) {
      throw new IllegalStateException(
          "a transaction cannot wait, because its body may run again: make this call before it,"
              + " and call require(hold) or done(delivery) in it");
    }
  }

  /** Begins a wait; see {@link #refuseInTransaction}. */
  public Deadline deadline(Duration time) {
    refuseInTransaction();
    return Deadline.after(requests.threads(), time);
  }

  public Deadline noDeadline() {
    refuseInTransaction();
    return Deadline.never(requests.threads());
  }

  /** Ends all holds, waits and listeners, because the node has stopped. Never blocks. */
  public void stop() {
    lease.stop();
    requests.watches().close();
  }

  /**
   * Tells leaders that they lead no more, and then waits for the holds; see {@link
   * MemberLease#close}.
   */
  public void close() {
    List.copyOf(elections.values()).forEach(Runnable::run);
    lease.close();
    stop();
  }
}
