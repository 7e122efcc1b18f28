package dev.balsa.recipes;

import dev.balsa.Balsa;
import dev.balsa.Replicated;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.log.AsyncLogger;
import dev.balsa.member.LeaderCallbacks;
import dev.balsa.member.Signal;
import dev.balsa.node.RequestException;
import dev.balsa.recipes.holds.LeasedKey;
import dev.balsa.recipes.holds.RecipeContext;
import dev.balsa.recipes.holds.Retries;
import dev.balsa.recipes.holds.WaitQueue;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A candidate in the election of one leader for a name. It stands from its creation until it is
 * closed, and again by itself after a loss. The oldest candidate leads. Safe for use by many
 * threads.
 */
public final class Election implements AutoCloseable {
  private static final System.Logger LOGGER = AsyncLogger.of(Election.class);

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

  private Election(WaitQueue queue, String text) {
    this.context = queue.context();
    this.queue = queue;
    this.text = text;
    this.callbacks = new LeaderCallbacks("balsa-election", context.requests().threads());
  }

  /** Programs call {@link Balsa#election}. */
  public static Election start(WaitQueue queue, String text) {
    Election election = new Election(queue, text);
    queue.context().elections().put(election, election::closeWithMember);
    election.callbacks.start();
    queue.context().requests().threads().callbacks().execute(election::run);
    return election;
  }

  /**
   * Calls back each time this candidate has begun to lead; also soon, if it leads already. One
   * thread makes all calls, in order: for each token first onLeader, then onFollower. Exceptions
   * are logged.
   *
   * @param token gets the fencing token, as of {@link Hold#token}
   */
  public void onLeader(LongConsumer token) {
    callbacks.onLeader(token);
  }

  /**
   * Calls back each time this candidate stops leading, with the token that onLeader got. After a
   * loss another candidate may lead already. Register it before onLeader, so that it misses no
   * call.
   */
  public void onFollower(LongConsumer token) {
    callbacks.onFollower(token);
  }

  /**
   * Waits until this candidate leads.
   *
   * @return the token, or nothing if the time is over or the election is closed
   */
  public OptionalLong waitUntilLeader(Duration atMost) throws InterruptedException {
    context.rejectInTransaction();
    long token = token();
    return token != 0 ? OptionalLong.of(token) : callbacks.await(atMost);
  }

  /** Whether this candidate leads. Sends no request, and is as certain as {@link Hold#isHeld}. */
  public boolean isLeader() {
    return token() != 0;
  }

  private long token() {
    LeasedKey own = candidacy;
    return own != null && own.isHeld() && callbacks.term() == own.token() ? own.token() : 0;
  }

  /**
   * The text of the leader; nothing if there is no candidate.
   *
   * @throws RequestException as {@link Replicated}
   */
  public Optional<String> leader() {
    return queue.keys(context.requests().state().await()).stream()
        .findFirst()
        .map(pair -> pair.value().utf8());
  }

  /**
   * Stops leading, if this candidate leads, and stands again as the last one. Returns at once. The
   * next leader begins when onFollower has returned here.
   */
  public void resign() {
    callbacks.leads(0);
    changed.raise();
  }

  /**
   * Leaves the election. Waits up to a second for the callbacks, and then interrupts an onLeader
   * callback that is still running. The next leader begins when onFollower has returned, even if
   * that is later. Idempotent.
   */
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
        } catch (KvException rejected) {
          rejected.throwUnless(KvError.NO_SPACE);
          changed.await(context.deadline(RETRY));
        } catch (RequestException failure) {
          Retries.pauseOrThrow(failure, context.noDeadline());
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
