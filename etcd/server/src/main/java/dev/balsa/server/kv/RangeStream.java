package dev.balsa.server.kv;

import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.RangeStreamResponse;
import dev.balsa.etcd.rpc.ResponseHeader;
import dev.balsa.kv.RequestBudget;
import dev.balsa.kv.RevisionView;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.error.ApiException;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.Protos;
import dev.balsa.server.rpc.StoreAccess;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One {@code KV.RangeStream} call. Sends the key-value pairs of one revision in chunks, as fast as
 * the client reads them. Runs on the call's event loop.
 */
final class RangeStream {
  /** The target chunk size. The last pair of a chunk may exceed it. */
  static final int CHUNK_BYTES = 256 << 10;

  private final Call call;
  private final StoreAccess store;
  private final RangeRequest request;
  private final ResponseHeader header;
  private final long count;
  private final long wanted;
  private final int stallMillis;
  private @Nullable RevisionView view;
  private @Nullable ScheduledFuture<?> stall;
  private Bytes next;
  private long sent;
  private long chunkBytes;

  /**
   * Creates a stream that fails if the client reads nothing for {@code stallMillis}, because the
   * view keeps replaced pairs in memory.
   */
  RangeStream(
      Call call,
      StoreAccess store,
      RangeRequest request,
      RevisionView view,
      ResponseHeader header,
      int stallMillis) {
    this.call = call;
    this.store = store;
    this.request = request;
    this.view = view;
    this.header = header;
    this.stallMillis = stallMillis;
    this.next = request.keys().from();
    this.count = view.range(request.counting(), RequestBudget.unlimited()).count();
    long limit = request.limit() > 0 ? Math.min(request.limit(), count) : count;
    this.wanted = request.countOnly() ? 0 : limit;
  }

  /** Rejects requests that cannot be served in key order, with etcd's messages. */
  static void check(RangeRequest request) {
    boolean ascending =
        request.sortTarget() == RangeRequest.SortTarget.KEY
            && request.sortOrder() != RangeRequest.SortOrder.DESCEND;
    if (!ascending) {
      throw unsupported("custom sort orders");
    }
    if (request.minModRevision() != 0
        || request.maxModRevision() != 0
        || request.minCreateRevision() != 0
        || request.maxCreateRevision() != 0) {
      throw unsupported("revision filters");
    }
  }

  private static ApiException unsupported(String what) {
    return new ApiException(
        ApiError.of(ApiError.UNIMPLEMENTED, "RangeStream does not support " + what));
  }

  void start() {
    call.onReady(this::sendChunk);
    call.onEnd(this::release);
    sendChunk();
  }

  private void sendChunk() {
    if (view == null || !call.isReady()) {
      return;
    }
    store.checkAccess(call);
    dev.balsa.etcd.rpc.RangeResponse.Builder chunk = dev.balsa.etcd.rpc.RangeResponse.newBuilder();
    chunkBytes = 0;
    view.scan(new KeyRange(next, request.keys().to()), pair -> add(pair, chunk));
    if (sent == wanted) {
      chunk.setHeader(header).setCount(count).setMore(!request.countOnly() && sent < count);
    }
    call.send(RangeStreamResponse.newBuilder().setRangeResponse(chunk).build());
    if (sent == wanted) {
      release();
      call.finish();
    } else {
      cancelStall();
      stall = call.executor().schedule(this::stalled, stallMillis, TimeUnit.MILLISECONDS);
      // Yield to other calls on this event loop between chunks.
      call.executor().execute(() -> call.run(this::sendChunk));
    }
  }

  private boolean add(KeyValue pair, dev.balsa.etcd.rpc.RangeResponse.Builder chunk) {
    if (sent == wanted || chunkBytes >= CHUNK_BYTES) {
      next = pair.key();
      return false;
    }
    KeyValue shown = request.keysOnly() ? pair.withoutValue() : pair;
    chunk.addKvs(Protos.pair(shown));
    chunkBytes += shown.sizeBytes();
    sent++;
    return true;
  }

  private void stalled() {
    release();
    call.respond(
        ApiError.of(
            ApiError.UNAVAILABLE,
            "balsa: range stream closed because the client read nothing for "
                + stallMillis
                + " ms; retry the request"));
  }

  private void release() {
    view = null;
    cancelStall();
  }

  private void cancelStall() {
    if (stall != null) {
      stall.cancel(false);
    }
  }
}
