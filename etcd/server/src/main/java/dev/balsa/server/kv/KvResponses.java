package dev.balsa.server.kv;

import com.google.protobuf.Message;
import dev.balsa.etcd.rpc.ResponseHeader;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.ResponseOp;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.server.rpc.Protos;
import java.util.List;

/**
 * Converts store responses to etcd API responses. A top-level response has a full header, a
 * response inside a transaction has only the revision, and that of a nested transaction has an
 * empty header.
 */
final class KvResponses {
  private KvResponses() {}

  static Message.Builder message(ResponseOp response, ResponseHeader header) {
    return switch (response) {
      case PutResponse put -> put(put, header);
      case RangeResponse range -> range(range, header);
      case DeleteRangeResponse delete -> deleteRange(delete, header);
      case TxnResponse txn -> txn(txn, header);
    };
  }

  /** Returns the total size of the keys and values in a response. */
  static long sizeBytes(ResponseOp response) {
    return switch (response) {
      case PutResponse put -> {
        KeyValue previous = put.prevKv();
        yield previous == null ? 0 : sizeBytes(List.of(previous));
      }
      case RangeResponse range -> sizeBytes(range.kvs());
      case DeleteRangeResponse delete -> sizeBytes(delete.prevKvs());
      case TxnResponse txn -> txn.responses().stream().mapToLong(KvResponses::sizeBytes).sum();
    };
  }

  private static long sizeBytes(List<KeyValue> pairs) {
    return pairs.stream().mapToLong(pair -> pair.key().length() + pair.valueLength()).sum();
  }

  private static dev.balsa.etcd.rpc.PutResponse.Builder put(
      PutResponse put, ResponseHeader header) {
    dev.balsa.etcd.rpc.PutResponse.Builder message =
        dev.balsa.etcd.rpc.PutResponse.newBuilder().setHeader(header);
    KeyValue previous = put.prevKv();
    if (previous != null) {
      message.setPrevKv(Protos.pair(previous));
    }
    return message;
  }

  private static dev.balsa.etcd.rpc.RangeResponse.Builder range(
      RangeResponse range, ResponseHeader header) {
    dev.balsa.etcd.rpc.RangeResponse.Builder message =
        dev.balsa.etcd.rpc.RangeResponse.newBuilder()
            .setHeader(header)
            .setMore(range.more())
            .setCount(range.count());
    range.kvs().forEach(each -> message.addKvs(Protos.pair(each)));
    return message;
  }

  private static dev.balsa.etcd.rpc.DeleteRangeResponse.Builder deleteRange(
      DeleteRangeResponse delete, ResponseHeader header) {
    dev.balsa.etcd.rpc.DeleteRangeResponse.Builder message =
        dev.balsa.etcd.rpc.DeleteRangeResponse.newBuilder()
            .setHeader(header)
            .setDeleted(delete.deleted());
    delete.prevKvs().forEach(each -> message.addPrevKvs(Protos.pair(each)));
    return message;
  }

  private static dev.balsa.etcd.rpc.TxnResponse.Builder txn(
      TxnResponse txn, ResponseHeader header) {
    dev.balsa.etcd.rpc.TxnResponse.Builder message =
        dev.balsa.etcd.rpc.TxnResponse.newBuilder().setHeader(header).setSucceeded(txn.succeeded());
    for (ResponseOp response : txn.responses()) {
      message.addResponses(op(response));
    }
    return message;
  }

  private static dev.balsa.etcd.rpc.ResponseOp.Builder op(ResponseOp response) {
    ResponseHeader header = ResponseHeader.newBuilder().setRevision(response.revision()).build();
    dev.balsa.etcd.rpc.ResponseOp.Builder op = dev.balsa.etcd.rpc.ResponseOp.newBuilder();
    return switch (response) {
      case PutResponse put -> op.setResponsePut(put(put, header));
      case RangeResponse range -> op.setResponseRange(range(range, header));
      case DeleteRangeResponse delete -> op.setResponseDeleteRange(deleteRange(delete, header));
      case TxnResponse txn -> op.setResponseTxn(txn(txn, ResponseHeader.getDefaultInstance()));
    };
  }
}
