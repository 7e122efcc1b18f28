package dev.balsa.internal.registration;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.backend.ReadMode;
import dev.balsa.internal.holds.GrantedLease;
import dev.balsa.internal.holds.KeyCache;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.requests.Retries;
import dev.balsa.internal.requests.Steps;
import dev.balsa.internal.threads.NonBlocking;
import dev.balsa.internal.threads.RetriedCode;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys that an instance has registered in one map. They share one watch, which finds the keys
 * that need a write. The instance's workers write those, one batch at a time. Thread-safe.
 */
public final class RegisteredKeys extends KeyCache {
  private static final System.Logger LOGGER = AsyncLogger.of(Registration.class);

  /** The maximum number of writes in flight. */
  private static final int BATCH_KEYS_MAX = 256;

  private static final Duration PAUSE = Duration.ofMillis(500);

  private record Id(Bytes prefix) {}

  /** Each key is a user of this cache. */
  private final Map<Bytes, RegisteredKey> keys = new LinkedHashMap<>();

  private final SequencedSet<RegisteredKey> pending = new LinkedHashSet<>();
  private boolean isWriting;
  private boolean hasLoaded;

  /** Whether the cluster failed to answer the last batch, so that new keys do not wait for it. */
  private boolean isUnavailable;

  private RegisteredKeys(RecipeContext context, Bytes prefix) {
    super(context, RangeRequest.prefix(prefix).withoutValues());
  }

  /**
   * Implements {@link dev.balsa.recipes.DistributedMap#register} for a key under a prefix.
   *
   * @param waits whether to wait for the first attempt
   */
  public static <V> Registration<V> register(
      RecipeContext context, Bytes prefix, Bytes key, Codec<V> codec, V value, boolean waits) {
    NonBlocking.check();
    RetriedCode.check();
    Bytes encoded = KeyHandle.encode(codec, value);
    KeyRegistration<V> registration;
    try (RegisteredKeys map =
        context.share(
            new Id(prefix), RegisteredKeys.class, () -> new RegisteredKeys(context, prefix))) {
      registration = map.add(key, codec, encoded, waits);
    }
    registration.start();
    return registration;
  }

  private synchronized <V> KeyRegistration<V> add(
      Bytes key, Codec<V> codec, Bytes value, boolean waits) {
    // With the monitor held, a later close or failure finds the new registration.
    context.state().requireOpen();
    throwIfFailed();
    RegisteredKey registered = keys.get(key);
    if (registered == null) {
      if (!retain()) {
        throwIfFailed();
      }
      registered = new RegisteredKey(this, key);
      keys.put(key, registered);
    }
    KeyRegistration<V> registration = new KeyRegistration<>(registered, codec, value, waits);
    registered.registrations.add(registration);
    return registration;
  }

  /**
   * Schedules a write of a key.
   *
   * @return a future that completes when the key is as intended, or has to wait for a retry
   */
  synchronized CompletableFuture<Boolean> schedule(RegisteredKey key) {
    if (key.equals(keys.get(key.key))) {
      pending.add(key);
      if (key.settled.isDone() && (!isUnavailable || key.mayExist())) {
        key.settled = new CompletableFuture<>();
      }
      if (!isWriting) {
        isWriting = true;
        writeLater(/* hasWarned= */ false);
      }
    }
    return key.settled;
  }

  /** Ends all registrations. The future completes when each deletion has been attempted. */
  CompletableFuture<?> endAll(@Nullable RuntimeException cause) {
    List<KeyRegistration<?>> all = new ArrayList<>();
    synchronized (this) {
      keys.values().forEach(key -> all.addAll(key.registrations));
    }
    // The youngest come first, so that none takes over from an older one.
    return CompletableFuture.allOf(
        all.reversed().stream().map(each -> each.end(cause)).toArray(CompletableFuture<?>[]::new));
  }

  @Override
  protected CompletableFuture<?> onInstanceClosing() {
    return endAll(null);
  }

  @Override
  protected boolean keeps(Bytes key) {
    return keys.containsKey(key);
  }

  /** No caller waits for an event, and the watch still reports what happens before it starts. */
  @Override
  protected Contention contention() {
    return Contention.NONE;
  }

  @Override
  protected void onReset() {
    if (hasLoaded) {
      for (RegisteredKey key : keys.values()) {
        var _ = schedule(key);
      }
    }
    hasLoaded = true;
  }

  @Override
  protected void onChange(Bytes key, @Nullable KeyValue pair) {
    RegisteredKey registered = keys.get(key);
    if (registered != null && registered.needsWriteAfter(pair)) {
      var _ = schedule(registered);
    }
  }

  @Override
  protected void onFailure(RuntimeException cause) {
    var _ = endAll(Failures.convert(cause));
  }

  private void writeLater(boolean hasWarned) {
    context.requests().workers().execute(() -> writeBatches(hasWarned));
  }

  private void writeBatches(boolean hasWarned) {
    for (List<RegisteredKey> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
      RuntimeException failure = write(batch);
      synchronized (this) {
        isUnavailable = failure != null && !Retries.isPermanent(failure);
        if (isUnavailable) {
          pending.forEach(key -> key.settled.complete(false));
        }
      }
      if (failure != null) {
        // An outage would otherwise be reported once for each map.
        boolean isLasting = Retries.isPermanent(failure) || Retries.needsOperator(failure);
        LOGGER.log(
            isLasting && !hasWarned ? System.Logger.Level.WARNING : System.Logger.Level.DEBUG,
            "retrying registrations in " + range().key().utf8() + ": " + failure.getMessage());
        context.threads().schedule(PAUSE, () -> writeLater(hasWarned || isLasting));
        return;
      }
    }
  }

  private synchronized List<RegisteredKey> nextBatch() {
    List<RegisteredKey> batch = new ArrayList<>();
    while (!pending.isEmpty() && batch.size() < BATCH_KEYS_MAX) {
      batch.add(pending.removeFirst());
    }
    isWriting = !batch.isEmpty();
    isUnavailable &= isWriting;
    return batch;
  }

  /** Sends one write for each key, and waits. Returns a failure that needs a retry, or null. */
  private @Nullable RuntimeException write(List<RegisteredKey> batch) {
    // Deletions need no lease, and must proceed while the instance is closing.
    Supplier<GrantedLease> lease = null;
    List<Steps<Boolean>> responses = new ArrayList<>();
    for (RegisteredKey key : batch) {
      KeyRegistration<?> owner = key.owner();
      if (owner == null) {
        responses.add(key.sendDeletion());
      } else {
        lease = lease == null ? prepare() : lease;
        responses.add(key.sendWrite(owner, lease));
      }
    }
    RuntimeException retried = null;
    for (int i = 0; i < batch.size(); i++) {
      try {
        if (responses.get(i).await()) {
          var _ = schedule(batch.get(i));
        }
        settle(batch.get(i));
      } catch (RuntimeException failure) {
        retried = failure;
        synchronized (this) {
          schedule(batch.get(i)).complete(false);
        }
      }
    }
    return retried;
  }

  /** Starts the watch and obtains a lease. The result throws if one of these has failed. */
  private Supplier<GrantedLease> prepare() {
    try {
      if (revision() == 0) {
        // The writes find the state of their keys, so the watch may start at any earlier revision.
        long revision = readRevision();
        offer(revision, new RangeResponse(revision, List.of(), false, 0));
      }
      GrantedLease lease = context.lease().get();
      return () -> lease;
    } catch (RuntimeException failure) {
      return () -> {
        throw failure;
      };
    }
  }

  /**
   * Reads a recent revision, and rejects a user who may not watch the map before it has a key. A
   * server checks the permissions for both branches, so the map itself need not be read. The writes
   * must not name the map, because on etcd, each would then wait for all earlier ones.
   */
  private long readRevision() {
    Requests requests = context.requests();
    TxnRequest mayWatch = new TxnRequest(List.of(), List.of(), List.of(range()));
    return requests
        .reading(() -> requests.backend().read(mayWatch, new ReadMode.AtLeast(0)))
        .about(range())
        .await()
        .revision();
  }

  /** Wakes the callers that wait for a key, unless it needs another write. */
  private void settle(RegisteredKey key) {
    boolean isUnused;
    synchronized (this) {
      if (pending.contains(key)) {
        return;
      }
      isUnused = key.registrations.isEmpty() && keys.remove(key.key, key);
      key.settled.complete(true);
    }
    if (isUnused) {
      close();
    }
  }
}
