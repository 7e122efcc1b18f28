package dev.balsa.internal.grpc;

import com.google.protobuf.ByteString;
import dev.balsa.core.Bytes;
import dev.balsa.etcd.kv.Event;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.ResponseOp;
import dev.balsa.kv.responses.TxnResponse;
import java.util.ArrayList;
import java.util.List;

/** Converts etcd API responses to store responses. The server converts in the other direction. */
final class EtcdResponses {
  private EtcdResponses() {}

  static Bytes bytes(ByteString bytes) {
    return bytes.isEmpty() ? Bytes.EMPTY : Bytes.wrap(bytes.toByteArray());
  }

  static PutResponse put(dev.balsa.etcd.rpc.PutResponse put) {
    return new PutResponse(
        put.getHeader().getRevision(), put.hasPrevKv() ? pair(put.getPrevKv()) : null);
  }

  static RangeResponse range(dev.balsa.etcd.rpc.RangeResponse range) {
    return new RangeResponse(
        range.getHeader().getRevision(),
        pairs(range.getKvsList()),
        range.getMore(),
        range.getCount());
  }

  static DeleteRangeResponse deleteRange(dev.balsa.etcd.rpc.DeleteRangeResponse delete) {
    return new DeleteRangeResponse(
        delete.getHeader().getRevision(), delete.getDeleted(), pairs(delete.getPrevKvsList()));
  }

  static TxnResponse txn(dev.balsa.etcd.rpc.TxnResponse txn) {
    return txn(txn, txn.getHeader().getRevision());
  }

  /** Converts a response. A nested transaction uses the revision of the outer one. */
  private static TxnResponse txn(dev.balsa.etcd.rpc.TxnResponse txn, long revision) {
    return new TxnResponse(
        revision,
        txn.getSucceeded(),
        txn.getResponsesList().stream().map(op -> op(op, revision)).toList());
  }

  private static ResponseOp op(dev.balsa.etcd.rpc.ResponseOp op, long revision) {
    return switch (op.getResponseCase()) {
      case RESPONSE_RANGE -> range(op.getResponseRange());
      case RESPONSE_PUT -> put(op.getResponsePut());
      case RESPONSE_DELETE_RANGE -> deleteRange(op.getResponseDeleteRange());
      case RESPONSE_TXN -> txn(op.getResponseTxn(), revision);
      case RESPONSE_NOT_SET -> throw new IllegalArgumentException("an operation has no response");
    };
  }

  /** Converts the events of one message, and numbers those of each revision from 0. */
  static List<Change> changes(List<Event> events) {
    List<Change> changes = new ArrayList<>(events.size());
    long previous = 0;
    int sub = 0;
    for (Event event : events) {
      long revision = event.getKv().getModRevision();
      sub = revision == previous ? sub + 1 : 0;
      previous = revision;
      changes.add(
          new Change(
              revision,
              sub,
              bytes(event.getKv().getKey()),
              event.hasPrevKv() ? pair(event.getPrevKv()) : null,
              event.getType() == Event.EventType.PUT ? pair(event.getKv()) : null));
    }
    return changes;
  }

  private static List<KeyValue> pairs(List<dev.balsa.etcd.kv.KeyValue> pairs) {
    return pairs.stream().map(EtcdResponses::pair).toList();
  }

  private static KeyValue pair(dev.balsa.etcd.kv.KeyValue pair) {
    return new KeyValue(
        bytes(pair.getKey()),
        bytes(pair.getValue()),
        pair.getCreateRevision(),
        pair.getModRevision(),
        pair.getVersion(),
        pair.getLease());
  }
}
