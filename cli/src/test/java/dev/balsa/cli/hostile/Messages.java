package dev.balsa.cli.hostile;

import com.google.protobuf.ByteString;
import dev.balsa.etcd.rpc.AuthenticateRequest;
import dev.balsa.etcd.rpc.Compare;
import dev.balsa.etcd.rpc.DeleteRangeRequest;
import dev.balsa.etcd.rpc.LeaseGrantRequest;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.faults.workload.TextRequests;
import java.util.Base64;

/** Builds the requests of the attacks. */
final class Messages {
  private Messages() {}

  static PutRequest put(String key, int valueBytes) {
    return TextRequests.put(key, "v".repeat(valueBytes));
  }

  static RangeRequest range(String prefix) {
    return TextRequests.prefix(prefix).build();
  }

  /** Returns a deletion that asks for the deleted pairs. */
  static DeleteRangeRequest delete(String prefix) {
    RangeRequest range = range(prefix);
    return DeleteRangeRequest.newBuilder()
        .setKey(range.getKey())
        .setRangeEnd(range.getRangeEnd())
        .build();
  }

  /** Returns a watcher that asks for previous values, from a revision or, for 0, from now on. */
  static WatchRequest watch(String prefix, long revision) {
    RangeRequest range = range(prefix);
    WatchRequest.Builder request = WatchRequest.newBuilder();
    request
        .getCreateRequestBuilder()
        .setKey(range.getKey())
        .setRangeEnd(range.getRangeEnd())
        .setStartRevision(revision)
        .setPrevKv(true);
    return request.build();
  }

  static LeaseGrantRequest lease(long id, int ttlSeconds) {
    return LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build();
  }

  static AuthenticateRequest login(String password) {
    return AuthenticateRequest.newBuilder().setName(Operator.USER).setPassword(password).build();
  }

  /** Returns reads that each sort all keys with a prefix, and return one. */
  static TxnRequest sortedReads(String prefix, int count) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < count; i++) {
      txn.addSuccessBuilder()
          .setRequestRange(
              TextRequests.prefix(prefix)
                  .setSortTarget(RangeRequest.SortTarget.VALUE)
                  .setSortOrder(RangeRequest.SortOrder.DESCEND)
                  .setLimit(1));
    }
    return txn.build();
  }

  /** Returns a put with conditions that each examine all keys with a prefix. */
  static TxnRequest comparisons(String prefix, int count, PutRequest put) {
    RangeRequest range = range(prefix);
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < count; i++) {
      txn.addCompareBuilder()
          .setKey(range.getKey())
          .setRangeEnd(range.getRangeEnd())
          .setResult(Compare.CompareResult.GREATER)
          .setVersion(0);
    }
    txn.addSuccessBuilder().setRequestPut(put);
    return txn.build();
  }

  /** Returns a transaction with a put in the branch that is not taken. */
  static TxnRequest skipped(PutRequest put) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addFailureBuilder().setRequestPut(put);
    return txn.build();
  }

  static String post(String path, String body) {
    return "POST "
        + path
        + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
        + ("Content-Length: " + body.length() + "\r\n\r\n" + body);
  }

  /** Returns the JSON fields that select a prefix. */
  static String json(String prefix) {
    RangeRequest range = range(prefix);
    return "\"key\":\"%s\",\"range_end\":\"%s\""
        .formatted(base64(range.getKey()), base64(range.getRangeEnd()));
  }

  private static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }
}
