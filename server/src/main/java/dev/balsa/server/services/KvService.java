package dev.balsa.server.services;

import com.google.protobuf.Message;
import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.ResponseHeader;
import dev.balsa.kv.Commands;
import dev.balsa.kv.RequestBudget;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.AddResponse;
import dev.balsa.kv.requests.ControlResponse;
import dev.balsa.kv.requests.ErrorResponse;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.PutSequentialResponse;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.Response;
import dev.balsa.kv.requests.ResponseOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.node.NodeStatus;
import dev.balsa.server.ApiError;
import dev.balsa.server.Replica;
import dev.balsa.server.ServedMember;
import dev.balsa.server.ServerSettings;
import dev.balsa.server.http.AnswerRoom;
import dev.balsa.server.http.ClientLimits;
import dev.balsa.server.http.FairQuota;
import dev.balsa.server.http.HttpExchange;
import dev.balsa.server.http.Reply;
import dev.balsa.server.http.WorkerPool;
import dev.balsa.server.json.JsonException;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Etcd's KV service: put, range, deleterange, txn. */
public final class KvService {
  /** More than this, in bytes, is parsed by the workers. */
  private static final int INLINE_BYTES_MAX = 64 << 10;

  /** A range over more keys than this is read by the workers. */
  private static final int INLINE_KEYS_MAX = 64;

  private final ServedMember member;
  private final ServerSettings settings;
  private final WorkerPool workers;
  private final ClientLimits clientLimits;
  private final FairQuota replies;

  public KvService(
      ServedMember member, ServerSettings settings, WorkerPool workers, ClientLimits clientLimits) {
    this.member = member;
    this.settings = settings;
    this.workers = workers;
    this.clientLimits = clientLimits;
    this.replies =
        new FairQuota(settings.replies().repliesBytesMax(), settings.replies().replyBytesMax());
  }

  public void put(HttpExchange exchange) {
    handle(
        exchange,
        dev.balsa.etcd.rpc.PutRequest.newBuilder(),
        into -> KvRequests.put(into.build()),
        this::propose);
  }

  public void deleteRange(HttpExchange exchange) {
    handle(
        exchange,
        dev.balsa.etcd.rpc.DeleteRangeRequest.newBuilder(),
        into -> KvRequests.deleteRange(into.build()),
        this::propose);
  }

  public void range(HttpExchange exchange) {
    handle(
        exchange,
        dev.balsa.etcd.rpc.RangeRequest.newBuilder(),
        into -> KvRequests.range(into.build()),
        this::range);
  }

  public void txn(HttpExchange exchange) {
    handle(
        exchange,
        dev.balsa.etcd.rpc.TxnRequest.newBuilder(),
        into -> KvRequests.txn(into.build()),
        this::txn);
  }

  private interface Then<R> {
    void run(HttpExchange exchange, R request);
  }

  /** Reads the body and goes on, on a thread that suits its length; a faulty body is refused. */
  private <B extends Message.Builder, R extends Request> void handle(
      HttpExchange exchange, B into, Function<B, R> request, Then<R> then) {
    Bytes body = exchange.asked().body();
    Runnable work =
        () -> {
          try {
            ProtoJson.read(body, settings.requests().jsonDepthMax(), into);
            then.run(exchange, request.apply(into));
          } catch (JsonException e) {
            exchange.answer(ApiError.of(ApiError.INVALID_ARGUMENT, String.valueOf(e.getMessage())));
          } catch (KvException e) {
            exchange.answer(ApiError.of(e.error()));
          }
        };
    if (body.length() > INLINE_BYTES_MAX) {
      workers.run(exchange, work);
    } else {
      work.run();
    }
  }

  private void propose(HttpExchange exchange, Request request) {
    Bytes command = Commands.encode(request, member.limits());
    AnswerRoom room = new AnswerRoom(replies, exchange.client().replies);
    if (!resize(
        exchange, room, AnswerRoom.needed(request, member.store().view(), answerBytesMax()))) {
      return;
    }
    if (!exchange.propose()) {
      room.giveBack();
      return;
    }
    member
        .replica()
        .propose(command)
        .whenCompleteAsync(
            (result, failure) -> {
              if (failure != null) {
                room.giveBack();
                exchange.fail(failure);
              } else {
                applied(exchange, result, room);
              }
            },
            exchange.executor());
  }

  /** The longest answer of a write; the store refuses to make a longer one. */
  private long answerBytesMax() {
    return Math.min(member.limits().answerBytesMax(), settings.replies().replyBytesMax());
  }

  private void applied(HttpExchange exchange, Bytes result, AnswerRoom room) {
    if (!exchange.isOpen()) {
      room.giveBack();
      return;
    }
    switch (Commands.decodeResponse(result)) {
      case ErrorResponse refused -> {
        room.giveBack();
        exchange.answer(refused);
      }
      case ResponseOp response -> {
        exchange.applied();
        write(exchange, response, Map.of(), room);
      }
      case PutSequentialResponse put -> throw unknown(put);
      case AddResponse add -> throw unknown(add);
      case ControlResponse control -> throw unknown(control);
    }
  }

  private static IllegalStateException unknown(Response answer) {
    return new IllegalStateException("no request of the API has this answer: " + answer);
  }

  private void range(HttpExchange exchange, RangeRequest request) {
    refuseWrong(request);
    view(
        exchange,
        request.serializable(),
        (view, headers) -> {
          Runnable work =
              () -> read(exchange, () -> view.range(request, budget(exchange)), headers);
          boolean wide =
              !request.countOnly()
                  && view.count(request.key(), request.rangeEnd()) > INLINE_KEYS_MAX;
          if (wide) {
            workers.run(exchange, work);
          } else {
            work.run();
          }
        });
  }

  private void txn(HttpExchange exchange, TxnRequest request) {
    if (!request.isReadOnly()) {
      propose(exchange, request);
      return;
    }
    refuseWrong(request);
    view(
        exchange,
        request.isSerializable(),
        (view, headers) ->
            workers.run(
                exchange,
                () -> read(exchange, () -> view.txn(request, budget(exchange)), headers)));
  }

  private void refuseWrong(Request request) {
    dev.balsa.kv.requests.KvError wrong = member.limits().check(request);
    if (wrong != null) {
      throw new KvException(wrong);
    }
  }

  private interface WithView {
    void run(StoreView view, Map<String, String> headers);
  }

  /** Gets the state to read from, and with old state the headers that say how old it may be. */
  private void view(HttpExchange exchange, boolean serializable, WithView then) {
    Replica replica = member.replica();
    CompletableFuture<StoreView> view =
        serializable ? replica.readLocal(member.store()::view) : replica.read(member.store()::view);
    view.whenCompleteAsync(
        (state, failure) -> {
          if (failure != null) {
            exchange.fail(failure);
          } else {
            then.run(state, serializable ? age(replica.status()) : Map.of());
          }
        },
        exchange.executor());
  }

  private static Map<String, String> age(NodeStatus status) {
    return Map.of(
        "X-Balsa-Applied-Index",
        Long.toString(status.appliedIndex()),
        "X-Balsa-Commit-Lag",
        Long.toString(status.commitIndex() - status.appliedIndex()),
        "X-Balsa-Age-Millis",
        Long.toString(status.lastContactMillis()));
  }

  /**
   * Bounds the time of a read, which also ends with its request. Its result is not copied, and its
   * length is checked afterwards.
   */
  private RequestBudget budget(HttpExchange exchange) {
    return new RequestBudget(
        member.limits().visitedKeysMax(), Long.MAX_VALUE, () -> !exchange.isOpen());
  }

  private interface Reading {
    ResponseOp read();
  }

  private void read(HttpExchange exchange, Reading reading, Map<String, String> headers) {
    try {
      ResponseOp response = reading.read();
      if (KvResponses.sizeBytes(response) > settings.replies().replyBytesMax()) {
        exchange.answer(
            ApiError.of(
                ApiError.RESOURCE_EXHAUSTED,
                "balsa: the answer is longer than "
                    + settings.replies().replyBytesMax()
                    + " bytes; ask for a smaller range or give a limit"));
        return;
      }
      write(exchange, response, headers, new AnswerRoom(replies, exchange.client().replies));
    } catch (KvException e) {
      exchange.answer(ApiError.of(e.error()));
    } catch (CancellationException over) {
      // The client was answered while the read went on.
      exchange.expire();
    }
  }

  private void write(
      HttpExchange exchange, ResponseOp response, Map<String, String> headers, AnswerRoom room) {
    long bytes = KvResponses.sizeBytes(response);
    if (bytes <= AnswerRoom.LONG_BYTES) {
      room.giveBack();
      exchange.answer(reply(response, headers));
    } else if (resize(exchange, room, bytes)) {
      workers.run(
          exchange,
          () -> exchange.answer(reply(response, headers), room::giveBack),
          room::giveBack);
    }
  }

  /** Makes room for a long answer, or ends the request. */
  private boolean resize(HttpExchange exchange, AnswerRoom room, long bytes) {
    ApiError refused =
        clientLimits.refusal(exchange.client(), room.resize(bytes), "in long answers");
    if (refused != null) {
      room.giveBack();
      exchange.answer(refused);
    }
    return refused == null;
  }

  private Reply reply(ResponseOp response, Map<String, String> headers) {
    Bytes json = ProtoJson.write(KvResponses.message(response, header(response.revision())));
    return new Reply(HttpResponseStatus.OK, Reply.JSON, json, headers);
  }

  private ResponseHeader header(long revision) {
    return header(member, revision, null);
  }

  /** The header every answer has. */
  static ResponseHeader header(ServedMember member, long revision, @Nullable NodeStatus known) {
    NodeStatus status = known == null ? member.replica().status() : known;
    return ResponseHeader.newBuilder()
        .setClusterId(member.identity().bootstrapId())
        .setMemberId(member.identity().memberId())
        .setRevision(revision)
        .setRaftTerm(status.term())
        .build();
  }
}
