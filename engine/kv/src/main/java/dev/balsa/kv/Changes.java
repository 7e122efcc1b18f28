package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.codec.Command;
import dev.balsa.kv.keys.KeyIndex;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.ControlRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.QuotaRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.AddResponse;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.PairList;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.PutSequentialResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.ResponseOp;
import dev.balsa.kv.responses.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Executes one command against a store. The changes are invisible to readers until the command
 * completes, and are discarded if it fails.
 */
final class Changes {

  /** The length of Long.MIN_VALUE in decimal, including the sign. */
  private static final int NUMBER_BYTES_MAX = 20;

  private final StoreView before;
  private final RequestBudget budget;
  private final Draft draft;
  private long quotaBytes = QuotaRequest.NONE;

  Changes(StoreView before, RequestBudget budget) {
    this.before = before;
    this.budget = budget;
    this.draft = new Draft(before);
  }

  /** Applies the command of an entry, or rejects it if it would exceed the quota. */
  StoreView.Trial apply(Command command, long index) {
    quotaBytes = StoreQuota.quotaBytes(command, before.control());
    Response response = run(command.request(), command.caller());
    if (response instanceof ErrorResponse) {
      return new StoreView.Trial(response, before.unchangedAt(index));
    }
    return StoreQuota.admit(command, before, draft)
        ? new StoreView.Trial(response, published(index))
        : new StoreView.Trial(
            new ErrorResponse(KvError.NO_SPACE), StoreQuota.rejected(before).unchangedAt(index));
  }

  Response run(Request request) {
    return run(request, Caller.TRUSTED);
  }

  private Response run(Request request, Caller caller) {
    KvError error = RequestRules.check(request);
    if (error != null) {
      return new ErrorResponse(error);
    }
    try {
      Access access = new Access(before, caller);
      access.check(request);
      return switch (request) {
        case PutSequentialRequest put -> putSequential(put);
        case TakeRequest take -> take(take);
        case AddRequest add -> add(add);
        case TxnRequest txn -> txn(txn, decide(txn));
        case ControlRequest control ->
            new ControlChanges(before, draft)
                .run(control, access, quotaBytes, budget.memoryQuotaBytes());
        // etcd treats a negative revision as the current one only outside a transaction.
        case RangeRequest range when range.revision() < 0 ->
            Ranges.evaluate(draft.tree(), before::load, draft.revision(), range, budget);
        case RequestOp op -> one(op);
      };
    } catch (KvException rejected) {
      return new ErrorResponse(rejected.error());
    }
  }

  /** Returns the resulting view. */
  StoreView published(long index) {
    return draft.published(index);
  }

  private ResponseOp one(RequestOp op) {
    return switch (op) {
      case PutRequest put -> put(put);
      case RangeRequest range -> range(range);
      case DeleteRangeRequest delete -> deleteRange(delete);
      case TxnRequest txn ->
          throw new IllegalStateException(
              "transaction branch must be selected before execution: " + txn);
    };
  }

  private PutResponse put(PutRequest request) {
    budget.visit();
    KeyValue old = draft.tree().find(request.key());
    if (request.lease() != 0 && before.leases().get(request.lease()) == null) {
      throw new KvException(KvError.LEASE_NOT_FOUND);
    }
    if (old == null && (request.ignoreValue() || request.ignoreLease())) {
      throw new KvException(KvError.KEY_NOT_FOUND);
    }
    if (request.prevKv() && old != null) {
      budget.addToResponse(old);
    }
    budget.change(
        request.key(),
        request.ignoreValue() && old != null ? old.valueLength() : request.value().length());
    if (request.lease() != 0 && (old == null || old.lease() != request.lease())) {
      ControlChanges.checkAttach(draft, request.lease(), request.key(), budget);
    }
    draft.put(
        old,
        request.key(),
        request.ignoreValue() && old != null ? before.load(old).value() : request.value(),
        request.ignoreLease() && old != null ? old.lease() : request.lease());
    return new PutResponse(
        draft.revision(), request.prevKv() && old != null ? before.load(old) : null);
  }

  private PutSequentialResponse putSequential(PutSequentialRequest request) {
    Bytes prefix = request.prefix();
    KeyRange numbered = PutSequentialRequest.numbered(prefix);
    long number = 1;
    if (draft.tree().count(numbered) > 0) {
      number = PutSequentialRequest.numberAbove(prefix, draft.tree().lastOf(numbered, 1).from());
    }
    if (number > PutSequentialRequest.NUMBER_MAX) {
      throw new KvException(KvError.SEQUENCE_EXHAUSTED);
    }
    Bytes key = PutSequentialRequest.key(prefix, number);
    put(PutRequest.of(key, request.value()));
    return new PutSequentialResponse(draft.revision(), key);
  }

  private RangeResponse take(TakeRequest request) {
    List<KeyValue> free = new ArrayList<>(1);
    before.scan(
        RangeRequest.prefix(request.prefix()).keys(),
        pair -> {
          budget.visit();
          if (before.tree().find(request.marker(pair.key())) == null) {
            free.add(pair);
          }
          return free.isEmpty();
        });
    if (!free.isEmpty()) {
      budget.addToResponse(free.getFirst());
      free.replaceAll(before::load);
      KeyValue element = free.getFirst();
      if (request.lease() == 0) {
        draft.delete(element);
      } else {
        put(
            PutRequest.of(request.marker(element.key()), request.holder())
                .withLease(request.lease()));
        draft.put(element, element.key(), element.value(), element.lease());
        free.set(0, Objects.requireNonNull(draft.tree().find(element.key())));
      }
    }
    return new RangeResponse(draft.revision(), free, false, free.size());
  }

  private AddResponse add(AddRequest request) {
    KeyValue old = draft.tree().find(request.key());
    try {
      long sum = Math.addExact(old == null ? 0 : number(old), request.delta());
      budget.visit();
      draft.put(old, request.key(), Bytes.utf8(Long.toString(sum)), old == null ? 0 : old.lease());
      return new AddResponse(draft.revision(), sum);
    } catch (ArithmeticException | NumberFormatException impossible) {
      throw new KvException(KvError.NO_SUM);
    }
  }

  private long number(KeyValue pair) {
    if (pair.valueLength() > NUMBER_BYTES_MAX) {
      throw new NumberFormatException();
    }
    return Long.parseLong(before.load(pair).value().utf8());
  }

  private RangeResponse range(RangeRequest request) {
    OldRevisions.check(before, request.revision());
    return Ranges.evaluate(
        request.revision() > 0 ? OldRevisions.treeFor(before, request, budget) : draft.tree(),
        before::load,
        draft.revision(),
        request,
        budget);
  }

  /** Deleted keys count toward the memory quota, but not as visited. */
  private DeleteRangeResponse deleteRange(DeleteRangeRequest request) {
    KeyIndex tree = draft.tree();
    if (!request.rangeEnd().isEmpty()) {
      budget.expectChanges(tree.count(request.keys()));
    }
    PairList.Builder previous = new PairList.Builder();
    tree.scan(
        request.keys(),
        pair -> {
          if (request.prevKv()) {
            budget.addToList(pair, false);
            previous.add(pair);
          }
          budget.change(pair.key(), 0);
          draft.delete(pair);
          return true;
        });
    return new DeleteRangeResponse(
        draft.revision(),
        tree.size() - draft.tree().size(),
        budget.build(previous, false, false, before::load));
  }

  /** The selected branch of a transaction and of each transaction nested in that branch. */
  private record Decision(boolean succeeds, List<Decision> nested) {}

  private Decision decide(TxnRequest txn) {
    boolean succeeds = txn.compare().stream().allMatch(this::holds);
    List<Decision> nested = new ArrayList<>();
    for (RequestOp op : succeeds ? txn.success() : txn.failure()) {
      if (op instanceof TxnRequest inner) {
        nested.add(decide(inner));
      }
    }
    return new Decision(succeeds, nested);
  }

  private boolean holds(Compare compare) {
    budget.visit();
    if (compare.rangeEnd().isEmpty()) {
      KeyValue pair = draft.tree().find(compare.key());
      return pair == null ? holdsForMissingKey(compare) : holds(compare, pair);
    }
    KeyRange range = compare.keys();
    if (draft.tree().count(range) == 0) {
      return holdsForMissingKey(compare);
    }
    boolean[] all = {true};
    boolean byValue = compare.target() == Compare.Target.VALUE;
    draft
        .tree()
        .scan(
            range,
            pair -> {
              if (byValue) {
                budget.visitAndCompareValue(pair);
              } else {
                budget.visit();
              }
              all[0] = holds(compare, pair);
              return all[0];
            });
    return all[0];
  }

  private boolean holds(Compare compare, KeyValue pair) {
    return compare.holds(compare.target() == Compare.Target.VALUE ? before.load(pair) : pair);
  }

  private static boolean holdsForMissingKey(Compare compare) {
    return compare.target() != Compare.Target.VALUE
        && compare.holds(new KeyValue(Bytes.EMPTY, Bytes.EMPTY, 0, 0, 0, 0));
  }

  private TxnResponse txn(TxnRequest txn, Decision decision) {
    List<ResponseOp> responses = new ArrayList<>();
    int nested = 0;
    for (RequestOp op : decision.succeeds() ? txn.success() : txn.failure()) {
      responses.add(
          op instanceof TxnRequest inner ? txn(inner, decision.nested().get(nested++)) : one(op));
    }
    return new TxnResponse(draft.revision(), decision.succeeds(), responses);
  }
}
