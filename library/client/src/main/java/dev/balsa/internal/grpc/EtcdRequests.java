package dev.balsa.internal.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.Compare.CompareResult;
import dev.balsa.etcd.rpc.Compare.CompareTarget;
import dev.balsa.etcd.rpc.RangeRequest.SortOrder;
import dev.balsa.etcd.rpc.RangeRequest.SortTarget;
import dev.balsa.etcd.rpc.WatchCreateRequest;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.watch.WatchRequest;
import dev.balsa.kv.watch.WatchRequest.Option;

/** Converts store requests to etcd API requests. The server converts in the other direction. */
final class EtcdRequests {
  private EtcdRequests() {}

  /** Wraps bytes without copying them, which is safe because they are immutable. */
  static ByteString bytes(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(
        bytes.sharedArray(), bytes.sharedOffset(), bytes.length());
  }

  static dev.balsa.etcd.rpc.PutRequest put(PutRequest put) {
    return dev.balsa.etcd.rpc.PutRequest.newBuilder()
        .setKey(bytes(put.key()))
        .setValue(bytes(put.value()))
        .setLease(put.lease())
        .setPrevKv(put.prevKv())
        .setIgnoreValue(put.ignoreValue())
        .setIgnoreLease(put.ignoreLease())
        .build();
  }

  static dev.balsa.etcd.rpc.RangeRequest range(RangeRequest range) {
    return dev.balsa.etcd.rpc.RangeRequest.newBuilder()
        .setKey(bytes(range.key()))
        .setRangeEnd(bytes(range.rangeEnd()))
        .setLimit(range.limit())
        .setRevision(range.revision())
        .setSortOrder(SortOrder.valueOf(range.sortOrder().name()))
        .setSortTarget(SortTarget.valueOf(range.sortTarget().name()))
        .setSerializable(range.serializable())
        .setKeysOnly(range.keysOnly())
        .setCountOnly(range.countOnly())
        .setMinModRevision(range.minModRevision())
        .setMaxModRevision(range.maxModRevision())
        .setMinCreateRevision(range.minCreateRevision())
        .setMaxCreateRevision(range.maxCreateRevision())
        .build();
  }

  static dev.balsa.etcd.rpc.DeleteRangeRequest deleteRange(DeleteRangeRequest delete) {
    return dev.balsa.etcd.rpc.DeleteRangeRequest.newBuilder()
        .setKey(bytes(delete.key()))
        .setRangeEnd(bytes(delete.rangeEnd()))
        .setPrevKv(delete.prevKv())
        .build();
  }

  static dev.balsa.etcd.rpc.TxnRequest txn(TxnRequest txn) {
    var message = dev.balsa.etcd.rpc.TxnRequest.newBuilder();
    txn.compare().forEach(compare -> message.addCompare(compare(compare)));
    txn.success().forEach(op -> message.addSuccess(op(op)));
    txn.failure().forEach(op -> message.addFailure(op(op)));
    return message.build();
  }

  private static dev.balsa.etcd.rpc.RequestOp.Builder op(RequestOp op) {
    var message = dev.balsa.etcd.rpc.RequestOp.newBuilder();
    return switch (op) {
      case RangeRequest range -> message.setRequestRange(range(range));
      case PutRequest put -> message.setRequestPut(put(put));
      case DeleteRangeRequest delete -> message.setRequestDeleteRange(deleteRange(delete));
      case TxnRequest txn -> message.setRequestTxn(txn(txn));
      default -> throw new IllegalArgumentException("not part of etcd's API: " + op);
    };
  }

  private static dev.balsa.etcd.rpc.Compare.Builder compare(Compare compare) {
    var message =
        dev.balsa.etcd.rpc.Compare.newBuilder()
            .setKey(bytes(compare.key()))
            .setRangeEnd(bytes(compare.rangeEnd()))
            .setResult(CompareResult.valueOf(compare.relation().name()))
            .setTarget(CompareTarget.valueOf(compare.target().name()));
    return switch (compare.target()) {
      case VERSION -> message.setVersion(compare.number());
      case CREATE -> message.setCreateRevision(compare.number());
      case MOD -> message.setModRevision(compare.number());
      case VALUE -> message.setValue(bytes(compare.value()));
      case LEASE -> message.setLease(compare.number());
    };
  }

  static WatchCreateRequest watch(WatchRequest watch) {
    KeyRange keys = watch.keys();
    // The smallest key is a zero byte, because etcd has no empty key.
    Bytes key = keys.from().isEmpty() ? KeyRange.NO_END : keys.from();
    Bytes end = keys.to();
    var message =
        WatchCreateRequest.newBuilder()
            .setKey(bytes(key))
            .setStartRevision(watch.startRevision())
            .setWatchId(watch.watchId())
            .setPrevKv(watch.has(Option.PREV_KV))
            .setProgressNotify(watch.has(Option.PROGRESS_NOTIFY))
            .setFragment(watch.has(Option.FRAGMENT));
    // etcd finds the watchers of a single key faster, and checks their permission differently.
    if (!keys.equals(KeyRange.of(key, Bytes.EMPTY))) {
      message.setRangeEnd(bytes(end == null ? KeyRange.NO_END : end));
    }
    if (watch.has(Option.NO_PUT)) {
      message.addFilters(WatchCreateRequest.FilterType.NOPUT);
    }
    if (watch.has(Option.NO_DELETE)) {
      message.addFilters(WatchCreateRequest.FilterType.NODELETE);
    }
    return message.build();
  }
}
