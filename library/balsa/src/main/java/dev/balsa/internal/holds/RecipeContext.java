package dev.balsa.internal.holds;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.internal.backend.ReadMode;
import dev.balsa.internal.requests.PendingResult;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.CallbackList;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.InstanceState;
import dev.balsa.internal.threads.RetriedCode;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state shared by all recipes of a member or client, which makes two objects with the same name
 * behave as one. Thread-safe.
 */
public final class RecipeContext {
  private static final Duration DELETIONS_WAIT = Duration.ofSeconds(1);

  /**
   * A participant in an election or in a group of partitions, which must end before the lease does.
   */
  public interface Participant {
    /**
     * Called when the instance begins to close. Tells the application's code, but does not wait.
     */
    void onInstanceClosing();

    /**
     * Called afterward to wait for that code, while the cluster can still be reached.
     *
     * @param startNanos the start of the wait that all participants share
     */
    void closeWithInstance(long startNanos);

    /** Called when the instance has stopped. Must not block. */
    void onInstanceStopped();
  }

  private final Requests requests;
  private final SharedLease lease;
  private final String address;
  private final Set<Participant> participants = Collections.synchronizedSet(new LinkedHashSet<>());
  private final CallbackList<Runnable> lossActions;
  private final Map<Record, KeyCache> caches = new LinkedHashMap<>();
  private final IdentityHashMap<KeyCache, Record> cacheIds = new IdentityHashMap<>();

  /**
   * Creates a context that stops when the backend does.
   *
   * @param address stored in keys, so that operators can identify holders and waiters
   */
  public RecipeContext(Requests requests, SharedLease lease, String address) {
    this.requests = requests;
    this.lease = lease;
    this.address = address;
    this.lossActions = new CallbackList<>(requests.threads());
    var _ = requests.backend().stopped().thenRun(this::stop);
  }

  /** Returns a key or prefix without its trailing slash, for messages. */
  public static String name(Bytes prefix) {
    String text = prefix.utf8();
    return text.endsWith("/") ? text.substring(0, text.length() - 1) : text;
  }

  /** Returns the exception for the waiters of a deleted recipe. */
  public static RejectedException deleted(Bytes prefix) {
    return new RejectedException(
        RejectedException.Reason.FAILED_PRECONDITION,
        name(prefix) + " was deleted during the wait");
  }

  /** Returns the response to one of a transaction's reads, with the transaction's revision. */
  public static RangeResponse range(TxnResponse response, int index) {
    RangeResponse range = (RangeResponse) response.responses().get(index);
    return new RangeResponse(response.revision(), range.kvs(), range.more(), range.count());
  }

  /** Returns a put that changes only the version and revision of an existing key. */
  public static PutRequest touch(Bytes key) {
    return new PutRequest(key, Bytes.EMPTY, 0, false, true, false);
  }

  public Requests requests() {
    return requests;
  }

  public InstanceState state() {
    return requests.state();
  }

  public SharedLease lease() {
    return lease;
  }

  public ApplicationThreads threads() {
    return requests.threads();
  }

  /**
   * Returns its argument, which the application is about to receive; null and false report no hold.
   *
   * @see ApplicationThreads#onHoldReported
   */
  public <T extends @Nullable Object> T report(T hold) {
    if (hold != null && !hold.equals(false)) {
      threads().onHoldReported();
    }
    return hold;
  }

  public String address() {
    return address;
  }

  public ThreadHolds threadHolds() {
    return lease.threadHolds();
  }

  /** Returns the participants that have something to end, oldest first. */
  public Set<Participant> participants() {
    return participants;
  }

  /** Returns the loss actions of all holds. */
  public CallbackList<Runnable> lossActions() {
    return lossActions;
  }

  /** Creates a write of a recipe's protocol, which is sent even by an interrupted thread. */
  public <R extends Response> PendingResult<?, R> write(Request request, Class<R> kind) {
    return requests.result(() -> requests.backend().write(request)).about(request).as(kind::cast);
  }

  public RangeResponse read(ReadMode mode, RangeRequest range) {
    return range(requests.read(mode, range).await(), 0);
  }

  /** Stores a number unless the key exists, and returns the key. */
  public RangeResponse putIfAbsent(Bytes key, long number) {
    PutRequest put = PutRequest.of(key, Bytes.utf8(Long.toString(number)));
    RangeRequest read = RangeRequest.of(key);
    TxnRequest create =
        new TxnRequest(List.of(Compare.absent(key)), List.of(put, read), List.of(read));
    TxnResponse response = write(create, TxnResponse.class).await();
    return range(response, response.succeeded() ? 1 : 0);
  }

  /** Returns the open cache with an ID, or a new one. The caller must close it. */
  public synchronized <M extends KeyCache> M share(Record id, Class<M> type, Supplier<M> create) {
    KeyCache cache = caches.get(id);
    if (cache == null || !cache.retain()) {
      cache = create.get();
      caches.put(id, cache);
      cacheIds.put(cache, id);
    }
    return type.cast(cache);
  }

  synchronized void forget(KeyCache closed) {
    Record id = cacheIds.remove(closed);
    if (id != null) {
      caches.remove(id, closed);
    }
  }

  /** Returns the deadline for a blocking call; see {@link RetriedCode#check}. */
  public Deadline deadline(Duration time) {
    RetriedCode.check();
    return Deadline.after(threads(), time);
  }

  public Deadline noDeadline() {
    RetriedCode.check();
    return Deadline.never(threads());
  }

  public Deadline requestDeadline() {
    return Deadline.after(threads(), Duration.ofMillis(requests.backend().requestTimeoutMillis()));
  }

  /** Marks all holds as lost after the node has stopped. Never blocks. */
  public void stop() {
    lease.stop();
    List.copyOf(participants).forEach(Participant::onInstanceStopped);
  }

  /**
   * Ends the listeners, stops granting holds, and tells participants to stop. Then waits for them,
   * and for the holds that remain.
   *
   * @param endOtherWork runs between the two, and may wait
   */
  public void close(Runnable endOtherWork) {
    List<KeyCache> open;
    synchronized (this) {
      open = List.copyOf(caches.values());
    }
    // Registered keys are deleted now, because another hold may keep the lease from being revoked.
    CompletableFuture<?> deletions =
        CompletableFuture.allOf(
            open.stream().map(KeyCache::onInstanceClosing).toArray(CompletableFuture<?>[]::new));
    // A listener that has ended does not report the rejection of its pending acquisition.
    requests.listeners().end(null);
    lease.beginClose();
    List<Participant> closing = List.copyOf(participants);
    closing.forEach(Participant::onInstanceClosing);

    endOtherWork.run();

    long startNanos = threads().nanos();
    closing.forEach(each -> each.closeWithInstance(startNanos));
    requests.listeners().awaitFinished();
    Deadline.after(threads(), DELETIONS_WAIT).awaitUninterruptibly(deletions);
    lease.close();
    stop();
    // The remaining holds have just been lost, which their holders must learn.
    lossActions.awaitFinished();
    lossActions.end(null);
  }
}
