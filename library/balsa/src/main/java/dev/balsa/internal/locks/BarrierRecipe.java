package dev.balsa.internal.locks;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.requests.KeyWatches;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.recipes.DistributedBarrier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Implements {@link DistributedBarrier}. */
public final class BarrierRecipe implements DistributedBarrier {
  /*
   * The key of a crashed party remains until its lease expires, so counting keys is not enough.
   * Once the group is complete, each party confirms by rewriting its key, which proves that all
   * were waiting when the last one arrived. The last party to confirm writes the round to all keys
   * of the group in one transaction, and each party then deletes its own key.
   */

  private static final String PASSED = "round ";

  private final RecipeContext context;
  private final WaitQueue queue;
  private final StoredNumber round;
  private final int parties;

  public BarrierRecipe(WaitQueue queue, int parties, int txnOpsMax) {
    if (parties < 1 || parties >= txnOpsMax) {
      throw new IllegalArgumentException(
          "a barrier must have 1 to %d parties, not %d; raise the store's txnOpsMax to allow more"
              .formatted(txnOpsMax - 1, parties));
    }
    this.context = queue.context();
    this.queue = queue;
    this.round = new StoredNumber(context, queue.name(), 0);
    this.parties = parties;
  }

  @Override
  public long await(Duration atMost) throws InterruptedException, TimeoutException {
    Deadline deadline = context.deadline(atMost);
    Signal changed = new Signal();
    KeyWatches.Watch watch =
        context
            .requests()
            .watches()
            .watch(RangeRequest.prefix(queue.prefix()).keys(), changed::raise);
    try (watch) {
      while (true) {
        LeasedKey own =
            LeasedKey.create(context, queue.prefix(), context.address(), deadline, changed);
        try {
          long passed = await(own, deadline, changed);
          if (passed != 0) {
            return passed;
          }
        } finally {
          own.abandon();
        }
      }
    }
  }

  /** Returns the round, or 0 if the key was lost. */
  private long await(LeasedKey own, Deadline deadline, Signal changed)
      throws InterruptedException, TimeoutException {
    while (true) {
      StoreView view = context.view();
      KeyValue pair = view.get(own.key());
      if (pair != null && hasPassed(pair)) {
        return Long.parseLong(pair.value().utf8().substring(PASSED.length()));
      }
      List<KeyValue> group =
          queue.keys(view).stream().filter(each -> !hasPassed(each)).limit(parties).toList();
      if (pair == null || !own.isHeld()) {
        if (deadline.hasExpired()) {
          throw timeout(group);
        }
        return 0;
      }
      TxnRequest step = nextStep(pair, group, view);
      try {
        if (step != null) {
          succeeds(step);
        } else if (!deadline.hasExpired()) {
          changed.await(deadline);
        } else if (own.closeBy(
            () ->
                succeeds(ifUnchanged(List.of(pair), List.of(DeleteRangeRequest.of(own.key())))))) {
          throw timeout(group);
        }
      } catch (RequestFailedException failure) {
        Retries.pauseOrThrow(failure, deadline);
      }
    }
  }

  /**
   * Returns the request that confirms this party or completes the round, or null if it must wait.
   */
  private @Nullable TxnRequest nextStep(KeyValue own, List<KeyValue> group, StoreView view) {
    if (group.size() < parties || !group.contains(own)) {
      return null;
    }
    long completeRevision = group.getLast().createRevision();
    if (own.modRevision() < completeRevision) {
      return ifUnchanged(List.of(own), List.of(rewrite(own, own.value())));
    }
    boolean allConfirmed = group.stream().allMatch(each -> each.modRevision() >= completeRevision);
    if (!allConfirmed || group.stream().anyMatch(each -> each.modRevision() > own.modRevision())) {
      return null;
    }
    long next = round.in(view) + 1;
    List<RequestOp> writes = new ArrayList<>();
    writes.add(PutRequest.of(round.key(), Bytes.utf8(Long.toString(next))));
    group.forEach(each -> writes.add(rewrite(each, Bytes.utf8(PASSED + next))));
    return ifUnchanged(group, writes);
  }

  private static boolean hasPassed(KeyValue party) {
    return party.value().utf8().startsWith(PASSED);
  }

  private static PutRequest rewrite(KeyValue party, Bytes value) {
    return PutRequest.of(party.key(), value).withLease(party.lease());
  }

  private static TxnRequest ifUnchanged(List<KeyValue> pairs, List<RequestOp> writes) {
    return new TxnRequest(
        pairs.stream().map(pair -> Compare.unchanged(pair.key(), pair.modRevision())).toList(),
        writes,
        List.of());
  }

  private boolean succeeds(TxnRequest request) {
    return context.requests().write(request, TxnResponse.class).await().succeeded();
  }

  private TimeoutException timeout(List<KeyValue> group) {
    return new TimeoutException(
        "%s had %d of %d parties%s: %s"
            .formatted(
                round.key().utf8(),
                group.size(),
                parties,
                group.size() == parties ? ", but not all of them responded" : "",
                group.stream().map(each -> each.value().utf8()).toList()));
  }
}
