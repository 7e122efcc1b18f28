package dev.balsa.internal.queue;

import dev.balsa.internal.backend.Backend;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.backend.Watch;
import dev.balsa.internal.backend.WatchListener;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The threads of an instance that are consuming from one empty queue. They share two watches, and
 * only the first thread requests a new element, so a put costs the same for any number of threads.
 * Thread-safe.
 */
final class IdleConsumers {
  private final SequencedSet<Signal> consumers = new LinkedHashSet<>();
  private volatile List<Watch> watches = List.of();
  private volatile long revision;
  private long changes;
  private volatile @Nullable RuntimeException failure;

  synchronized IdleConsumers add(Signal consumer) {
    consumers.add(consumer);
    return this;
  }

  synchronized boolean isFirst(Signal consumer) {
    return consumers.getFirst().equals(consumer);
  }

  /** Removes a consumer and wakes its successor. Returns whether any consumer remains. */
  synchronized boolean remove(Signal consumer) {
    boolean wasFirst = isFirst(consumer);
    consumers.remove(consumer);
    if (wasFirst) {
      wakeFirst();
    }
    return !consumers.isEmpty();
  }

  private synchronized void wakeFirst() {
    if (!consumers.isEmpty()) {
      consumers.getFirst().raise();
    }
  }

  /**
   * Returns how often an element may have become available.
   *
   * @throws RuntimeException the failure that ended a watch
   */
  synchronized long changes() {
    RuntimeException failed = failure;
    if (failed != null) {
      throw Failures.convert(failed);
    }
    return changes;
  }

  /** Returns a revision that includes all counted changes. */
  long revision() {
    return revision;
  }

  /** Starts the watches, or returns false if they are running. Only for the first consumer. */
  boolean watch(Backend backend, QueueKeys keys, long afterRevision) {
    boolean isNew = watches.isEmpty();
    if (isNew) {
      revision = afterRevision;
      watches =
          List.of(
              backend.watch(
                  RangeRequest.prefix(keys.ready()).keys(),
                  afterRevision,
                  new Listener(IdleConsumers::isCreation)),
              backend.watch(
                  keys.obstacles(), afterRevision, new Listener(change -> change.after() == null)));
    }
    return isNew;
  }

  private static boolean isCreation(Change change) {
    KeyValue after = change.after();
    return after != null && after.version() == 1;
  }

  /** Ends the watches after the last consumer has left. */
  void close() {
    watches.forEach(Watch::close);
  }

  private synchronized void advance(long changeRevision) {
    revision = Math.max(revision, changeRevision);
    changes++;
    wakeFirst();
  }

  private final class Listener implements WatchListener {
    private final Predicate<Change> freesElement;

    Listener(Predicate<Change> freesElement) {
      this.freesElement = freesElement;
    }

    @Override
    public boolean onChanges(List<Change> changes) {
      if (changes.stream().anyMatch(freesElement)) {
        advance(changes.getLast().revision());
      }
      return true;
    }

    @Override
    public void onGap(long skippedRevision) {
      // The revision decreases if the cluster was restored.
      revision = skippedRevision;
      advance(skippedRevision);
    }

    @Override
    public void onFailure(RuntimeException cause) {
      failure = cause;
      wakeFirst();
    }
  }
}
