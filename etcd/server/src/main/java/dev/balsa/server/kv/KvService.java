package dev.balsa.server.kv;

import com.google.protobuf.Message;
import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.CompactionResponse;
import dev.balsa.kv.RecentViews;
import dev.balsa.kv.RequestBudget;
import dev.balsa.kv.RevisionView;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.ResponseOp;
import dev.balsa.kv.responses.RevisionResponse;
import dev.balsa.node.NodeStatus;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.error.ApiException;
import dev.balsa.server.limits.Reservation;
import dev.balsa.server.limits.ResponseBudget;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.MethodTable;
import dev.balsa.server.rpc.ReplyBudget;
import dev.balsa.server.rpc.ServedMember;
import dev.balsa.server.rpc.StoreAccess;
import dev.balsa.server.rpc.WorkerPool;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** etcd's KV service. */
public final class KvService {
  /** Reads of more keys than this run on the worker pool. */
  private static final int INLINE_KEYS_MAX = 64;

  /** Requests larger than this are validated and encoded on the worker pool. */
  private static final int INLINE_BYTES_MAX = 64 << 10;

  private final ServedMember member;
  private final StoreAccess store;
  private final long replyBytesMax;
  private final WorkerPool workers;
  private final RecentViews recent = new RecentViews();
  private final ReplyBudget replies;
  private final int idleTimeoutMillis;

  public KvService(
      ServedMember member,
      StoreAccess store,
      ServerSettings settings,
      WorkerPool workers,
      ReplyBudget replies) {
    this.member = member;
    this.store = store;
    this.replyBytesMax = settings.replies().replyBytesMax();
    this.workers = workers;
    member.store().addListener(view -> recent.expire(view, System.nanoTime()));
    this.replies = replies;
    this.idleTimeoutMillis = settings.timeouts().idleTimeoutMillis();
  }

  public void addTo(MethodTable methods) {
    methods.add(
        "KV/Range",
        dev.balsa.etcd.rpc.RangeRequest.getDefaultInstance(),
        (call, range) -> range(call, KvRequests.range(range)));
    methods.add(
        "KV/RangeStream",
        dev.balsa.etcd.rpc.RangeRequest.getDefaultInstance(),
        (call, range) -> rangeStream(call, KvRequests.range(range)));
    methods.add(
        "KV/Put",
        dev.balsa.etcd.rpc.PutRequest.getDefaultInstance(),
        (call, put) -> run(call, isLarge(put), () -> write(call, KvRequests.put(put))));
    methods.add(
        "KV/DeleteRange",
        dev.balsa.etcd.rpc.DeleteRangeRequest.getDefaultInstance(),
        (call, delete) -> write(call, KvRequests.deleteRange(delete)));
    methods.add(
        "KV/Txn",
        dev.balsa.etcd.rpc.TxnRequest.getDefaultInstance(),
        (call, txn) -> run(call, isLarge(txn), () -> txn(call, KvRequests.txn(txn))));
    methods.add(
        "KV/Compact",
        dev.balsa.etcd.rpc.CompactionRequest.getDefaultInstance(),
        (call, compaction) -> compact(call, compaction.getRevision()));
  }

  /**
   * Compacts the history. It is discarded when the entry is applied, so {@code physical} has no
   * effect.
   */
  private void compact(Call call, long revision) {
    store.propose(
        call,
        new CompactionRequest(revision),
        RevisionResponse.class,
        done ->
            call.respond(
                CompactionResponse.newBuilder().setHeader(store.header(done.revision())).build()));
  }

  private static boolean isLarge(Message request) {
    return request.getSerializedSize() > INLINE_BYTES_MAX;
  }

  private void run(Call call, boolean slow, Runnable step) {
    if (slow) {
      workers.run(call, () -> call.run(step));
    } else {
      step.run();
    }
  }

  private void write(Call call, Request request) {
    validate(request);
    Reservation reservation = replies.newReservation(call);
    long responseBytesMax = Math.min(member.limits().responseBytesMax(), replyBytesMax);
    long bytes = ResponseBudget.needed(request, member.store().view(), responseBytesMax);
    if (replies.reserve(call, reservation, bytes, () -> propose(call, request, reservation))) {
      propose(call, request, reservation);
    }
  }

  private void propose(Call call, Request request, Reservation reservation) {
    store.write(
        call,
        request,
        response -> {
          call.applied();
          respondToWrite(call, response, reservation);
        });
  }

  private void range(Call call, RangeRequest request) {
    view(
        call,
        request,
        request.serializable(),
        view ->
            run(
                call,
                visitedKeys(request, view) > INLINE_KEYS_MAX,
                () ->
                    respondToRead(
                        call,
                        replies.newReservation(call),
                        () -> recent.range(view, request, budget(call), System.nanoTime()))));
  }

  /**
   * Estimates the cost of a read. A read at a past revision counts as unbounded, because it must
   * undo changes.
   */
  private static long visitedKeys(RangeRequest request, StoreView view) {
    if (request.revision() > 0 && request.revision() < view.revision()) {
      return Integer.MAX_VALUE;
    }
    return request.countOnly() ? 1 : visitedKeys(request.key(), request.rangeEnd(), view);
  }

  private static long visitedKeys(TxnRequest readOnly, StoreView view) {
    return readOnly.compare().stream()
            .mapToLong(each -> visitedKeys(each.key(), each.rangeEnd(), view))
            .sum()
        + Stream.concat(readOnly.success().stream(), readOnly.failure().stream())
            .mapToLong(each -> visitedKeys((RangeRequest) each, view))
            .sum();
  }

  private static long visitedKeys(Bytes key, Bytes rangeEnd, StoreView view) {
    return rangeEnd.isEmpty() ? 1 : view.count(key, rangeEnd);
  }

  private void rangeStream(Call call, RangeRequest request) {
    RangeStream.check(request);
    Runnable read =
        () ->
            view(
                call,
                request,
                request.serializable(),
                view -> run(call, request.revision() > 0, () -> stream(call, request, view)));
    if (replies.reserve(
        call,
        replies.newReservation(call),
        Math.min(RangeStream.CHUNK_BYTES, replyBytesMax),
        read)) {
      read.run();
    }
  }

  private void stream(Call call, RangeRequest request, StoreView view) {
    RevisionView pairs = view.at(request.revision() > 0 ? request.revision() : view.revision());
    RangeStream stream =
        new RangeStream(
            call, store, request, pairs, store.header(view.revision()), idleTimeoutMillis);
    call.executor().execute(() -> call.run(stream::start));
  }

  private void txn(Call call, TxnRequest request) {
    if (request.isReadOnly()) {
      view(
          call,
          request,
          request.isSerializable(),
          view ->
              run(
                  call,
                  visitedKeys(request, view) > INLINE_KEYS_MAX,
                  () ->
                      respondToRead(
                          call,
                          replies.newReservation(call),
                          () -> view.txn(request, budget(call)))));
    } else {
      write(call, request);
    }
  }

  private void validate(Request request) {
    KvError error = member.limits().check(request);
    if (error != null) {
      throw new KvException(error);
    }
  }

  private void view(Call call, Request request, boolean serializable, Consumer<StoreView> then) {
    validate(request);
    store.view(
        call,
        serializable,
        view -> {
          if (serializable && call.usesExtensions()) {
            call.responseMetadata(stalenessHeaders());
          }
          then.accept(view);
        });
  }

  /** Returns the headers that report how stale this member's state may be. */
  private Map<String, String> stalenessHeaders() {
    NodeStatus status = member.node().status();
    return Map.of(
        "X-Balsa-Applied-Index",
        Long.toString(status.appliedIndex()),
        "X-Balsa-Commit-Lag",
        Long.toString(status.commitIndex() - status.appliedIndex()),
        "X-Balsa-Age-Millis",
        Long.toString(status.lastContactMillis()));
  }

  /**
   * Returns a budget that limits a read's work and cancels it with its call. The result is not
   * copied, so its size is checked afterward.
   */
  private RequestBudget budget(Call call) {
    return new RequestBudget(
        member.limits().visitedKeysMax(), Long.MAX_VALUE, () -> !call.isOpen());
  }

  /**
   * Reads and responds. A call that must wait for memory drops its result and reads again
   * afterward.
   */
  private void respondToRead(Call call, Reservation reservation, Supplier<ResponseOp> read) {
    ResponseOp response = read.get();
    if (KvResponses.sizeBytes(response) > replyBytesMax) {
      throw new ApiException(
          ApiError.of(
              ApiError.RESOURCE_EXHAUSTED,
              "balsa: response exceeds "
                  + replyBytesMax
                  + " bytes; request a smaller range or set a limit"));
    }
    respond(
        call,
        response,
        reservation,
        () -> run(call, true, () -> respondToRead(call, reservation, read)));
  }

  private void respondToWrite(Call call, ResponseOp response, Reservation reservation) {
    respond(call, response, reservation, () -> respondToWrite(call, response, reservation));
  }

  private void respond(Call call, ResponseOp response, Reservation reservation, Runnable retry) {
    long bytes = KvResponses.sizeBytes(response);
    boolean isLarge = bytes > ResponseBudget.LARGE_BYTES;
    if (!isLarge || replies.reserve(call, reservation, bytes, retry)) {
      run(
          call,
          isLarge,
          () ->
              call.respond(
                  KvResponses.message(response, store.header(response.revision())).build()));
    }
  }
}
