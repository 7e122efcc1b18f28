package dev.balsa.internal.locks;

import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.threads.LeaderCallbacks;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.requests.KvError;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.LeaderElection;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Implements {@link LeaderElection}. */
public final class ElectionRecipe implements LeaderElection {
  private static final System.Logger LOGGER = AsyncLogger.of(LeaderElection.class);

  /** How long {@link #close} waits for the callbacks. */
  private static final long CALLBACKS_MILLIS_MAX = 1000;

  private static final Duration RETRY = Duration.ofSeconds(1);

  private final RecipeContext context;
  private final WaitQueue queue;
  private final String text;
  private final LeaderCallbacks callbacks;
  private final Signal changed = new Signal();
  private volatile @Nullable LeasedKey candidacy;
  private volatile boolean isClosed;
  private volatile boolean isLeftToExpire;

  private ElectionRecipe(WaitQueue queue, String text) {
    this.context = queue.context();
    this.queue = queue;
    this.text = text;
    this.callbacks = new LeaderCallbacks("balsa-election", context.requests().threads());
  }

  public static LeaderElection start(WaitQueue queue, String text) {
    ElectionRecipe election = new ElectionRecipe(queue, text);
    queue.context().elections().put(election, election::closeWithMember);
    election.callbacks.start();
    queue.context().requests().threads().callbacks().execute(election::run);
    return election;
  }

  @Override
  public void onLeader(LongConsumer token) {
    callbacks.onLeader(token);
  }

  @Override
  public void onFollower(LongConsumer token) {
    callbacks.onFollower(token);
  }

  @Override
  public OptionalLong waitUntilLeader(Duration atMost) throws InterruptedException {
    context.rejectInTransaction();
    long token = token();
    return token != 0 ? OptionalLong.of(token) : callbacks.await(atMost);
  }

  @Override
  public boolean isLeader() {
    return token() != 0;
  }

  private long token() {
    LeasedKey own = candidacy;
    return own != null && own.isHeld() && callbacks.term() == own.token() ? own.token() : 0;
  }

  @Override
  public Optional<String> leader() {
    return queue.keys(context.requests().state().await()).stream()
        .findFirst()
        .map(pair -> pair.value().utf8());
  }

  @Override
  public void resign() {
    callbacks.leads(0);
    changed.raise();
  }

  @Override
  public void close() {
    isClosed = true;
    callbacks.close(CALLBACKS_MILLIS_MAX);
    LeasedKey own = candidacy;
    if (own != null && callbacks.isFollowerNotified() && !isLeftToExpire) {
      own.abandon();
    }
    changed.raise();
    context.elections().remove(this);
  }

  /**
   * Closes the election with its member. Only the return of onFollower proves that a leader has
   * stopped working, so without that callback the key is left to expire.
   */
  private void closeWithMember() {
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

  private void run() {
    try {
      while (!isClosed) {
        try {
          campaign();
        } catch (RequestFailedException failure) {
          if (Failures.storeError(failure) == KvError.NO_SPACE) {
            changed.await(context.deadline(RETRY));
          } else {
            Retries.pauseOrThrow(failure, context.noDeadline());
          }
        }
      }
    } catch (InterruptedException | RuntimeException failure) {
      if (!isClosed) {
        LOGGER.log(
            System.Logger.Level.WARNING,
            "leaving election " + queue.name().utf8() + ": " + failure.getMessage());
        close();
      }
    }
  }

  private void campaign() throws InterruptedException {
    LeasedKey own =
        LeasedKey.create(context, queue.prefix(), text, context.deadline(Duration.ZERO), changed);
    candidacy = own;
    if (!isClosed && queue.awaitTurn(own, WaitQueue.EXCLUSIVE, context.noDeadline(), changed)) {
      synchronized (this) {
        callbacks.leads(isClosed ? 0 : own.token());
      }
      own.whenLost(() -> callbacks.leads(0));
      while (isLeader()) {
        changed.await(context.noDeadline());
      }
      callbacks.awaitFollowerNotified();
      if (isLeftToExpire) {
        return;
      }
    }
    own.abandon();
  }
}
