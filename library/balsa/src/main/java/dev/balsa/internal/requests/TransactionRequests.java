package dev.balsa.internal.requests;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.AddResponse;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.PutSequentialResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.ResponseOp;
import dev.balsa.kv.responses.TxnResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Records the reads and buffers the writes of one attempt of a transaction. Not thread-safe. */
public final class TransactionRequests implements StoreRequests {
  /*
   * Reads go to the cluster at the revision of the first read, and the buffered writes are laid
   * over the result. The commit is a single etcd transaction with a condition for every key read
   * and an operation for every key written, so it fails as a whole if another write intervened. A
   * range read adds a condition for each key found, and one that no key in the range is newer.
   */

  /** Buffered pairs have revisions above this one, which no store reaches. */
  private static final long UNCOMMITTED = 1L << 62;

  private final Requests cluster;
  private final ContentionBackoff.Permit call;
  private final Thread owner = Thread.currentThread();
  private final Set<Compare> conditions = new LinkedHashSet<>();

  /** The buffered writes. An empty value is a deletion. */
  private final NavigableMap<Bytes, Optional<KeyValue>> written = new TreeMap<>();

  /** The written keys that keep their stored lease, which this user may not be allowed to name. */
  private final Set<Bytes> keepingLease = new HashSet<>();

  /** The responses to earlier reads, which cannot change. */
  private final Map<RangeRequest, RangeResponse> fetched = new HashMap<>();

  /** The last sequence number that this attempt has used, by prefix. */
  private final Map<Bytes, Long> sequences = new HashMap<>();

  /** The revision of all reads, or 0 before the first. */
  private long revision;

  private @Nullable KeyValue firstPair;
  private long putCount;
  private boolean isCompacted;
  private boolean isOver;

  public TransactionRequests(Requests cluster, ContentionBackoff.Permit call) {
    this.cluster = cluster;
    this.call = call;
  }

  @Override
  public <R extends Response> PendingResult<?, R> write(Request request, Class<R> kind) {
    return result(() -> run(request).as(kind)).about(request);
  }

  @Override
  public PendingResult<?, RangeResponse> range(RangeRequest range) {
    return result(() -> read(range));
  }

  @Override
  public PendingResult<?, RangeResponse> cached(
      RangeRequest structure, RangeRequest range, long staleMillisMax) {
    return range(range);
  }

  private <T> PendingResult<?, T> result(Supplier<T> work) {
    requireOpen();
    return cluster.result(() -> {
      try {
        return CompletableFuture.completedFuture(work.get());
      } catch (KvException rejected) {
        return CompletableFuture.failedFuture(rejected);
      }
    });
  }

  private Response run(Request request) {
    return switch (request) {
      case RangeRequest range -> read(range);
      case PutRequest put -> put(put);
      case DeleteRangeRequest delete -> delete(delete);
      case AddRequest add -> add(add);
      case PutSequentialRequest put -> append(put);
      case TxnRequest txn -> {
        boolean holds = txn.compare().stream().allMatch(this::holds);
        List<ResponseOp> responses = new ArrayList<>();
        for (RequestOp operation : holds ? txn.success() : txn.failure()) {
          responses.add(run(operation).as(ResponseOp.class));
        }
        yield new TxnResponse(revision, holds, responses);
      }
      default -> throw new IllegalArgumentException("not supported in a transaction: " + request);
    };
  }

  private boolean holds(Compare compare) {
    List<KeyValue> pairs = read(RangeRequest.range(compare.key(), compare.rangeEnd())).kvs();
    return pairs.isEmpty()
        ? compare.target() != Compare.Target.VALUE
            && compare.holds(new KeyValue(compare.key(), Bytes.EMPTY, 0, 0, 0, 0))
        : pairs.stream().allMatch(compare::holds);
  }

  private PutResponse put(PutRequest put) {
    boolean keepsPart = put.ignoreValue() || put.ignoreLease();
    KeyValue old = put.prevKv() || keepsPart ? get(put.key()) : null;
    if (old == null && keepsPart) {
      throw new KvException(KvError.KEY_NOT_FOUND);
    }
    Bytes value = old != null && put.ignoreValue() ? old.value() : put.value();
    long lease = old != null && put.ignoreLease() ? old.lease() : put.lease();
    if (old == null || !put.ignoreLease()) {
      keepingLease.remove(put.key());
    } else if (old.modRevision() < UNCOMMITTED) {
      keepingLease.add(put.key());
    }
    long own = UNCOMMITTED + ++putCount;
    written.put(put.key(), Optional.of(new KeyValue(put.key(), value, own, own, 1, lease)));
    return new PutResponse(revision, put.prevKv() ? old : null);
  }

  private DeleteRangeResponse delete(DeleteRangeRequest delete) {
    List<KeyValue> pairs = read(RangeRequest.range(delete.key(), delete.rangeEnd())).kvs();
    pairs.forEach(pair -> written.put(pair.key(), Optional.empty()));
    return new DeleteRangeResponse(revision, pairs.size(), delete.prevKv() ? pairs : List.of());
  }

  private AddResponse add(AddRequest add) {
    KeyValue old = get(add.key());
    long sum;
    try {
      sum = Math.addExact(old == null ? 0 : Long.parseLong(old.value().utf8()), add.delta());
    } catch (ArithmeticException | NumberFormatException e) {
      throw new KvException(KvError.NO_SUM);
    }
    Bytes text = Bytes.utf8(Long.toString(sum));
    put(PutRequest.of(add.key(), text).withLease(old == null ? 0 : old.lease()));
    return new AddResponse(revision, sum);
  }

  /**
   * Never reuses the key of an element that this attempt has removed. The commit would overwrite
   * that key, and the new element would inherit its version, which counts the deliveries.
   */
  private PutSequentialResponse append(PutSequentialRequest put) {
    Bytes prefix = put.prefix();
    Long previous = sequences.get(prefix);
    long number = previous == null ? reserveSequence(prefix) : previous + 1;
    if (number > PutSequentialRequest.NUMBER_MAX) {
      throw new KvException(KvError.SEQUENCE_EXHAUSTED);
    }
    sequences.put(prefix, number);
    Bytes key = PutSequentialRequest.key(prefix, number);
    put(PutRequest.of(key, put.value()));
    return new PutSequentialResponse(revision, key);
  }

  /** Returns the next sequence number, and requires that it and all higher ones stay unused. */
  private long reserveSequence(Bytes prefix) {
    KeyRange numbered = PutSequentialRequest.numbered(prefix);
    Bytes end = Objects.requireNonNull(numbered.to());
    RangeRequest highest =
        RangeRequest.range(numbered.from(), end)
            .sorted(RangeRequest.SortTarget.KEY, RangeRequest.SortOrder.DESCEND)
            .withLimit(1);
    KeyValue last = KeyHandle.first(fetch(highest));
    long number = last == null ? 1 : PutSequentialRequest.numberAbove(prefix, last.key());
    conditions.add(KeyHandle.noKeys(PutSequentialRequest.key(prefix, number), end));
    return number;
  }

  private @Nullable KeyValue get(Bytes key) {
    return KeyHandle.first(read(RangeRequest.of(key)));
  }

  /** Reads a range with the buffered writes, and makes the commit depend on the result. */
  private RangeResponse read(RangeRequest request) {
    NavigableMap<Bytes, Optional<KeyValue>> own = SortedPairs.within(written, request.keys());
    boolean isSingleKey = request.rangeEnd().isEmpty();
    NavigableMap<Bytes, KeyValue> pairs = new TreeMap<>();
    boolean isCut = false;
    if (!isSingleKey || own.isEmpty()) {
      // Each buffered write can hide one stored pair.
      long limit = request.limit() == 0 || request.countOnly() ? 0 : request.limit() + own.size();
      RangeRequest stored = RangeRequest.range(request.key(), request.rangeEnd()).withLimit(limit);
      RangeResponse response =
          fetch(stored.sorted(RangeRequest.SortTarget.KEY, request.sortOrder()));
      response.kvs().forEach(pair -> pairs.put(pair.key(), pair));
      isCut = response.more();
    }
    own.forEach((key, pair) -> pairs.compute(key, (same, stored) -> pair.orElse(null)));
    RangeResponse merged = SortedPairs.range(pairs, request, revision);
    for (KeyValue pair : request.countOnly() ? pairs.values() : merged.kvs()) {
      if (pair.modRevision() < UNCOMMITTED) {
        conditions.add(Compare.unchanged(pair.key(), pair.modRevision()));
      }
    }
    boolean more = isCut || merged.more();
    if (!isSingleKey) {
      conditions.add(nothingNewer(request, more ? merged.kvs().getLast().key() : null));
    } else if (pairs.isEmpty() && own.isEmpty()) {
      conditions.add(Compare.absent(request.key()));
    }
    return new RangeResponse(revision, merged.kvs(), more, merged.count());
  }

  /** Returns the condition that no key was written in a range, up to where the read stopped. */
  private Compare nothingNewer(RangeRequest range, @Nullable Bytes lastKey) {
    boolean isDescending = SortedPairs.isDescending(range);
    return new Compare(
        lastKey != null && isDescending ? lastKey : range.key(),
        lastKey != null && !isDescending ? KeyLayout.after(lastKey) : range.rangeEnd(),
        Compare.Relation.LESS,
        Compare.Target.MOD,
        revision + 1,
        Bytes.EMPTY);
  }

  private RangeResponse fetch(RangeRequest range) {
    RangeResponse response = fetched.get(range);
    if (response == null) {
      if (revision == 0) {
        cluster.backoff().awaitPause(range.key());
      }
      try {
        response = cluster.range(range.at(revision)).await();
      } catch (RejectedException rejected) {
        isCompacted |= rejected.reason() == RejectedException.Reason.COMPACTED;
        throw rejected;
      }
      if (revision == 0) {
        revision = response.revision();
        firstPair = range.rangeEnd().isEmpty() ? KeyHandle.first(response) : null;
      }
      fetched.put(range, response);
    }
    return response;
  }

  private void requireOpen() {
    if (!Thread.currentThread().equals(owner)) {
      throw new IllegalStateException("only the thread that runs a transaction's body may use it");
    }
    if (isOver) {
      throw new IllegalStateException("the transaction has already completed");
    }
  }

  /** Adds a condition for the commit. */
  public void require(Compare condition) {
    requireOpen();
    conditions.add(condition);
  }

  /** Returns whether a read has failed because the revision of this attempt was compacted. */
  public boolean isCompacted() {
    return isCompacted;
  }

  /** Returns the keys and prefixes on which the commit depends. */
  public Stream<Bytes> readKeys() {
    return conditions.stream().map(Compare::key);
  }

  public boolean hasWrites() {
    return !written.isEmpty();
  }

  /** Rejects all further reads and writes. */
  public void end() {
    isOver = true;
  }

  /** Commits atomically and returns whether the commit succeeded. */
  public boolean commit() {
    end();
    List<RequestOp> writes = new ArrayList<>();
    written.forEach((key, pair) ->
        writes.add(pair.isPresent() ? putOf(pair.get()) : DeleteRangeRequest.of(key)));
    try {
      return writes.isEmpty() || send(writes);
    } catch (RejectedException rejected) {
      // The lease of a TTL has ended or is full. The retry gets a new one.
      Stream<Long> leases =
          written.values().stream().flatMap(Optional::stream).map(KeyValue::lease);
      cluster.expiryLeases().discardOrThrow(rejected, leases.collect(Collectors.toSet()));
      return false;
    }
  }

  private PutRequest putOf(KeyValue pair) {
    PutRequest put = PutRequest.of(pair.key(), pair.value());
    return keepingLease.contains(pair.key()) ? put.keepingLease() : put.withLease(pair.lease());
  }

  /** Sends the commit, and takes part in the backoff if the first key read is also replaced. */
  private boolean send(List<RequestOp> writes) {
    KeyValue old = firstPair;
    KeyValue next =
        old == null ? null : written.getOrDefault(old.key(), Optional.empty()).orElse(null);
    var request = new TxnRequest(List.copyOf(conditions), writes, List.of());
    TxnResponse response = cluster.write(request, TxnResponse.class).await();
    if (!response.succeeded()) {
      call.lost(next == null ? null : next.key());
    } else if (next != null) {
      call.won(next.key(), old);
    }
    return response.succeeded();
  }

  @Override
  public ContentionBackoff.Permit turn(Bytes key) {
    return cluster.backoff().withoutTurn();
  }

  @Override
  public Requests cluster() {
    return cluster;
  }
}
