package dev.balsa.recipes.holds;

import dev.balsa.core.Bytes;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.member.Deadline;
import dev.balsa.member.Signal;
import dev.balsa.node.RequestException;
import dev.balsa.requests.KeyWatches;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The keys below a prefix, served in the order of their create revisions. This is etcd's recipe for
 * locks, with a rule that says which older keys a waiter has to wait for.
 */
public record WaitQueue(RecipeContext context, Bytes prefix) {
  /*
   * A waiter reads this member's own state and sends no read. That state has the waiter's key, and so
   * every older key that still exists. Older keys only vanish, so a stale state can delay a waiter
   * but cannot admit it early.
   */

  /** Decides whether the turn of a waiter has come. */
  @FunctionalInterface
  public interface Rule {
    /**
     * The keys of which one must change before the waiter's turn can come; none if it has come.
     *
     * @param older the keys before the waiter, newest first
     */
    List<Bytes> blockers(List<KeyValue> older, StoreView view);
  }

  /** One holder at a time. Each waiter watches the key before it, so a release wakes one waiter. */
  public static final Rule EXCLUSIVE =
      (older, view) -> older.stream().limit(1).map(KeyValue::key).toList();

  /** The prefix without its last slash: a key outside the queue. */
  public Bytes name() {
    return prefix.slice(0, prefix.length() - 1);
  }

  /** All keys, oldest first. */
  public List<KeyValue> keys(StoreView view) {
    List<KeyValue> keys = new ArrayList<>(view.range(RangeRequest.prefix(prefix)).kvs());
    keys.sort(Comparator.comparingLong(KeyValue::createRevision));
    return keys;
  }

  /**
   * Queues and waits. A waiter whose key is lost queues again.
   *
   * @return null if the time is over
   * @throws RequestException if the cluster does not answer in time, or the member stops
   */
  public @Nullable LeasedKey acquire(String value, Rule rule, Deadline deadline)
      throws InterruptedException {
    Signal changed = new Signal();
    do {
      LeasedKey own = LeasedKey.create(context, prefix, value, deadline, changed);
      if (awaitTurn(own, rule, deadline, changed)) {
        return own;
      }
    } while (!deadline.isOver());
    return null;
  }

  /**
   * Waits until the turn of a key has come; in every other case the key is deleted.
   *
   * @param changed the signal that the key was created with
   * @return false if the time is over or the key has ended
   */
  public boolean awaitTurn(LeasedKey own, Rule rule, Deadline deadline, Signal changed)
      throws InterruptedException {
    try {
      while (own.isHeld()) {
        StoreView view = context.view();
        List<KeyValue> older =
            keys(view).stream().takeWhile(pair -> !pair.key().equals(own.key())).toList();
        List<Bytes> blockers = rule.blockers(older.reversed(), view);
        if (blockers.isEmpty() && own.existsIn(view)) {
          return own.grant();
        }
        if (deadline.isOver()) {
          own.abandon();
        } else {
          awaitChange(blockers, view, deadline, changed);
        }
      }
      return false;
    } catch (InterruptedException | RuntimeException failure) {
      own.abandon();
      throw failure;
    }
  }

  private void awaitChange(List<Bytes> keys, StoreView seen, Deadline deadline, Signal changed)
      throws InterruptedException {
    KeyWatches watches = context.requests().watches();
    List<KeyWatches.Watch> open =
        keys.stream()
            .map(key -> watches.watch(KeyRange.of(key, Bytes.EMPTY), changed::raise))
            .toList();
    try {
      StoreView view = watches.view();
      if (keys.stream().allMatch(key -> Objects.equals(seen.get(key), view.get(key)))) {
        changed.await(deadline);
      }
    } finally {
      open.forEach(KeyWatches.Watch::close);
    }
  }
}
