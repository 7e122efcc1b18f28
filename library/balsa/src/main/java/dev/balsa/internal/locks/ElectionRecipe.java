package dev.balsa.internal.locks;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.backend.ReadMode;
import dev.balsa.internal.threads.Callback;
import dev.balsa.internal.threads.CallbackList;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.LeaderCallbacks;
import dev.balsa.internal.threads.RetriedCode;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.LeaderElection;
import dev.balsa.recipes.Subscription;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A participant in an election, which may campaign, observe, or both. */
public final class ElectionRecipe implements LeaderElection {
  private static final System.Logger LOGGER = AsyncLogger.of(LeaderElection.class);

  /** How long {@link #close} waits for the callbacks. */
  private static final long CALLBACKS_MILLIS_MAX = 1000;

  private static final Duration RETRY = Duration.ofSeconds(1);

  private final RecipeContext context;
  private final Bytes prefix;
  private final LeaderCallbacks callbacks;
  private final Signal changed = new Signal();
  private final CallbackList<Consumer<Optional<String>>> observers;
  private volatile @Nullable LeasedKey candidacy;

  /** The key of the current or the last term. Unlike a candidacy, it has been granted. */
  private volatile @Nullable LeasedKey leadership;

  private volatile boolean hasOnLeaderFailed;
  private volatile boolean isCampaigning;
  private volatile boolean isClosed;
  private volatile boolean isLeftToExpire;

  /** The failure that closed this participant, or null. */
  private volatile @Nullable Exception closeCause;

  /** Whether the callback thread runs. Only a candidate that has led needs one. */
  private boolean hasCallbackThread;

  public ElectionRecipe(RecipeContext context, Bytes prefix) {
    this.context = context;
    this.prefix = prefix;
    this.callbacks = new LeaderCallbacks("balsa-election", context.threads());
    this.observers = new CallbackList<>(context.threads());
  }

  @Override
  public LeaderElection campaign() {
    return campaign(context.address());
  }

  @Override
  public synchronized LeaderElection campaign(String value) {
    Objects.requireNonNull(value, "value");
    RetriedCode.check();
    if (isCampaigning) {
      throw new IllegalStateException("already campaigning in " + this);
    }
    begin();
    context.threads().callbacks().execute(() -> run(value));
    isCampaigning = true;
    return this;
  }

  /** Prepares a campaign or an observation. */
  private void begin() {
    if (isClosed) {
      throw closed();
    }
    context.lease().requireOpen();
    endWithInstance();
  }

  /** Makes the member or client end this participant and its subscriptions when it stops. */
  private synchronized void endWithInstance() {
    if (!isClosed) {
      context.elections().add(this);
    }
    if (context.requests().backend().stopped().isDone()) {
      onInstanceStopped();
    }
  }

  /** Ends the subscriptions, unless a campaign will notice the stop and close this participant. */
  void onInstanceStopped() {
    if (!isCampaigning) {
      callbacks.stop(null);
    }
  }

  @Override
  public Subscription onLeader(Consumer<Hold> listener) {
    RetriedCode.check();
    Objects.requireNonNull(listener, "listener");
    endWithInstance();
    return callbacks.onLeader(token -> {
      try {
        listener.accept(Objects.requireNonNull(leadership));
      } catch (Throwable thrown) {
        // A leader whose work has not started would keep all other candidates from doing it.
        LOGGER.log(
            System.Logger.Level.WARNING, "resigning from " + this + ": onLeader failed", thrown);
        hasOnLeaderFailed = true;
        endTerm(token);
      }
    });
  }

  private void endTerm(long token) {
    callbacks.end(token);
    changed.raise();
  }

  @Override
  public Subscription onFollower(LongConsumer listener) {
    RetriedCode.check();
    endWithInstance();
    return callbacks.onFollower(listener);
  }

  @Override
  public synchronized Subscription onLeaderChange(Consumer<Optional<String>> listener) {
    RetriedCode.check();
    begin();
    Callback<Consumer<Optional<String>>> callback = observers.add(listener);
    context.threads().callbacks().execute(() -> observe(callback));
    return callback;
  }

  @Override
  public Hold waitUntilLeader() throws InterruptedException {
    Hold hold = waitUntilLeader(ChronoUnit.FOREVER.getDuration());
    if (hold == null) {
      throw closed();
    }
    return hold;
  }

  private IllegalStateException closed() {
    Exception cause = closeCause;
    return new IllegalStateException(
        this + " is closed" + (cause == null ? "" : ": " + cause.getMessage()), cause);
  }

  @Override
  public @Nullable Hold waitUntilLeader(Duration timeout) throws InterruptedException {
    RetriedCode.check();
    Retries.throwIfInterrupted();
    if (!isCampaigning) {
      throw new IllegalStateException("not campaigning in " + this + "; call campaign() first");
    }
    // isLeader also ends a term whose lease has expired, so the wait does not report that term.
    return isLeader() || callbacks.await(timeout) ? leadership : null;
  }

  @Override
  public boolean isLeader() {
    LeasedKey own = leadership;
    return own != null && own.isHeld() && callbacks.term() == own.token();
  }

  @Override
  public Optional<String> leader() {
    return WaitQueue.readOldest(context, prefix).map(pair -> pair.value().utf8());
  }

  @Override
  public List<String> candidates() {
    return context.read(ReadMode.LINEARIZABLE, RangeRequest.prefix(prefix)).kvs().stream()
        .sorted(Comparator.comparingLong(KeyValue::createRevision))
        .map(pair -> pair.value().utf8())
        .toList();
  }

  @Override
  public void resign() {
    RetriedCode.check();
    callbacks.leads(0);
    if (!callbacks.isCallbackThread()) {
      callbacks.interruptOnLeader();
    }
    changed.raise();
  }

  @Override
  public void close() {
    RetriedCode.check();
    synchronized (this) {
      isClosed = true;
    }
    observers.end(closeCause);
    callbacks.stop(closeCause);
    callbacks.close(CALLBACKS_MILLIS_MAX);
    LeasedKey own = candidacy;
    if (own != null && callbacks.isFollowerNotified() && !isLeftToExpire) {
      own.abandon();
    }
    changed.raise();
    context.elections().remove(this);
  }

  /**
   * Closes the election with its member or client. Only the return of onFollower proves that a
   * leader has stopped working, so without that callback the key is left to expire.
   */
  void closeWithInstance() {
    synchronized (this) {
      isClosed = true;
      isLeftToExpire = callbacks.term() != 0 && !callbacks.hasFollowerListener();
    }
    close();
    LeasedKey own = candidacy;
    if (own != null && (isLeftToExpire || callbacks.isCallbackThread())) {
      own.adopt();
    }
  }

  private void run(String value) {
    try {
      while (!isClosed) {
        try {
          runForOneTerm(value);
          if (hasOnLeaderFailed) {
            hasOnLeaderFailed = false;
            pause();
          }
        } catch (RequestFailedException failure) {
          KvError error = Failures.storeError(failure);
          if (error == KvError.NO_SPACE || error == KvError.AUTH_FAILED) {
            pause();
          } else {
            Retries.pauseOrThrow(failure, context.noDeadline());
          }
        }
      }
    } catch (InterruptedException | RuntimeException failure) {
      closeAfter(failure);
    }
  }

  private void pause() throws InterruptedException {
    Deadline deadline = context.deadline(RETRY);
    while (!isClosed && !deadline.hasExpired()) {
      changed.await(deadline);
    }
  }

  private void closeAfter(Exception failure) {
    if (!isClosed) {
      LOGGER.log(System.Logger.Level.WARNING, "leaving " + this + ": " + failure.getMessage());
      closeCause = failure;
      close();
    }
  }

  private void runForOneTerm(String value) throws InterruptedException {
    try (WaitQueue queue = WaitQueue.open(context, WaitQueue.Kind.EXCLUSIVE, prefix);
        KeyCreation creation = new KeyCreation(queue, value, KeyCreation.Guard.NONE)) {
      LeasedKey own =
          Objects.requireNonNull(creation.await(context.deadline(Duration.ZERO), changed));
      candidacy = own;
      while (!isClosed && own.isHeld() && !queue.admits(own)) {
        changed.await(context.noDeadline());
      }
      if (!isClosed && own.grant()) {
        lead(own);
        if (isLeftToExpire) {
          return;
        }
      }
      own.abandon();
      queue.throwIfFailed();
    }
  }

  private void lead(LeasedKey own) throws InterruptedException {
    synchronized (this) {
      if (!hasCallbackThread) {
        hasCallbackThread = true;
        callbacks.start();
      }
      leadership = own;
      callbacks.leads(isClosed ? 0 : own.token());
    }
    own.whenClosed(() -> endTerm(own.token()));
    own.whenLost(() -> {
      endTerm(own.token());
      // An onLeader that does the leader's work would otherwise continue it, and delay onFollower.
      callbacks.interruptOnLeader();
    });
    while (isLeader()) {
      changed.await(context.noDeadline());
    }
    callbacks.end(own.token());
    callbacks.awaitFollowerNotified();
  }

  private void observe(Callback<Consumer<Optional<String>>> callback) {
    Signal signal = new Signal();
    callback.whenEnded(signal::raise);
    WaitQueue queue = WaitQueue.open(context, WaitQueue.Kind.EXCLUSIVE, prefix);
    try (queue) {
      queue.addObserver(signal);
      queue.load();
      boolean hasReported = false;
      KeyValue reported = null;
      while (!callback.hasEnded()) {
        queue.throwIfFailed();
        boolean isLoaded = queue.isLoaded();
        KeyValue leader = queue.oldest();
        if (isLoaded && !(hasReported && Objects.equals(leader, reported))) {
          hasReported = true;
          reported = leader;
          callback.invoke(listener -> report(listener, leader));
        } else {
          signal.await(context.noDeadline());
        }
      }
    } catch (InterruptedException | RuntimeException failure) {
      closeAfter(failure);
    } finally {
      queue.removeObserver(signal);
    }
  }

  private void report(Consumer<Optional<String>> listener, @Nullable KeyValue leader) {
    try {
      listener.accept(Optional.ofNullable(leader).map(pair -> pair.value().utf8()));
    } catch (Throwable thrown) {
      LOGGER.log(
          System.Logger.Level.WARNING, "a listener of " + this + " threw an exception", thrown);
    }
    // Clear any interrupt set by the listener, which would close the election.
    Thread.interrupted();
  }

  @Override
  public String toString() {
    return "election " + RecipeContext.name(prefix);
  }
}
