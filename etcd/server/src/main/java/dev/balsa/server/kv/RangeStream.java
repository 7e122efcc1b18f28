package dev.balsa.server.kv;

import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.RangeResponse;
import dev.balsa.etcd.rpc.RangeStreamResponse;
import dev.balsa.etcd.rpc.ResponseHeader;
import dev.balsa.kv.RequestBudget;
import dev.balsa.kv.RevisionView;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.PairList;
import dev.balsa.server.encoding.LazyMessage;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.error.ApiException;
import dev.balsa.server.rpc.StoreReads;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/** The messages of a {@code KV.RangeStream} call: the pairs of one revision, in chunks. */
final class RangeStream implements Iterator<LazyMessage> {
  /** The target chunk size. The last pair of a chunk may exceed it. */
  private static final int CHUNK_BYTES = 256 << 10;

  /** The memory of the list of one chunk. */
  private static final int LIST_BYTES = 12 * CHUNK_BYTES / KeyValue.OVERHEAD_BYTES;

  private final RangeRequest request;
  private final RevisionView view;
  private final ResponseHeader header;
  private final long count;
  private final long wanted;
  private Bytes next;
  private long sent;
  private long chunkBytes;
  private boolean ended;

  private RangeStream(RangeRequest request, RevisionView view, ResponseHeader header) {
    this.request = request;
    this.view = view;
    this.header = header;
    this.next = request.keys().from();
    this.count = view.range(request.counting(), RequestBudget.unlimited()).count();
    long limit = request.limit() > 0 ? Math.min(request.limit(), count) : count;
    this.wanted = request.countOnly() ? 0 : limit;
  }

  static StoreReads.Stream of(
      RangeRequest request, StoreView view, RequestBudget budget, ResponseHeader header) {
    RevisionView pairs = view.at(request.revision(), request.keys(), budget);
    return new StoreReads.Stream(
        new RangeStream(request, pairs, header),
        LIST_BYTES + view.nodeBytesSince(pairs.revision()),
        pairs.revision() == view.revision() ? view.liveBytes() : view.sizeBytes());
  }

  /** Rejects the requests that etcd does not stream, with etcd's messages. */
  static void check(RangeRequest request) {
    boolean byKey =
        request.sortTarget() == RangeRequest.SortTarget.KEY
            && request.sortOrder() == RangeRequest.SortOrder.ASCEND;
    if (!byKey && request.sortOrder() != RangeRequest.SortOrder.NONE) {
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

  @Override
  public boolean hasNext() {
    return !ended;
  }

  @Override
  public LazyMessage next() {
    if (ended) {
      throw new NoSuchElementException();
    }
    PairList.Builder pairs = new PairList.Builder();
    chunkBytes = 0;
    view.scan(new KeyRange(next, request.keys().to()), pair -> add(pair, pairs));
    RangeResponse.Builder others = RangeResponse.newBuilder();
    ended = sent == wanted;
    if (ended) {
      others.setHeader(header).setCount(count).setMore(!request.countOnly() && sent < count);
    }
    return chunk(
        KvResponses.withPairs(
            others,
            RangeResponse.KVS_FIELD_NUMBER,
            pairs.build(request.keysOnly(), false, view::load)));
  }

  /** Wraps a {@code RangeResponse} in a message of the stream. */
  static LazyMessage chunk(LazyMessage range) {
    return LazyMessage.nesting(
        RangeStreamResponse.newBuilder(),
        RangeStreamResponse.RANGE_RESPONSE_FIELD_NUMBER,
        List.of(range));
  }

  private boolean add(KeyValue pair, PairList.Builder pairs) {
    if (sent == wanted || chunkBytes >= CHUNK_BYTES) {
      next = pair.key();
      return false;
    }
    pairs.add(pair);
    chunkBytes += pair.sizeBytes() - (request.keysOnly() ? pair.valueLength() : 0);
    sent++;
    return true;
  }
}
