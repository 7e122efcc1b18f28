package dev.balsa.server.kv;

import com.google.protobuf.Message;
import dev.balsa.etcd.rpc.CompactionResponse;
import dev.balsa.kv.RequestBudget;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.ResponseOp;
import dev.balsa.kv.requests.RevisionResponse;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.node.NodeStatus;
import dev.balsa.server.ApiError;
import dev.balsa.server.ApiException;
import dev.balsa.server.ServedMember;
import dev.balsa.server.ServerSettings;
import dev.balsa.server.http.AnswerRoom;
import dev.balsa.server.http.ClientLimits;
import dev.balsa.server.http.FairQuota;
import dev.balsa.server.http.Reservation;
import dev.balsa.server.http.WorkerPool;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.MethodTable;
import dev.balsa.server.rpc.StoreAccess;
import java.util.Map;
import java.util.function.Consumer;

/** Etcd's KV service. */
public final class KvService {
  /** A range over more keys than this is read by the workers. */
  private static final int INLINE_KEYS_MAX = 64;

  /** A longer request, in bytes, is checked and encoded by the workers. */
  private static final int INLINE_BYTES_MAX = 64 << 10;

  private final ServedMember member;
  private final StoreAccess store;
  private final long replyBytesMax;
  private final WorkerPool workers;
  private final ClientLimits clientLimits;
  private final FairQuota replies;

  public KvService(
      ServedMember member,
      StoreAccess store,
      ServerSettings settings,
      WorkerPool workers,
      ClientLimits clientLimits) {
    this.member = member;
    this.store = store;
    this.replyBytesMax = settings.replies().replyBytesMax();
    this.workers = workers;
    this.clientLimits = clientLimits;
    this.replies = new FairQuota(settings.replies().repliesBytesMax(), replyBytesMax);
  }

  public void addTo(MethodTable methods) {
    methods.add(
        "KV/Range",
        dev.balsa.etcd.rpc.RangeRequest.getDefaultInstance(),
        (call, range) -> range(call, KvRequests.range(range)));
    methods.add(
        "KV/Put",
        dev.balsa.etcd.rpc.PutRequest.getDefaultInstance(),
        (call, put) -> run(call, isLong(put), () -> write(call, KvRequests.put(put))));
    methods.add(
        "KV/DeleteRange",
        dev.balsa.etcd.rpc.DeleteRangeRequest.getDefaultInstance(),
        (call, delete) -> write(call, KvRequests.deleteRange(delete)));
    methods.add(
        "KV/Txn",
        dev.balsa.etcd.rpc.TxnRequest.getDefaultInstance(),
        (call, txn) -> run(call, isLong(txn), () -> txn(call, KvRequests.txn(txn))));
    methods.add(
        "KV/Compact",
        dev.balsa.etcd.rpc.CompactionRequest.getDefaultInstance(),
        (call, compaction) -> compact(call, compaction.getRevision()));
  }

  /** The history is gone when the entry is applied, so {@code physical} has nothing to wait for. */
  private void compact(Call call, long revision) {
    store.propose(
        call,
        new CompactionRequest(revision),
        RevisionResponse.class,
        done ->
            call.answer(
                CompactionResponse.newBuilder().setHeader(store.header(done.revision())).build()));
  }

  private static boolean isLong(Message request) {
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
    refuseWrong(request);
    Reservation room = new Reservation(replies, call.client().replies);
    long answerBytesMax = Math.min(member.limits().answerBytesMax(), replyBytesMax);
    resize(call, room, AnswerRoom.needed(request, member.store().view(), answerBytesMax));
    store.propose(
        call,
        request,
        ResponseOp.class,
        response -> {
          call.applied();
          answer(call, response, room);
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
                isSlow(request, view),
                () -> answerRead(call, view.range(request, budget(call)))));
  }

  private static boolean isSlow(RangeRequest request, StoreView view) {
    boolean old = request.revision() > 0 && request.revision() < view.revision();
    return old
        || (!request.countOnly()
            && !request.rangeEnd().isEmpty()
            && view.count(request.key(), request.rangeEnd()) > INLINE_KEYS_MAX);
  }

  private void txn(Call call, TxnRequest request) {
    if (request.isReadOnly()) {
      view(
          call,
          request,
          request.isSerializable(),
          view -> run(call, true, () -> answerRead(call, view.txn(request, budget(call)))));
    } else {
      write(call, request);
    }
  }

  private void refuseWrong(Request request) {
    KvError wrong = member.limits().check(request);
    if (wrong != null) {
      throw new KvException(wrong);
    }
  }

  private void view(Call call, Request request, boolean serializable, Consumer<StoreView> then) {
    refuseWrong(request);
    store.view(
        call,
        serializable,
        view -> {
          if (serializable) {
            call.httpHeaders(this::age);
          }
          then.accept(view);
        });
  }

  /** The headers that say how old this member's state may be. */
  private Map<String, String> age() {
    NodeStatus status = member.replica().status();
    return Map.of(
        "X-Balsa-Applied-Index",
        Long.toString(status.appliedIndex()),
        "X-Balsa-Commit-Lag",
        Long.toString(status.commitIndex() - status.appliedIndex()),
        "X-Balsa-Age-Millis",
        Long.toString(status.lastContactMillis()));
  }

  /**
   * Bounds the time of a read, which also ends with its call. Its result is not copied, and its
   * length is checked afterwards.
   */
  private RequestBudget budget(Call call) {
    return new RequestBudget(
        member.limits().visitedKeysMax(), Long.MAX_VALUE, () -> !call.isOpen());
  }

  private void answerRead(Call call, ResponseOp response) {
    if (KvResponses.sizeBytes(response) > replyBytesMax) {
      throw new ApiException(
          ApiError.of(
              ApiError.RESOURCE_EXHAUSTED,
              "balsa: the answer is longer than "
                  + replyBytesMax
                  + " bytes; ask for a smaller range or give a limit"));
    }
    answer(call, response, new Reservation(replies, call.client().replies));
  }

  private void answer(Call call, ResponseOp response, Reservation room) {
    long bytes = KvResponses.sizeBytes(response);
    boolean isLong = bytes > AnswerRoom.LONG_BYTES;
    resize(call, room, isLong ? bytes : 0);
    run(
        call,
        isLong,
        () ->
            call.answer(KvResponses.message(response, store.header(response.revision())).build()));
  }

  /** Holds room for a long answer until the call ends. */
  private void resize(Call call, Reservation room, long bytes) {
    ApiError refused = clientLimits.refusal(call.client(), room.resize(bytes), "in long answers");
    if (refused != null) {
      throw new ApiException(refused);
    }
    if (bytes > 0) {
      call.onEnd(room::giveBack);
    }
  }
}
