package dev.balsa.internal.partitions;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.WARNING;

import dev.balsa.internal.holds.GrantedLease;
import dev.balsa.internal.holds.RecipeContext;
import dev.balsa.internal.requests.Retries;
import dev.balsa.internal.requests.Steps;
import dev.balsa.internal.threads.AsyncCall;
import dev.balsa.internal.threads.Callback;
import dev.balsa.internal.threads.CloseScope;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.RetriedCode;
import dev.balsa.internal.threads.SerialTask;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.log.AsyncLogger;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.PartitionGroup;
import dev.balsa.recipes.PartitionMembership;
import dev.balsa.recipes.PartitionTask;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** One instance of a group, which brings its partitions in line with its share. Thread-safe. */
final class Membership implements PartitionMembership, RecipeContext.Participant {
  /*
   * No instance leads. Each computes its share from its own copy of the keys, revokes what exceeds
   * it, and claims free partitions for what it lacks. A stale copy can cause a needless move, but
   * never a second owner: a claim requires that the key is absent, and a key is deleted only after
   * its hold has ended.
   *
   * When the lease is lost, so is every hold. The keys outlive an outage of the cluster, though.
   * The instance then writes them again with its next lease, and only afterward lets the lost one
   * be revoked, so the others never see it leave.
   *
   * A sick instance leaves as a closed one does, and enters again later. The others therefore need
   * no rule for sickness, and may be of a release that has none.
   */

  private static final System.Logger LOGGER = AsyncLogger.of(PartitionGroup.class);
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);
  private static final int FIRST_ABSENCE_SECONDS = 4;

  /** How often every task must fail before the instance leaves; these failures take 3 s. */
  private static final int FAILURES_OF_FULL_SHARE = 3;

  /** These take 15 s, during which partitions may arrive whose tasks work. */
  private static final int FAILURES_OF_PARTIAL_SHARE = 5;

  private enum State {
    JOINED,
    /** Like {@link #LEAVING}, but only for a pause, because all tasks have kept failing. */
    ABSENT,
    /** The holds are being revoked, and the keys deleted. */
    LEAVING,
    LEFT
  }

  private final RecipeContext context;
  private final PartitionKeys keys;
  private final Shares shares;
  private final Claims claims;
  private final Callback<PartitionTask> callback;
  private final PartitionTasks tasks;
  private final SerialTask step;
  private final AtomicReference<State> state = new AtomicReference<>(State.JOINED);

  /**
   * Completes when the cluster has first accepted or refused this instance, or {@link #join} stops
   * waiting for that.
   */
  private final CompletableFuture<Boolean> answered = new CompletableFuture<>();

  private final CompletableFuture<Boolean> left = new CompletableFuture<>();
  private volatile @Nullable RuntimeException failure;

  /** The revision that the copy must reach before it can be used. Confined to {@link #advance}. */
  private long awaitedRevision;

  /** Confined to {@link #advance}. */
  private @Nullable FailureStreak absences;

  Membership(RecipeContext context, PartitionKeys keys, String value, PartitionTask task) {
    this.context = context;
    this.keys = keys;
    this.callback = new Callback<>(context.threads(), task);
    this.shares = new Shares(context, keys);
    this.claims = new Claims(context, keys, value);
    var workers = context.requests().workers();
    this.step = new SerialTask("an instance of " + keys, context.threads(), workers, this::advance);
    this.tasks = new PartitionTasks(context, callback, step::request);
  }

  PartitionMembership join() {
    AsyncCall.onCreated(this);
    context.participants().add(this);
    if (context.state().isClosing()) {
      leave();
    }
    shares.addObserver(new Signal(step::request));
    step.request();
    var _ =
        new Steps.Wait(context.threads(), answered, context.requestDeadline().remainingNanos())
            .await();
    answered.complete(true);
    RuntimeException refusal = failure;
    if (refusal != null) {
      throw refusal;
    }
    return this;
  }

  /** Sends the next request, if one is needed. It waits for nothing but responses. */
  private void advance() {
    try {
      switch (state.get()) {
        case JOINED -> rebalance();
        case ABSENT, LEAVING -> withdraw();
        case LEFT -> {}
      }
    } catch (RuntimeException thrown) {
      boolean isLasting = Retries.isPermanent(thrown) || Retries.needsOperator(thrown);
      if (isLasting && !Retries.needsOperator(thrown) && state.get() == State.JOINED) {
        fail(thrown);
      } else {
        context
            .threads()
            .schedule(isLasting ? Retries.OPERATOR_PAUSE : Retries.PAUSE, step::request);
      }
    }
  }

  private void rebalance() {
    shares.throwIfFailed();
    GrantedLease lease = context.lease().get();
    if (claims.hasEntered(lease) && shares.revision() < awaitedRevision) {
      return;
    }
    Shares.Share share = shares.of(claims.signature);
    if (share == null || !claims.hasEntered(lease)) {
      awaitedRevision = claims.enter(lease);
      callback.invoke(_ -> {}); // This is the first call, for which awaitJoined waits.
      answered.complete(true);
      shares.load();
      step.request();
      return;
    }
    tasks.keepAtMost(share.size());
    List<Integer> idle = claims.except(tasks.holds.keySet());
    int room = share.size() - tasks.keptCount();
    List<Integer> free =
        share.free().stream()
            .limit(Math.max(0, share.size() - claims.size()))
            .filter(each -> !claims.contains(each))
            .toList();
    if (isSick(room)) {
      leaveForAPause();
    } else if (idle.size() > room) {
      await(claims.release(idle.subList(room, idle.size())));
    } else if (!idle.isEmpty()) {
      assign(lease, claims.regain(lease, idle));
    } else if (!free.isEmpty()) {
      assign(lease, claims.claim(lease, free));
      // A claim fails only because of a change that the copy lacks.
      await(share.revision() + 1);
    } else if (tasks.holds.values().stream().allMatch(PartitionHold::isOpen)) {
      claims.forgetLostLeases();
    }
  }

  private boolean isSick(int room) {
    if (room == 0 && absences != null && !absences.isOver()) {
      // The streaks began after the return. Tasks that are slow to fail rarely do so together.
      return tasks.areAllFailing(_ -> true);
    }
    int times = room > 0 ? FAILURES_OF_PARTIAL_SHARE : FAILURES_OF_FULL_SHARE;
    return tasks.areAllFailing(streak -> streak.count() >= times && streak.isRecent());
  }

  private void leaveForAPause() {
    state.compareAndSet(State.JOINED, State.ABSENT);
    var streak = FailureStreak.after(absences, FIRST_ABSENCE_SECONDS, context.threads());
    absences = streak;
    LOGGER.log(WARNING, "all tasks fail; leaving " + keys + " for " + streak.pauseSeconds() + " s");
    // A timer could not be canceled, and would keep a closed instance in memory for a minute.
    context.threads().start("balsa-partitions", () -> returnAfter(streak.pause()));
    step.request();
  }

  private void returnAfter(Deadline pause) {
    pause.awaitUninterruptibly(left);
    tasks.streaks.clear();
    state.compareAndSet(State.ABSENT, State.JOINED);
    step.request();
  }

  private void await(long revision) {
    awaitedRevision = Math.max(awaitedRevision, revision);
    step.request();
  }

  private void assign(GrantedLease lease, Map<Integer, KeyValue> written) {
    written.forEach((partition, pair) -> {
      await(pair.modRevision());
      var hold = new PartitionHold(shares, lease, partition, pair);
      hold.watch();
      if (hold.grant()) {
        tasks.assign(hold);
      }
    });
    step.request();
  }

  private void withdraw() {
    tasks.keepAtMost(0);
    boolean areAllEnded = tasks.areAllEnded();
    if (claims.leave(tasks.holds.keySet())) {
      step.request();
    } else if (areAllEnded && state.get() == State.LEAVING) {
      state.set(State.LEFT);
      claims.close();
      shares.close();
      context.participants().remove(this);
      callback.end(failure);
      left.complete(true);
    }
  }

  private void fail(RuntimeException cause) {
    failure = cause;
    if (answered.isDone() && !CloseScope.isRejection(cause)) {
      LOGGER.log(ERROR, "leaving " + keys + ": " + cause.getMessage());
    }
    leave();
  }

  private void leave() {
    state.updateAndGet(now -> now == State.LEFT ? now : State.LEAVING);
    tasks.close();
    answered.complete(true);
    step.request();
  }

  @Override
  public Map<Integer, Hold> owned() {
    return Collections.unmodifiableMap(tasks.holds);
  }

  @Override
  public Set<Integer> failing() {
    tasks.streaks.values().removeIf(FailureStreak::isOver);
    return Set.copyOf(tasks.streaks.keySet());
  }

  @Override
  public CompletableFuture<@Nullable Void> terminated() {
    return callback.terminated();
  }

  @Override
  public boolean awaitJoined(Duration timeout) throws InterruptedException {
    return callback.awaitFirstCall(timeout);
  }

  @Override
  public void close() {
    RetriedCode.check();
    leave();
    awaitLeft(context.threads().nanos());
  }

  private void awaitLeft(long startNanos) {
    if (tasks.holdOfCaller() == null) {
      new Deadline(context.threads(), startNanos, CLOSE_WAIT.toNanos()).awaitUninterruptibly(left);
    }
  }

  @Override
  public void onInstanceClosing() {
    leave();
  }

  @Override
  public void closeWithInstance(long startNanos) {
    awaitLeft(startNanos);
    PartitionHold own = tasks.holdOfCaller();
    if (own != null) {
      own.adopt(); // The task cannot return before this call does, so its hold is left to expire.
    }
  }

  @Override
  public void onInstanceStopped() {
    leave();
  }
}
