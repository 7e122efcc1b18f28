package dev.balsa.internal.queue;

import dev.balsa.core.Bytes;
import dev.balsa.internal.backend.Backend;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.backend.Watch;
import dev.balsa.internal.backend.WatchListener;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The threads of an instance that are consuming from one empty queue, and what their watch has
 * shown. Only the first thread requests a new element, so a put costs the same for any number of
 * threads. The watch outlasts the last thread briefly, so a consumer that keeps up with its
 * producers needs no read. Thread-safe.
 */
final class IdleConsumers implements WatchListener {
  /** How long the watch stays open without a consumer. */
  private static final Duration LINGER = Duration.ofMillis(100);

  /** Replaces {@link #LINGER} while a short delay is running, which only this object times. */
  private static final Duration DELAYS_LINGER = LINGER.plusSeconds(1);

  /** What the first consumer has to do. */
  sealed interface Step {
    /** Nothing has become available since the last attempt. */
    record Wait() implements Step {}

    /** At most this element is available. */
    record Take(KeyValue element, long changes) implements Step {}

    /** Only a read of the given revision, or of a later one, can tell what is available. */
    record Read(long revision, long changes) implements Step {}
  }

  final ShortDelays delays;
  private final Backend backend;
  private final QueueKeys keys;
  private final Map<Bytes, IdleConsumers> all;
  private final KeyRange ready;
  private final KeyRange markers;
  private final KeyRange groups;
  private final KeyRange timers;
  private final SequencedSet<Signal> consumers = new LinkedHashSet<>();
  private volatile @Nullable Watch watch;
  private @Nullable RuntimeException failure;

  /** How often an element may have become available. */
  private long changes;

  /** A revision that includes all counted changes. */
  private long revision;

  /** The number of changes that the last attempt has dealt with. */
  private long triedChanges = -1;

  /** Whether no group is due, and no element is available except possibly {@link #arrival}. */
  private boolean isKnown;

  private @Nullable KeyValue arrival;

  /** When this object ends unless it has a consumer, or null if no timer is running. */
  private @Nullable Deadline end;

  /** Creates the entry of a queue in a map, from which it removes itself. */
  IdleConsumers(Backend backend, QueueKeys keys, Map<Bytes, IdleConsumers> all) {
    this.backend = backend;
    this.keys = keys;
    this.all = all;
    this.delays = new ShortDelays(backend.threads());
    this.ready = RangeRequest.prefix(keys.ready()).keys();
    this.markers = RangeRequest.prefix(keys.taken()).keys();
    this.groups = RangeRequest.prefix(keys.group("")).keys();
    this.timers = RangeRequest.prefix(keys.timer("")).keys();
  }

  synchronized void add(Signal consumer) {
    consumers.add(consumer);
  }

  synchronized int size() {
    return consumers.size();
  }

  synchronized boolean isFirst(Signal consumer) {
    return consumers.getFirst().equals(consumer);
  }

  /** Returns whether a new consumer should join these, instead of starting with a read. */
  synchronized boolean isWorthJoining() {
    return !consumers.isEmpty() || isKnown;
  }

  /** Removes a consumer and wakes its successor. */
  synchronized void remove(Signal consumer) {
    boolean wasFirst = isFirst(consumer);
    consumers.remove(consumer);
    if (wasFirst) {
      wakeFirst();
    }
    linger();
  }

  synchronized boolean hasFailed() {
    return failure != null;
  }

  private void wakeFirst() {
    if (!consumers.isEmpty()) {
      consumers.getFirst().raise();
    }
  }

  private void linger() {
    Duration time = delays.isEmpty() ? LINGER : DELAYS_LINGER;
    if (end == null) {
      backend.threads().schedule(LINGER, this::endIfUnused);
    }
    end = Deadline.after(backend.threads(), time);
  }

  private void endIfUnused() {
    IdleConsumers remaining =
        all.computeIfPresent(
            keys.prefix(), (_, current) -> equals(current) && !isInUse() ? null : current);
    Watch open = watch;
    if (!equals(remaining) && open != null) {
      open.close();
    }
  }

  /** Also sets the next timer, unless the departure of a consumer will. */
  private synchronized boolean isInUse() {
    if (!consumers.isEmpty() || end == null || end.hasExpired()) {
      end = null;
      return !consumers.isEmpty();
    }
    backend.threads().schedule(Duration.ofNanos(end.remainingNanos()), this::endIfUnused);
    return true;
  }

  /**
   * Returns the next step of the first consumer.
   *
   * @throws RuntimeException the failure that ended the watch
   */
  synchronized Step next() {
    if (failure != null) {
      throw Failures.convert(failure);
    }
    if (changes == triedChanges) {
      return new Step.Wait();
    }
    if (!isKnown) {
      return new Step.Read(revision, changes);
    }
    return arrival == null ? new Step.Wait() : new Step.Take(arrival, changes);
  }

  /** Records an attempt. If it got another element than the step's, a change will report that. */
  synchronized void onTried(Step.Take step) {
    triedChanges = step.changes();
  }

  boolean isWatching() {
    return watch != null;
  }

  /**
   * Records that an attempt has found nothing, and starts the watch. Only for the first consumer.
   *
   * @param readChanges the number of changes that the read includes
   */
  void onEmpty(DelayedElements.Counts read, long readChanges) {
    synchronized (this) {
      if (changes == readChanges) {
        revision = Math.max(revision, read.revision());
        isKnown = failure == null && !read.isDue();
        arrival = null;
      }
    }
    if (watch == null) {
      watch = backend.watch(RangeRequest.prefix(keys.prefix()).keys(), read.revision(), this);
    }
  }

  @Override
  public synchronized boolean onChanges(List<Change> batch) {
    Change previous = null;
    for (Change change : batch) {
      if (ready.contains(change.key())) {
        onElement(change);
      } else if (change.after() != null) {
        onOtherPut(change.after());
      } else if (timers.contains(change.key())
          || (markers.contains(change.key()) && !removesElement(previous, change))) {
        isKnown = false;
        count(change.revision());
      } else {
        delays.remove(change.key());
      }
      previous = change;
    }
    // A delay that has elapsed before its write leaves a group without a timer, which is due.
    if (puts(batch, groups) > puts(batch, timers)) {
      isKnown = false;
      count(batch.getLast().revision());
    }
    return true;
  }

  private static long puts(List<Change> batch, KeyRange range) {
    return batch.stream()
        .filter(each -> each.after() != null && range.contains(each.key()))
        .count();
  }

  private void onElement(Change change) {
    KeyValue after = change.after();
    if (after != null && after.version() == 1) {
      isKnown &= arrival == null;
      arrival = after;
      count(change.revision());
    } else if (arrival != null && arrival.key().equals(change.key())) {
      // A consumer has removed or marked it.
      arrival = null;
    }
  }

  private void onOtherPut(KeyValue pair) {
    Duration delay = keys.shortDelay(pair.key());
    if (delay != null) {
      delays.add(pair.copyOfKey(), pair.valueLength(), delay);
      wakeFirst();
    }
  }

  /** Returns whether a change deletes the element of a marker, whose deletion then frees none. */
  private boolean removesElement(@Nullable Change change, Change ofMarker) {
    return change != null
        && change.after() == null
        && ready.contains(change.key())
        && keys.marker(change.key()).equals(ofMarker.key());
  }

  private void count(long changeRevision) {
    revision = Math.max(revision, changeRevision);
    changes++;
    wakeFirst();
  }

  @Override
  public synchronized void onGap(long skippedRevision) {
    // The revision decreases if the cluster was restored.
    revision = skippedRevision;
    isKnown = false;
    count(skippedRevision);
  }

  @Override
  public synchronized void onFailure(RuntimeException cause) {
    failure = cause;
    isKnown = false;
    wakeFirst();
  }
}
