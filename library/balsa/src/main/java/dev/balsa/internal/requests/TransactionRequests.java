package dev.balsa.internal.requests;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.ControlRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.PutSequentialResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.recipes.LocalRead;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Buffers the reads and writes of a transaction until it commits. Not thread-safe. */
public final class TransactionRequests implements StoreRequests {
  /*
   * The body runs against a private copy of the store, in which it sees its own writes. The commit
   * is a single etcd transaction with a condition for every key read and an operation for every key
   * written, so it fails as a whole if another write intervened. A range read adds a condition for
   * each key found, and one that no key in the range is newer.
   */

  private final Requests cluster;
  private final StoreView before;
  private final Set<Compare> conditions = new LinkedHashSet<>();
  private final Set<Bytes> written = new LinkedHashSet<>();
  private final ContentionBackoff turns;
  private StoreView now;
  private boolean isOver;

  public TransactionRequests(Requests cluster, StoreView before) {
    this.cluster = cluster;
    this.before = before;
    this.turns = new ContentionBackoff(cluster.threads());
    this.now = before;
  }

  @Override
  public <R extends Response> PendingResult<?, R> write(Request request, Class<R> kind) {
    return result(() -> run(request).as(kind));
  }

  private Response run(Request request) {
    StoreView.Trial trial =
        request instanceof PutSequentialRequest put ? append(put) : now.attempt(request);
    record(request, trial.response());
    now = trial.after();
    return trial.response();
  }

  /**
   * Avoids the key of a delivery that this transaction has removed. The commit would overwrite that
   * key, and the new element would inherit its version, which counts the attempts.
   */
  private StoreView.Trial append(PutSequentialRequest put) {
    StoreView.Trial trial = now.attempt(put);
    if (trial.response() instanceof PutSequentialResponse done) {
      KeyValue removed = before.get(done.key());
      if (removed != null && removed.version() > 1) {
        Bytes key = before.attempt(put).response().as(PutSequentialResponse.class).key();
        return new StoreView.Trial(
            new PutSequentialResponse(done.revision(), key),
            now.attempt(PutRequest.of(key, put.value())).after());
      }
    }
    return trial;
  }

  /** Records the keys that a completed request has read and written. */
  private void record(Request request, Response response) {
    switch (request) {
      case ControlRequest control ->
          throw new IllegalArgumentException("not supported in a transaction: " + control);
      case RangeRequest range -> recordRead(range);
      case PutRequest put -> {
        if (put.prevKv() || put.ignoreValue() || put.ignoreLease()) {
          recordRead(RangeRequest.of(put.key()));
        }
        written.add(put.key());
      }
      case TakeRequest take ->
          throw new IllegalArgumentException("not supported in a transaction: " + take);
      case AddRequest add -> {
        recordRead(RangeRequest.of(add.key()));
        written.add(add.key());
      }
      case PutSequentialRequest put -> {
        KeyRange numbered = PutSequentialRequest.numbered(put.prefix());
        recordRead(
            RangeRequest.range(numbered.from(), Objects.requireNonNull(numbered.to()))
                .sorted(RangeRequest.SortTarget.KEY, RangeRequest.SortOrder.DESCEND)
                .withLimit(1));
        if (response instanceof PutSequentialResponse done) {
          written.add(done.key());
        }
      }
      case DeleteRangeRequest delete -> {
        RangeRequest deleted = RangeRequest.range(delete.key(), delete.rangeEnd());
        recordRead(deleted).forEach(pair -> written.add(pair.key()));
      }
      case TxnRequest txn -> {
        for (Compare compare : txn.compare()) {
          recordRead(RangeRequest.range(compare.key(), compare.rangeEnd()));
        }
        if (response instanceof TxnResponse done) {
          List<RequestOp> operations = done.succeeded() ? txn.success() : txn.failure();
          for (int i = 0; i < operations.size(); i++) {
            record(operations.get(i), done.responses().get(i));
          }
        }
      }
    }
  }

  private List<KeyValue> recordRead(RangeRequest read) {
    RangeRequest pairs = read.countOnly() ? RangeRequest.range(read.key(), read.rangeEnd()) : read;
    List<KeyValue> found = now.range(pairs).kvs();
    for (KeyValue pair : found) {
      if (pair.modRevision() <= before.revision()) {
        conditions.add(Compare.unchanged(pair.key(), pair.modRevision()));
      }
    }
    if (!read.rangeEnd().isEmpty()) {
      conditions.add(
          new Compare(
              read.key(),
              read.rangeEnd(),
              Compare.Relation.LESS,
              Compare.Target.MOD,
              before.revision() + 1,
              Bytes.EMPTY));
    } else if (found.isEmpty() && !written.contains(read.key())) {
      conditions.add(Compare.absent(read.key()));
    }
    return found;
  }

  @Override
  public <T extends @Nullable Object> PendingResult<?, T> read(Function<Reader, T> question) {
    return result(() -> question.apply(this::range));
  }

  private RangeResponse range(RangeRequest request) {
    recordRead(request);
    return now.range(request);
  }

  @Override
  public <T extends @Nullable Object> LocalRead<T> local(Function<Reader, T> question) {
    return new LocalRead<>(read(question).await(), before.appliedIndex(), 0, 0);
  }

  private <T extends @Nullable Object> PendingResult<?, T> result(Supplier<T> work) {
    return cluster.result(() -> {
      requireOpen();
      try {
        return CompletableFuture.completedFuture(work.get());
      } catch (KvException rejected) {
        return CompletableFuture.failedFuture(rejected);
      }
    });
  }

  private void requireOpen() {
    if (isOver) {
      throw new IllegalStateException("the transaction has already completed");
    }
  }

  /** Adds a condition for the commit. */
  public void require(Compare condition) {
    requireOpen();
    conditions.add(condition);
  }

  @Override
  public long expiryLease(Duration timeToLive) {
    long id = cluster.expiryLease(timeToLive);
    // The copy may predate the lease, and would then reject the put.
    now = now.attempt(new LeaseGrantRequest(id, 1)).after();
    return id;
  }

  /** Commits atomically and returns whether the commit succeeded. */
  public boolean commit() {
    isOver = true;
    List<RequestOp> writes = new ArrayList<>();
    for (Bytes key : written) {
      List<KeyValue> pair = now.range(RangeRequest.of(key)).kvs();
      if (!pair.isEmpty()) {
        writes.add(PutRequest.of(key, pair.getFirst().value()).withLease(pair.getFirst().lease()));
      } else if (!before.range(RangeRequest.of(key)).kvs().isEmpty()) {
        writes.add(DeleteRangeRequest.of(key));
      }
    }
    try {
      return writes.isEmpty()
          || cluster
              .write(new TxnRequest(List.copyOf(conditions), writes, List.of()), TxnResponse.class)
              .await()
              .succeeded();
    } catch (RejectedException rejected) {
      // A TTL elapsed while the body was running. The retry gets a new lease.
      Failures.throwUnless(rejected, KvError.LEASE_NOT_FOUND);
      return false;
    }
  }

  @Override
  public ContentionBackoff.Permit turn(Bytes key) {
    return turns.acquire(key);
  }

  @Override
  public ApplicationThreads threads() {
    return cluster.threads();
  }

  @Override
  public long deadlineNanos() {
    return cluster.deadlineNanos();
  }

  @Override
  public boolean isOver(long deadlineNanos) {
    return cluster.isOver(deadlineNanos);
  }
}
