package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.AuthRequest;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.ControlRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRenewRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.AddResponse;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.LeaseGrantResponse;
import dev.balsa.kv.responses.LeaseRenewResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.PutSequentialResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.ResponseOp;
import dev.balsa.kv.responses.RevisionResponse;
import dev.balsa.kv.responses.TickResponse;
import dev.balsa.kv.responses.TxnResponse;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A naive reference implementation of the store: a sorted map that is copied before each write. */
final class Model {
  TreeMap<Bytes, KeyValue> pairs = new TreeMap<>();
  long revision = 1;
  long compactRevision;
  long logTimeMillis;
  final TreeMap<Long, Lease> leases = new TreeMap<>();

  /** Every change and the pairs of every revision, also the compacted ones. */
  final List<Change> changes = new ArrayList<>();

  final Map<Long, TreeMap<Bytes, KeyValue>> revisions = new HashMap<>(Map.of(1L, new TreeMap<>()));
  private TreeMap<Bytes, KeyValue> before = pairs;
  private boolean written;

  /** The branch of each nested transaction, selected before the first write. */
  private final Map<TxnRequest, Boolean> outcomes = new HashMap<>();

  /** Returns the response. If it is an error, the state is unchanged. */
  Response apply(Request request) {
    before = new TreeMap<>(pairs);
    written = false;
    outcomes.clear();
    try {
      KvError wrong = RequestRules.check(request);
      if (wrong != null) {
        throw new KvException(wrong);
      }
      if (request instanceof TxnRequest txn) {
        settle(txn);
      }
      Response response = run(request);
      endRevision();
      return response;
    } catch (KvException rejected) {
      pairs = before;
      changes.removeIf(change -> change.revision() > revision);
      return new ErrorResponse(rejected.error());
    }
  }

  private long now() {
    return written ? revision + 1 : revision;
  }

  private Response run(Request request) {
    return switch (request) {
      case PutRequest put -> put(put);
      case RangeRequest range -> range(range);
      case DeleteRangeRequest delete -> delete(delete);
      case PutSequentialRequest put -> sequential(put);
      case TakeRequest take -> throw new IllegalArgumentException("covered by TakeTest: " + take);
      case AddRequest add -> add(add);
      case ControlRequest control -> control(control);
      case TxnRequest txn -> {
        List<ResponseOp> responses = new ArrayList<>();
        boolean succeeded = outcomes.get(txn);
        for (RequestOp op : succeeded ? txn.success() : txn.failure()) {
          responses.add((ResponseOp) run(op));
        }
        yield new TxnResponse(now(), succeeded, responses);
      }
    };
  }

  private void endRevision() {
    revision = now();
    written = false;
    revisions.put(revision, new TreeMap<>(pairs));
  }

  private void change(Bytes key, @Nullable KeyValue after) {
    written = true;
    int sub =
        !changes.isEmpty() && changes.getLast().revision() == now()
            ? changes.getLast().sub() + 1
            : 0;
    changes.add(
        new Change(
            now(), sub, key, after == null ? pairs.remove(key) : pairs.put(key, after), after));
  }

  private Response control(ControlRequest request) {
    switch (request) {
      case CompactionRequest(long to) -> {
        rejectIf(to <= compactRevision, KvError.COMPACTED);
        rejectIf(to > revision, KvError.FUTURE_REVISION);
        compactRevision = to;
      }
      case LeaseGrantRequest(long id, long ttl) -> {
        rejectIf(leases.containsKey(id), KvError.LEASE_EXISTS);
        return new LeaseGrantResponse(revision, id, start(id, Math.max(1, ttl)));
      }
      case LeaseRenewRequest(List<Long> ids) -> {
        return new LeaseRenewResponse(
            revision,
            ids.stream()
                .map(id -> leases.containsKey(id) ? start(id, leases.get(id).ttlSeconds()) : 0)
                .toList());
      }
      case LeaseRevokeRequest(long id) -> {
        rejectIf(!leases.containsKey(id), KvError.LEASE_NOT_FOUND);
        end(id);
      }
      case AuthRequest auth -> throw new IllegalArgumentException("the model has no users");
      case TickRequest(long from, long elapsed) -> {
        logTimeMillis = Math.max(logTimeMillis, from + elapsed);
        List<Long> expired =
            leases.values().stream()
                .filter(lease -> lease.expiryMillis() <= logTimeMillis)
                .sorted(Comparator.comparingLong(Lease::expiryMillis))
                .map(Lease::id)
                .toList();
        expired.forEach(this::end);
        return new TickResponse(revision, expired);
      }
      default -> throw new IllegalArgumentException("not in the model: " + request);
    }
    return new RevisionResponse(revision);
  }

  private static void rejectIf(boolean wrong, KvError error) {
    if (wrong) {
      throw new KvException(error);
    }
  }

  private long start(long id, long ttl) {
    leases.put(id, new Lease(id, ttl, logTimeMillis + 1000 * ttl + 250, logTimeMillis, 0));
    return ttl;
  }

  private void end(long id) {
    keysOf(id).forEach(key -> change(key, null));
    leases.remove(id);
    endRevision();
  }

  List<Bytes> keysOf(long lease) {
    return pairs.values().stream()
        .filter(pair -> pair.lease() == lease)
        .map(KeyValue::key)
        .toList();
  }

  private PutResponse put(PutRequest put) {
    KeyValue old = pairs.get(put.key());
    if (put.lease() != 0 && !leases.containsKey(put.lease())) {
      throw new KvException(KvError.LEASE_NOT_FOUND);
    }
    if (old == null && (put.ignoreValue() || put.ignoreLease())) {
      throw new KvException(KvError.KEY_NOT_FOUND);
    }
    written = true;
    KeyValue created = new KeyValue(put.key(), put.value(), now(), now(), 1, put.lease());
    change(
        put.key(),
        old == null
            ? created
            : new KeyValue(
                put.key(),
                put.ignoreValue() ? old.value() : put.value(),
                old.createRevision(),
                now(),
                old.version() + 1,
                put.ignoreLease() ? old.lease() : put.lease()));
    return new PutResponse(now(), put.prevKv() ? old : null);
  }

  private PutSequentialResponse sequential(PutSequentialRequest put) {
    long number = 1;
    Bytes last = PutSequentialRequest.key(put.prefix(), PutSequentialRequest.NUMBER_MAX);
    for (Bytes key : pairs.keySet()) {
      while (key.compareTo(last) <= 0
          && key.compareTo(PutSequentialRequest.key(put.prefix(), number)) >= 0
          && startsWith(key, put.prefix())) {
        number++;
      }
    }
    Bytes key = PutSequentialRequest.key(put.prefix(), number);
    put(PutRequest.of(key, put.value()));
    return new PutSequentialResponse(now(), key);
  }

  private AddResponse add(AddRequest add) {
    KeyValue old = pairs.get(add.key());
    BigInteger sum;
    try {
      sum = old == null ? BigInteger.ZERO : new BigInteger(old.value().utf8());
    } catch (NumberFormatException text) {
      throw new KvException(KvError.NO_SUM);
    }
    sum = sum.add(BigInteger.valueOf(add.delta()));
    if (sum.bitLength() > 63) {
      throw new KvException(KvError.NO_SUM);
    }
    put(new PutRequest(add.key(), Bytes.utf8(sum.toString()), 0, false, false, old != null));
    return new AddResponse(now(), sum.longValue());
  }

  private static boolean startsWith(Bytes key, Bytes prefix) {
    return key.length() >= prefix.length() && key.slice(0, prefix.length()).equals(prefix);
  }

  private DeleteRangeResponse delete(DeleteRangeRequest delete) {
    List<KeyValue> gone = within(pairs, delete.key(), delete.rangeEnd());
    gone.forEach(pair -> change(pair.key(), null));
    return new DeleteRangeResponse(now(), gone.size(), delete.prevKv() ? gone : List.of());
  }

  private RangeResponse range(RangeRequest range) {
    if (range.revision() > revision) {
      throw new KvException(KvError.FUTURE_REVISION);
    }
    if (range.revision() != 0 && range.revision() < compactRevision) {
      throw new KvException(KvError.COMPACTED);
    }
    List<KeyValue> all =
        within(
            range.revision() == 0 ? pairs : Objects.requireNonNull(revisions.get(range.revision())),
            range.key(),
            range.rangeEnd());
    long count = all.size();
    if (range.countOnly()) {
      return new RangeResponse(now(), List.of(), false, count);
    }
    all.removeIf(pair ->
        (range.minModRevision() != 0 && pair.modRevision() < range.minModRevision())
            || (range.maxModRevision() != 0 && pair.modRevision() > range.maxModRevision())
            || (range.minCreateRevision() != 0 && pair.createRevision() < range.minCreateRevision())
            || (range.maxCreateRevision() != 0
                && pair.createRevision() > range.maxCreateRevision()));
    Comparator<KeyValue> order =
        switch (range.sortTarget()) {
          case KEY -> Comparator.comparing(KeyValue::key);
          case VERSION -> Comparator.comparingLong(KeyValue::version);
          case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
          case MOD -> Comparator.comparingLong(KeyValue::modRevision);
          case VALUE -> Comparator.comparing(KeyValue::value);
        };
    boolean bounded =
        range.minModRevision() != 0
            || range.maxModRevision() != 0
            || range.minCreateRevision() != 0
            || range.maxCreateRevision() != 0;
    if (range.sortOrder() == RangeRequest.SortOrder.NONE && range.limit() > 0 && !bounded) {
      all = new ArrayList<>(all.subList(0, (int) Math.min(all.size(), range.limit() + 1)));
    }
    all.sort(range.sortOrder() == RangeRequest.SortOrder.DESCEND ? order.reversed() : order);
    boolean more = range.limit() > 0 && all.size() > range.limit();
    List<KeyValue> shown = more ? all.subList(0, (int) range.limit()) : all;
    if (range.keysOnly()) {
      shown.replaceAll(KeyValue::withoutValue);
    }
    return new RangeResponse(now(), shown, more, count);
  }

  private void settle(TxnRequest txn) {
    boolean holds = txn.compare().stream().allMatch(this::holds);
    outcomes.put(txn, holds);
    for (RequestOp op : holds ? txn.success() : txn.failure()) {
      if (op instanceof TxnRequest inner) {
        settle(inner);
      }
    }
  }

  private boolean holds(Compare compare) {
    List<KeyValue> found = within(pairs, compare.key(), compare.rangeEnd());
    if (found.isEmpty()) {
      return compare.target() != Compare.Target.VALUE && holds(compare, null);
    }
    return found.stream().allMatch(pair -> holds(compare, pair));
  }

  private static boolean holds(Compare compare, @Nullable KeyValue pair) {
    int order =
        compare.target() == Compare.Target.VALUE && pair != null
            ? pair.value().compareTo(compare.value())
            : Long.compare(number(compare.target(), pair), compare.number());
    return switch (compare.relation()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
    };
  }

  private static long number(Compare.Target target, @Nullable KeyValue pair) {
    if (pair == null) {
      return 0;
    }
    return switch (target) {
      case VERSION -> pair.version();
      case CREATE -> pair.createRevision();
      case MOD -> pair.modRevision();
      case LEASE -> pair.lease();
      case VALUE -> throw new IllegalArgumentException("not a number");
    };
  }

  private static List<KeyValue> within(Map<Bytes, KeyValue> of, Bytes key, Bytes rangeEnd) {
    List<KeyValue> found = new ArrayList<>();
    for (KeyValue pair : of.values()) {
      boolean inside =
          rangeEnd.isEmpty()
              ? pair.key().equals(key)
              : pair.key().compareTo(key) >= 0
                  && (rangeEnd.equals(Bytes.wrap(new byte[1]))
                      || pair.key().compareTo(rangeEnd) < 0);
      if (inside) {
        found.add(pair);
      }
    }
    return found;
  }
}
