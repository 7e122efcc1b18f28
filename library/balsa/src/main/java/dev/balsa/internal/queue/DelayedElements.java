package dev.balsa.internal.queue;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.backend.ReadMode;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.requests.ExpiryLeases.Timer;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.requests.Retries;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.RetriedCode;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.TxnResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Stores the delayed elements of a queue, and moves them to its tail when they are due. */
public record DelayedElements(RecipeContext context, Queues queues, QueueKeys keys) {
  /*
   * No process has to be running when a delay ends. The expiry of a lease deletes the timer of a
   * group, and the next consumer finds fewer timers than groups. Until then, a consumer reads
   * nothing but these two counts.
   */

  private static final int BATCH_ELEMENTS_MAX = 50;
  private static final int BATCH_BYTES_MAX = 256 << 10;
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter();

  /**
   * Returns the writes that add an element.
   *
   * @param lease the lease that times the delay
   * @param deliveries how often the element has been delivered
   */
  public List<RequestOp> addition(Bytes value, Duration delay, Timer lease, long deliveries) {
    String group = Long.toHexString(lease.id());
    // The wall clock only orders the groups that are due together. The time also makes these
    // writes larger than those that move the element, so no element is too large to be moved.
    Bytes due =
        Bytes.utf8(TIME.format(Instant.ofEpochMilli(context.threads().wallMillis()).plus(delay)));
    return List.of(
        PutRequest.of(
            keys.delayed(group, queues.delayedElements.incrementAndGet(), delay, deliveries),
            value),
        PutRequest.of(keys.group(group), due),
        lease.attach(PutRequest.of(keys.timer(group), due)));
  }

  /** Moves some elements whose short delay has elapsed. */
  void moveDue(ShortDelays delays) {
    List<Bytes> due = delays.due();
    try {
      if (!due.isEmpty() && moveAlone(due)) {
        due.forEach(delays::remove);
      }
    } catch (RequestFailedException failure) {
      // They are moved with their groups, which reports a failure that lasts.
      due.forEach(delays::remove);
    }
  }

  /** Returns false if another consumer has moved one of the elements meanwhile. */
  private boolean moveAlone(List<Bytes> due) {
    Stream<RangeRequest> reads =
        Stream.concat(due.stream().map(RangeRequest::of), Stream.of(append().neighbor()));
    TxnResponse found = read(ReadMode.LINEARIZABLE, reads.toArray(RangeRequest[]::new));
    List<KeyValue> elements =
        IntStream.range(0, due.size())
            .mapToObj(index -> RecipeContext.range(found, index).kvs())
            .flatMap(List::stream)
            .toList();
    Bytes next = next(RecipeContext.range(found, due.size()));
    return elements.isEmpty()
        || move(elements, index -> keys.movedAlone(next, index, elements.get(index)));
  }

  /**
   * Moves all elements that are due, unless the store is full or the user may not write.
   *
   * @throws dev.balsa.exception.RequestFailedException if a request fails
   */
  public void moveAll() throws InterruptedException {
    Deadline now = Deadline.after(context.threads(), Duration.ZERO);
    boolean mayHaveMore =
        Retries.until(now, () -> count(ReadMode.LINEARIZABLE, /* heads= */ 0)).isDue();
    try {
      while (mayHaveMore) {
        mayHaveMore = Retries.until(now, this::moveBatch);
      }
    } catch (RejectedException rejected) {
      // The caller may be about to free space by removing the other elements, or may only read.
      if (rejected.reason() != RejectedException.Reason.NO_SPACE
          && rejected.reason() != RejectedException.Reason.PERMISSION_DENIED) {
        throw rejected;
      }
    }
  }

  /**
   * The state of a queue at one revision.
   *
   * @param mayHaveReady false if no element is available or is being delivered
   * @param isDue whether a group of delayed elements is due
   * @param heads the first elements that are not delayed, as far as they were read
   */
  record Counts(long revision, boolean mayHaveReady, boolean isDue, List<KeyValue> heads) {
    boolean isWorthTrying() {
      return mayHaveReady || isDue;
    }
  }

  /** Counts the elements, and reads at most the given number. */
  Counts count(ReadMode mode, int heads) {
    try {
      return countAndRead(mode, heads);
    } catch (RejectedException rejected) {
      // The elements are much larger than the earlier ones.
      if (heads <= 1 || rejected.reason() != RejectedException.Reason.TOO_LARGE) {
        throw rejected;
      }
      return countAndRead(mode, 1);
    }
  }

  private Counts countAndRead(ReadMode mode, int heads) {
    RangeRequest ready = RangeRequest.prefix(keys.ready());
    RangeRequest groups = RangeRequest.prefix(keys.group("")).counting();
    RangeRequest timers = RangeRequest.prefix(keys.timer("")).counting();
    // etcd counts by visiting each key, and a take from it starts with a read anyway.
    Requests requests = context.requests();
    boolean isEtcd =
        !RetriedCode.exempt(requests.reading(requests.backend()::hasExtendedTransactions)::await);
    TxnResponse counts =
        isEtcd
            ? read(mode, groups, timers)
            : read(mode, groups, timers, heads > 0 ? ready.withLimit(heads) : ready.counting());
    return new Counts(
        counts.revision(),
        isEtcd || RecipeContext.range(counts, 2).count() > 0,
        RecipeContext.range(counts, 0).count() > RecipeContext.range(counts, 1).count(),
        isEtcd ? List.of() : RecipeContext.range(counts, 2).kvs());
  }

  /**
   * Moves the first elements of the group that has been due longest, unless another consumer does.
   *
   * @return false if no element is due
   */
  boolean moveBatch() {
    for (KeyValue group : dueGroups()) {
      if (moveBatchOf(group)) {
        return true;
      }
    }
    return false;
  }

  private List<KeyValue> dueGroups() {
    TxnResponse found =
        read(
            ReadMode.LINEARIZABLE,
            RangeRequest.prefix(keys.group("")),
            RangeRequest.prefix(keys.timer("")).withoutValues());
    Set<Bytes> timers =
        RecipeContext.range(found, 1).kvs().stream().map(KeyValue::key).collect(Collectors.toSet());
    return RecipeContext.range(found, 0).kvs().stream()
        .filter(group -> !timers.contains(keys.timer(name(group))))
        .sorted(Comparator.comparing(KeyValue::value))
        .toList();
  }

  private String name(KeyValue group) {
    return group.key().utf8().substring(keys.group("").utf8().length());
  }

  /** Deletes the group and returns false if it is empty. */
  private boolean moveBatchOf(KeyValue group) {
    TxnResponse single = readBatch(group, 1);
    RangeResponse first = RecipeContext.range(single, 0);
    if (first.kvs().isEmpty()) {
      write(
          List.of(Compare.unchanged(group.key(), group.modRevision())),
          List.of(DeleteRangeRequest.of(group.key())));
      return false;
    }
    long limit = Math.min(BATCH_BYTES_MAX / first.kvs().getFirst().sizeBytes(), BATCH_ELEMENTS_MAX);
    try {
      move(group, first.more() && limit > 1 ? readBatch(group, limit) : single);
    } catch (RejectedException rejected) {
      if (rejected.reason() != RejectedException.Reason.TOO_LARGE) {
        throw rejected;
      }
      // The other elements are much larger than the first, or the server has low limits.
      move(group, single);
    }
    return true;
  }

  /** Reads the first elements of a group, and the tail of the queue in the same state. */
  private TxnResponse readBatch(KeyValue group, long limit) {
    return read(
        ReadMode.LINEARIZABLE,
        RangeRequest.prefix(keys.delayed(name(group))).withLimit(limit),
        append().neighbor());
  }

  private PutSequentialRequest append() {
    return new PutSequentialRequest(keys.ready(), Bytes.EMPTY);
  }

  /** Returns the next sequential key, given the read of the last one. */
  private Bytes next(RangeResponse tail) {
    KeyValue last = KeyHandle.first(tail);
    return append().keyNextTo(last == null ? null : last.key());
  }

  /** Returns whether a batch has no room for an element that would bring it to a total size. */
  static boolean isFull(int elements, long bytes) {
    return elements >= BATCH_ELEMENTS_MAX || (elements > 0 && bytes > BATCH_BYTES_MAX);
  }

  private void move(KeyValue group, TxnResponse batch) {
    Bytes next = next(RecipeContext.range(batch, 1));
    List<KeyValue> elements = new ArrayList<>();
    long bytes = 0;
    for (KeyValue element : RecipeContext.range(batch, 0).kvs()) {
      bytes += element.sizeBytes();
      if (isFull(elements.size(), bytes)) {
        break;
      }
      elements.add(element);
    }
    move(elements, index -> keys.moved(next, name(group), index, elements.get(index)));
  }

  /** Moves all of the elements, or none if another consumer has moved one. */
  private boolean move(List<KeyValue> elements, IntFunction<Bytes> newKey) {
    List<Compare> areUnmoved = new ArrayList<>();
    List<RequestOp> moves = new ArrayList<>();
    for (KeyValue element : elements) {
      moves.add(PutRequest.of(newKey.apply(areUnmoved.size()), element.value()));
      moves.add(DeleteRangeRequest.of(element.key()));
      areUnmoved.add(Compare.unchanged(element.key(), element.modRevision()));
    }
    return write(areUnmoved, moves);
  }

  private TxnResponse read(ReadMode mode, RangeRequest... ranges) {
    return context.requests().read(mode, ranges).await();
  }

  private boolean write(List<Compare> conditions, List<RequestOp> writes) {
    TxnRequest request = new TxnRequest(conditions, writes, List.of());
    return context.write(request, TxnResponse.class).await().succeeded();
  }
}
