package dev.balsa.internal.locks;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.requests.KeyWatches;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A queue of the keys under a prefix, ordered by create revision. This is etcd's lock recipe,
 * generalized with a rule that selects the older keys for which a waiter must wait.
 */
public record WaitQueue(RecipeContext context, Bytes prefix) {
  /*
   * A waiter reads only the local state. That state contains the waiter's key, and therefore every
   * older key that still exists. Older keys can only disappear, so a stale state can delay a waiter
   * but cannot admit it early.
   */

  /** Determines whether a waiter may proceed. */
  @FunctionalInterface
  public interface Rule {
    /**
     * Returns the keys of which one must change before the waiter may proceed, or an empty list if
     * it may proceed now.
     *
     * @param older the keys ahead of the waiter, newest first
     */
    List<Bytes> blockers(List<KeyValue> older, StoreView view);
  }

  /** Mutual exclusion. Each waiter watches its predecessor, so a release wakes only one waiter. */
  public static final Rule EXCLUSIVE =
      (older, view) -> older.stream().limit(1).map(KeyValue::key).toList();

  /** Returns the prefix without its trailing slash, which is a key outside the queue. */
  public Bytes name() {
    return prefix.slice(0, prefix.length() - 1);
  }

  /** Returns all keys, oldest first. */
  public List<KeyValue> keys(StoreView view) {
    List<KeyValue> keys = new ArrayList<>(view.range(RangeRequest.prefix(prefix)).kvs());
    keys.sort(Comparator.comparingLong(KeyValue::createRevision));
    return keys;
  }

  /**
   * Joins the queue and waits. A waiter whose key is lost joins again.
   *
   * @return the hold, or null if the deadline passes
   * @throws RequestFailedException if the cluster does not respond in time, or the member stops
   */
  public @Nullable LeasedKey acquire(String value, Rule rule, Deadline deadline)
      throws InterruptedException {
    Signal changed = new Signal();
    do {
      LeasedKey own = LeasedKey.create(context, prefix, value, deadline, changed);
      if (awaitTurn(own, rule, deadline, changed)) {
        return own;
      }
    } while (!deadline.hasExpired());
    return null;
  }

  /**
   * Waits until a key is granted, and deletes the key on any other outcome.
   *
   * @param changed the signal that the key was created with
   * @return false if the deadline passes or the key is lost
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
        if (deadline.hasExpired()) {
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
